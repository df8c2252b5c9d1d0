/**
 * The handshake. The connecting node sends `Hello` with its cluster, node ID and incarnation, and
 * the peer replies with `Welcome` or a refusal.
 */
import { Buffer } from 'node:buffer';

export const PROTOCOL_VERSION = 1;

/** Large snapshots use a separate `bulk` connection, so that they do not delay heartbeats. */
export type Channel = 'main' | 'bulk';

export interface Hello {
  readonly protocol: number;
  readonly clusterId: string;
  readonly from: number;
  readonly to: number;
  readonly incarnation: string;
  /** The address on which the connecting node listens. */
  readonly address: string;
  readonly channel: Channel;
  /** See `TransportHandlers.memberSince`. Omitted if 0. */
  readonly since?: number;
  /** See `TcpTransportOptions.instance`. */
  readonly instance?: string;
}

export interface Welcome {
  readonly from: number;
  readonly incarnation: string;
  readonly since?: number;
}

/**
 * Why a connection was refused: a wrong protocol version, cluster ID, node ID or incarnation,
 * malformed data, or a rejected certificate.
 */
export type RefusalReason = 'protocol' | 'cluster' | 'node' | 'incarnation' | 'malformed' | 'tls';

export const REFUSAL_MESSAGES: Readonly<Record<RefusalReason, string>> = Object.freeze({
  protocol: 'the peer uses a different protocol version: upgrade one node at a time',
  cluster:
    'the peer belongs to another cluster: its address is used twice, or a member list is wrong',
  node: 'the peer expected a different node ID: a member list has a wrong address',
  incarnation: 'the peer has a different disk than before: remove the member and add it again',
  malformed: 'the peer did not send a valid handshake',
  tls: 'the peer certificate is not valid for the claimed node ID',
});

export function encodeJson(value: Hello | Welcome | { readonly reason: RefusalReason }): Buffer {
  return Buffer.from(JSON.stringify(value));
}

function parse(payload: Buffer): Record<string, unknown> | null {
  try {
    const value: unknown = JSON.parse(payload.toString('utf8'));
    return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : null;
  } catch {
    return null;
  }
}

/** Returns null if the payload is malformed. */
export function parseHello(payload: Buffer): Hello | null {
  const raw = parse(payload);
  const numbers = raw === null ? [] : [raw['protocol'], raw['from'], raw['to'], raw['since'] ?? 0];
  const texts = raw === null ? [] : [raw['clusterId'], raw['incarnation'], raw['address']];
  if (raw === null || !numbers.every((n) => Number.isSafeInteger(n))) return null;
  if (!texts.every((text) => typeof text === 'string')) return null;
  if (typeof (raw['instance'] ?? '') !== 'string') return null;
  if (raw['channel'] !== 'main' && raw['channel'] !== 'bulk') return null;
  return raw as unknown as Hello;
}

export function parseWelcome(payload: Buffer): Welcome | null {
  const raw = parse(payload);
  if (raw === null || ![raw['from'], raw['since'] ?? 0].every(Number.isSafeInteger)) return null;
  return typeof raw['incarnation'] === 'string' ? (raw as unknown as Welcome) : null;
}

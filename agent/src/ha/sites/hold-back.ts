/**
 * D2: only committed transactions leave a site. mysqld sends a transaction to its replicas before
 * it is acknowledged, and a failover can then undo it. The hold-back queue therefore holds each
 * batch of bytes until every transaction that was in progress when the batch was read has
 * committed. It does not parse the bytes, so it also works on MySQL's own TLS.
 */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  formatGtidSet,
  type GtidSet,
  intersectGtids,
  isEmptyGtids,
  parseGtidSet,
} from '@radondb/api';
import { only, quote, type Session, type Sessions } from '@radondb/mysql/client';
import { startTls } from '@radondb/proxy/protocol';
import { anySignal } from '@radondb/runtime';
import type { MysqlAddress } from '../ports.ts';
import type { TunnelEnd } from '../site-ports.ts';
import { relayGreeting } from './compression.ts';

/** A tunnel holds about twice this much: one batch that is held back, and one being read. */
export const BATCH_BYTES = 512 * 1024;
/** Under a write load, small batches are collected for this long, so that fewer queries run. */
const COLLECT_MS = 20;
/** A standby that reads nothing for this long is disconnected. */
const STALLED_MS = 120_000;
/** The longest timer that Node.js supports, about 24 days. The standby then reconnects. */
const LIFETIME_MS = 2 ** 31 - 1;

export interface HoldBackParts {
  readonly sessions: Pick<Sessions, 'use'>;
  readonly mysqld: MysqlAddress;
  readonly end: Extract<TunnelEnd, { kind: 'writer' | 'donor' }>;
  readonly isCompressed: boolean;
}

/** Connects `peer` to mysqld until either side closes or the epoch ends. Closes `peer` at the end. */
export async function forwardCommitted(peer: Duplex, parts: HoldBackParts): Promise<void> {
  const { sessions, end } = parts;
  const closed = new AbortController();
  const signal = end.kind === 'writer' ? anySignal(closed.signal, end.signal) : closed.signal;
  for (const event of ['end', 'close']) peer.once(event, () => closed.abort());
  const use = { what: 'hold back uncommitted transactions', deadlineMs: LIFETIME_MS, signal };
  try {
    if (peer.destroyed) return;
    // Open the session first, so that a restarted mysqld can never confirm the old one's bytes.
    await sessions.use(use, async (session) => {
      const source = await openSource(peer, parts, signal);
      peer.pipe(source);
      for await (const batch of batchesOf(source)) {
        const wasBusy = end.kind === 'writer' && (await awaitCommits(session));
        await requireAcknowledged(session, end);
        signal.throwIfAborted();
        if (!peer.write(batch)) await drained(peer, signal);
        if (wasBusy && batch.length < BATCH_BYTES) await sleep(COLLECT_MS);
      }
    });
    // mysqld's last packet can be an error, such as 1236, that the standby must see.
    peer.end(() => peer.destroy());
    setTimeout(() => peer.destroy(), STALLED_MS).unref();
  } catch (error) {
    peer.destroy();
    if (!signal.aborted) throw error;
  } finally {
    closed.abort();
  }
}

async function openSource(
  peer: Duplex,
  parts: HoldBackParts,
  signal: AbortSignal,
): Promise<Socket> {
  const options = { ...parts.mysqld, noDelay: true, signal, readableHighWaterMark: BATCH_BYTES };
  const socket = connect(options);
  socket.on('error', () => socket.destroy());
  if (!parts.isCompressed || !(await relayGreeting(socket, peer))) return socket;
  // The server is in this pod.
  const tls = { rejectUnauthorized: false, highWaterMark: BATCH_BYTES };
  return await startTls(socket, tls);
}

/** A stream yields one chunk at a time, and a check for each would limit the standby's rate. */
async function* batchesOf(source: Socket): AsyncGenerator<Buffer> {
  for await (const first of source as AsyncIterable<Buffer>) {
    const rest = source.read(Math.min(source.readableLength, BATCH_BYTES)) as Buffer | null;
    yield rest === null ? first : Buffer.concat([first, rest]);
  }
}

/** `@@GLOBAL.gtid_owned` is a GTID set with the owning thread after each number: `uuid:7#43`. */
export function parseOwned(text: string): GtidSet {
  return parseGtidSet(text.replace(/#\d+/g, ''));
}

/** @returns whether any transaction was in progress */
async function awaitCommits(session: Session): Promise<boolean> {
  const owned = async (): Promise<GtidSet> => {
    const row = only(await session.rows('SELECT @@GLOBAL.gtid_owned AS owned'), 'gtid_owned');
    return parseOwned(String(row['owned']));
  };
  let pending = await owned();
  if (isEmptyGtids(pending)) return false;
  while (!isEmptyGtids(pending)) {
    const wait = `SELECT WAIT_FOR_EXECUTED_GTID_SET(${quote(formatGtidSet(pending))}, 0.2) AS late`;
    if (Number(only(await session.rows(wait), 'wait')['late']) === 0) break;
    // A GTID that was released without a commit never reached the binlog.
    pending = intersectGtids(pending, await owned());
  }
  return true;
}

/** Facts 1 and 7: a commit can also finish because mysqld stopped waiting for acknowledgements. */
async function requireAcknowledged(session: Session, end: HoldBackParts['end']): Promise<void> {
  if (end.kind === 'donor' || end.waitsFor() === 0) return;
  const rows = await session.rows(
    `SELECT VARIABLE_NAME AS name, VARIABLE_VALUE AS value FROM performance_schema.global_status
     WHERE VARIABLE_NAME IN ('Rpl_semi_sync_source_status', 'Rpl_semi_sync_source_no_tx')`,
  );
  const status = new Map(rows.map((row) => [String(row['name']), String(row['value'])]));
  const isSafe =
    status.get('Rpl_semi_sync_source_status') === 'ON' &&
    Number(status.get('Rpl_semi_sync_source_no_tx')) <= end.unacknowledgedBefore();
  if (!isSafe) throw new Error('the primary has committed without acknowledgements');
}

async function drained(peer: Duplex, signal: AbortSignal): Promise<void> {
  const timer = setTimeout(() => peer.destroy(), STALLED_MS);
  try {
    await once(peer, 'drain', { signal });
  } finally {
    clearTimeout(timer);
  }
}

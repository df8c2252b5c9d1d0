/** Keeps connections to the other members open, and tracks where they are and which are silent. */
import type { Socket } from 'node:net';
import type { MemberHealth } from '@radondb/api';
import { type Clock, type Logger, tick } from '@radondb/runtime';
import type { AgentConfig, PeerConfig } from '../../config/agent-config.ts';
import { COORDINATION_TIMES } from '../core/coordinate.ts';
import type { AddressBook } from './address-book.ts';
import type { Cluster } from './cluster.ts';
import type { HealthTable } from './health-table.ts';

const SEEK_EVERY_MS = 2_000;
const SILENT_AFTER_MS = 3_000;

interface PeerWatchParts {
  readonly config: AgentConfig;
  readonly cluster: Cluster;
  readonly health: HealthTable;
  readonly clock: Clock;
  readonly log: Logger;
  readonly book?: AddressBook;
}

export class PeerWatch {
  readonly #parts: PeerWatchParts;
  readonly #startedAtMs: number;
  /** Members whose connections do not show their address, so that only DNS knows it. */
  readonly #behindProxy = new Set<string>();

  constructor(parts: PeerWatchParts) {
    this.#parts = parts;
    this.#startedAtMs = parts.clock.monotonicMs();
  }

  others(): readonly PeerConfig[] {
    const { config } = this.#parts;
    return config.peers.filter(({ name }) => name !== config.member);
  }

  silent(): readonly PeerConfig[] {
    const { clock, health } = this.#parts;
    const nowMs = clock.monotonicMs();
    return this.others().filter(
      ({ name }) => nowMs - (health.of(name)?.heardAtMs ?? this.#startedAtMs) >= SILENT_AFTER_MS,
    );
  }

  /** The former primary, if it has been silent since before the last failover. */
  deposed(): string | null {
    const { clock, health, cluster } = this.#parts;
    const from = cluster.state.failovers.at(-1)?.from ?? '';
    const report = health.of(from);
    if (report === null) return null;
    const limitMs = Math.max(COORDINATION_TIMES.silenceMs, cluster.phaseForMs);
    return clock.monotonicMs() - report.heardAtMs >= limitMs ? from : null;
  }

  /** Records a report and the addresses of its connection. Returns false if it is out of date. */
  hear(report: MemberHealth, socket: Pick<Socket, 'remoteAddress' | 'localAddress'>): boolean {
    const { config, health, book } = this.#parts;
    // A replaced pod may still be running, and its address must not be recorded.
    if (!health.hear(report)) return false;
    const hostOf = (member: string): string =>
      config.peers.find(({ name }) => name === member)?.host ?? member;
    if (isFromMeshProxy(socket)) {
      this.#behindProxy.add(report.member);
      return true;
    }
    this.#behindProxy.delete(report.member);
    book?.heard(hostOf(report.member), socket.remoteAddress);
    book?.heard(hostOf(config.member), socket.localAddress);
    return true;
  }

  /** @param warm keeps a connection to a peer open until the function that it returns is called */
  async run(warm: (peer: PeerConfig) => () => void, signal: AbortSignal): Promise<void> {
    const held = new Map<string, () => void>();
    const hold = (): void => {
      for (const peer of this.others()) if (!held.has(peer.name)) held.set(peer.name, warm(peer));
    };
    hold();
    const unsubscribe = this.#parts.cluster.subscribe(hold);
    for (; !signal.aborted; await tick(SEEK_EVERY_MS, signal)) this.#seekSilent();
    unsubscribe();
    for (const release of held.values()) release();
  }

  /** A member that moved reports its new address itself, unless it cannot find this one either. */
  #seekSilent(): void {
    const { book, config, log } = this.#parts;
    const hidden = config.peers.filter(({ name }) =>
      name === config.member ? this.#behindProxy.size > 0 : this.#behindProxy.has(name),
    );
    for (const { name, host } of [...this.silent(), ...hidden]) {
      book?.ask(host).catch((error: unknown) => {
        log.debug({ peer: name, error: String(error) }, 'cannot resolve the host name of a member');
      });
    }
  }
}

/** Istio's sidecar passes connections on from 127.0.0.6 or ::6, and Linkerd's from the pod itself. */
export function isFromMeshProxy(socket: Pick<Socket, 'remoteAddress' | 'localAddress'>): boolean {
  const { remoteAddress = '', localAddress } = socket;
  return /^((::ffff:)?127\.0\.0\.6|::6)$/.test(remoteAddress) || remoteAddress === localAddress;
}

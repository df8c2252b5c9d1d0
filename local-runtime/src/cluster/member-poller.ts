import type { PeerClient, PeerEndpoint } from '@radondb/agent-client';
import type { MemberReport } from '@radondb/api';
import { aborted, anySignal, pause } from '@radondb/runtime';

const EVERY_MS = 500;
/** A healthy cluster that nobody is watching is polled only once in this many intervals. */
const IDLE_ROUNDS = 20;
/** The number of intervals at the full polling rate after a change or a status request. */
const ALERT_ROUNDS = 6;
/** A frozen agent (SIGSTOP) accepts the connection but never responds. */
const ANSWER_WITHIN_MS = 1_500;

/** Holds the latest status report of each member. */
export interface MemberPoller {
  /** The member's report, or null if its last poll failed. */
  report(member: string): MemberReport | null;
  /** Polls all members immediately. */
  nudge(): void;
  /** Returns to the full rate for a few seconds, from the next interval. */
  alert(): void;
  /** Like `alert`, but also waits for new reports from the members whose polls were skipped. */
  refresh(): Promise<void>;
  /** Replaces the set of members to poll. */
  use(peers: readonly PeerEndpoint[]): void;
  /** Resolves when all polling loops have ended. */
  readonly done: Promise<void>;
}

/** Polls the status of every member until the signal is aborted. */
export function pollMembers(options: {
  readonly client: Pick<PeerClient, 'status'>;
  readonly peers: readonly PeerEndpoint[];
  readonly signal: AbortSignal;
  readonly onReport: () => void;
  readonly isHealthy: () => boolean;
  readonly everyMs?: number;
}): MemberPoller {
  const { client, peers, signal, onReport } = options;
  const reports = new Map<string, MemberReport | null>();
  const polled = new Map<string, AbortController>();
  const running = new Set<Promise<void>>();
  let wake = new AbortController();
  const everyMs = options.everyMs ?? EVERY_MS;
  /** The members whose poll was skipped. Each entry is aborted when the next poll completes. */
  const stale = new Map<string, AbortController>();
  let alertUntilMs = 0;
  const alert = (): void => {
    alertUntilMs = performance.now() + ALERT_ROUNDS * everyMs;
  };
  const nudge = (): void => {
    alert();
    wake.abort();
    wake = new AbortController();
  };
  const waitForNextPoll = async (member: string, until: AbortSignal): Promise<void> => {
    for (let round = 0; round < IDLE_ROUNDS; round += 1) {
      await pause(everyMs, until);
      if (!options.isHealthy()) alert();
      if (until.aborted || performance.now() < alertUntilMs) return;
      if (round === 0) stale.set(member, new AbortController());
    }
  };
  const markFresh = (member: string): void => {
    stale.get(member)?.abort();
    stale.delete(member);
  };
  const pollLoop = async (peer: PeerEndpoint, end: AbortSignal): Promise<void> => {
    while (!end.aborted) {
      const report = await client
        .status(peer, { signal: end, timeoutMs: ANSWER_WITHIN_MS })
        .catch(() => null);
      if (end.aborted) break;
      reports.set(peer.name, report);
      onReport();
      markFresh(peer.name);
      await waitForNextPoll(peer.name, anySignal(end, wake.signal));
    }
    markFresh(peer.name);
  };
  const use = (wanted: readonly PeerEndpoint[]): void => {
    for (const [name, end] of polled) {
      if (wanted.some((peer) => peer.name === name)) continue;
      end.abort();
      polled.delete(name);
      reports.delete(name);
    }
    for (const peer of wanted) {
      if (polled.has(peer.name) || signal.aborted) continue;
      const end = new AbortController();
      polled.set(peer.name, end);
      const loop = pollLoop(peer, anySignal(signal, end.signal));
      running.add(loop);
      void loop.finally(() => running.delete(loop));
    }
  };
  use(peers);
  return {
    use,
    report: (member) => reports.get(member) ?? null,
    nudge,
    alert,
    refresh: async () => {
      if (stale.size === 0) return alert();
      nudge();
      await Promise.all([...stale.values()].map((it) => aborted(it.signal)));
    },
    get done() {
      return Promise.all(running).then(() => {});
    },
  };
}

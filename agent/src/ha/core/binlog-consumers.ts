/** The consumers of the binlog endpoint that a cluster remembers, and how far behind they are. */
import { type BinlogConsumerReport, MAX_BINLOG_CONSUMERS } from '@radondb/api/agent-protocol';
import { countGtids, type GtidSet, parseGtidSet, subtractGtids } from '@radondb/api/gtid';

export type Consumers = readonly BinlogConsumerReport[];

type Identity = Pick<BinlogConsumerReport, 'user' | 'serverId'>;

/** Sent by the endpoint when a stream begins and ends, and every second in between. */
export interface StreamProgress
  extends Pick<BinlogConsumerReport, 'user' | 'host' | 'serverId' | 'position' | 'retainedAfter'> {
  readonly address: string;
  /** The commit time of the last transaction sent, in Unix milliseconds; 0 before the first. */
  readonly commitMs: number;
  readonly ending?: { readonly error: string | null };
}

/** The transactions that had committed by `atMs`, in Unix milliseconds. */
export interface Watermark {
  readonly gtids: GtidSet;
  readonly atMs: number;
}

const FORGET_AFTER_MS = 7 * 86_400_000;
/** Errors are truncated because they appear in the cluster's status. */
const ERROR_LENGTH = 500;

export function isSameConsumer(a: Identity, b: Identity): boolean {
  return a.user === b.user && a.serverId === b.serverId;
}

/** A request with server ID 0, as from mysqlbinlog, is a one-time read and is not recorded. */
export function withProgress(known: Consumers, stream: StreamProgress, nowMs: number): Consumers {
  const { user, host, serverId, position, retainedAfter, commitMs, ending } = stream;
  if (serverId === 0) return known;
  const before = known.find((it) => isSameConsumer(it, stream));
  const consumer = {
    ...{ user, host, serverId, position, retainedAfter },
    connected: ending === undefined,
    seenAtMs: nowMs,
    currentAtMs: commitMs > 0 ? commitMs : (before?.currentAtMs ?? nowMs),
    lagMs: before?.lagMs ?? 0,
    transactionsBehind: before?.transactionsBehind ?? 0,
    ...(ending?.error && { error: ending.error.slice(0, ERROR_LENGTH) }),
  };
  // After an idle period, the last commit is older than the time at which it was up to date.
  if (before?.position === position) consumer.currentAtMs = before.currentAtMs;
  return withinLimit([consumer, ...known.filter((it) => it !== before)]).toSorted(
    (a, b) => a.user.localeCompare(b.user) || a.serverId - b.serverId,
  );
}

/** An account that keeps changing its server ID evicts only its own entries. */
function withinLimit(known: Consumers): Consumers {
  const entriesOf = ({ user }: Identity): number => known.filter((it) => it.user === user).length;
  return known
    .toSorted(
      (a, b) =>
        Number(b.connected) - Number(a.connected) ||
        entriesOf(a) - entriesOf(b) ||
        b.seenAtMs - a.seenAtMs,
    )
    .slice(0, MAX_BINLOG_CONSUMERS);
}

/** For each of these accounts, a later stream replaces those that have ended. */
export function withoutReplaced(known: Consumers, accounts: readonly string[] = []): Consumers {
  const isReplaced = ({ user, seenAtMs }: BinlogConsumerReport): boolean =>
    accounts.includes(user) && known.some((it) => it.user === user && it.seenAtMs > seenAtMs);
  return known.filter((it) => it.connected || !isReplaced(it));
}

export function withRefusal(known: Consumers, who: Identity, error: string): Consumers {
  return known.map((it) =>
    isSameConsumer(it, who) && !it.connected ? { ...it, error: error.slice(0, ERROR_LENGTH) } : it,
  );
}

export function disconnected(known: Consumers): Consumers {
  return known.map((it) => ({ ...it, connected: false }));
}

export function isRecent({ seenAtMs }: BinlogConsumerReport, nowMs: number): boolean {
  return nowMs - seenAtMs < FORGET_AFTER_MS;
}

export function retainedConsumers(
  known: Consumers,
  entitled: readonly { readonly user: string }[],
  nowMs: number,
): Consumers {
  return known.filter((it) => isRecent(it, nowMs) && entitled.some(({ user }) => user === it.user));
}

/** @param settled predates every stream's last report, so a stream that keeps up shows no lag */
export function measured(known: Consumers, settled: Watermark): Consumers {
  return known.map((it) => {
    const transactionsBehind = countGtids(subtractGtids(settled.gtids, parseGtidSet(it.position)));
    const currentAtMs =
      transactionsBehind === 0 ? Math.max(it.currentAtMs, settled.atMs) : it.currentAtMs;
    const lagMs = Math.max(0, settled.atMs - currentAtMs);
    return { ...it, transactionsBehind, currentAtMs, lagMs };
  });
}

/** What `top` shows, computed from two samples. It is also the JSON output. */
import {
  type Digest,
  groupSessions,
  hostOf,
  type Lock,
  type Sample,
  type Session,
  type Thread,
} from '@radondb/agent-client/activity';
import { redactStatement } from '@radondb/api/logs';
import { HOUSEKEEPING } from '@radondb/mysql/activity';

export interface LockWait extends Pick<Lock, 'kind' | 'object'> {
  readonly waiter: Session;
  /** Null if no session owns the lock, as with a prepared XA transaction. */
  readonly holder: Session | null;
  /** False if the holder itself waits for another session. */
  readonly isRootCause: boolean;
}

export interface DigestActivity extends Digest {
  readonly callsPerSecond: number;
  /** Milliseconds of statements that finished, per second of the interval. */
  readonly msPerSecond: number;
  /** The rows that a call examined in the interval, or on average if none finished in it. */
  readonly rowsPerCall: number;
}

export interface AccountActivity extends Pick<Session, 'user' | 'host' | 'isProxied'> {
  readonly sessions: number;
  readonly active: number;
}

export interface Activity {
  readonly server: string;
  readonly intervalSeconds: number;
  readonly queriesPerSecond: number;
  readonly connections: {
    readonly open: number;
    /** Those of the operator and of replication, which also count toward `max`. */
    readonly internal: number;
    readonly active: number;
    readonly max: number;
  };
  /** The sessions of each account and host, the most first. */
  readonly accounts: readonly AccountActivity[];
  readonly lockWaits: readonly LockWait[];
  /** Applier threads that wait for another session. `lockWaits` has the holders. */
  readonly blockedAppliers: readonly Session[];
  /** Schema changes that a client runs or the applier replays. */
  readonly ddl: readonly Session[];
  /** Those without a transaction, longest first. */
  readonly idleSessions: readonly Session[];
  /** Those that run a statement or have an open transaction, longest first. */
  readonly sessions: readonly Session[];
  readonly digests: readonly DigestActivity[];
}

export interface ActivityOptions {
  readonly sort: 'recent' | 'total';
  /** The most entries in each list. */
  readonly limit: number;
}

const OWN_DIGEST = new RegExp(HOUSEKEEPING, 'i');
const COMMENTS = /\/\*!\d*|\/\*.*?\*\/|(?:-- |#)[^\n]*/gs;
const DDL = /^\s*(?:ALTER|CREATE|DROP|RENAME|TRUNCATE|OPTIMIZE)\b/i;

export function activityOf(before: Sample, now: Sample, options: ActivityOptions): Activity {
  const seconds = (now.atMs - before.atMs) / 1_000;
  const threads = [...now.sessions.values()];
  const clients = threads.filter(({ isClient }) => isClient);
  const isActive = ({ command }: Session): boolean => command !== 'Sleep';
  const age = (it: Session): number => Math.max(it.seconds, it.transactionSeconds ?? 0);
  const longest = (all: readonly Thread[]): readonly Session[] =>
    all
      .toSorted((a, b) => age(b) - age(a))
      .slice(0, options.limit)
      .map(shown);
  const isBusy = (it: Session): boolean => isActive(it) || it.transactionSeconds !== null;
  let questions = now.questions - before.questions;
  for (const [thread, count] of now.ownQuestions)
    questions -= Math.max(0, count - (before.ownQuestions.get(thread) ?? 0));
  return {
    server: now.server,
    intervalSeconds: round(seconds),
    queriesPerSecond: round(Math.max(0, questions) / seconds),
    connections: {
      open: clients.length,
      internal: Math.max(0, now.connections - clients.length),
      active: clients.filter(isActive).length,
      max: now.maxConnections,
    },
    accounts: groupSessions(clients, (it) => `${it.user} ${hostOf(it)}`)
      .slice(0, options.limit)
      .map(([, all]) => {
        const [{ user = '', host = '', isProxied = false } = {}] = all;
        return { user, host, isProxied, sessions: all.length, active: all.filter(isActive).length };
      }),
    lockWaits: lockWaitsOf(now).slice(0, options.limit),
    blockedAppliers: longest(blockedAppliersOf(now)),
    ddl: longest(
      threads.filter((it) => it.isRunning && DDL.test(it.statement.replaceAll(COMMENTS, ' '))),
    ),
    sessions: longest(clients.filter(isBusy)),
    idleSessions: longest(clients.filter((it) => !isBusy(it))),
    digests: digestsOf(before, now, seconds)
      .toSorted(
        (a, b) =>
          (options.sort === 'recent' ? b.msPerSecond - a.msPerSecond : 0) || b.totalMs - a.totalMs,
      )
      .slice(0, options.limit),
  };
}

/** Workers also wait for each other, which is normal. */
function blockedAppliersOf({ locks, sessions }: Sample): readonly Thread[] {
  const foreign = locks.filter((it) => sessions.get(it.holderThread)?.isApplier !== true);
  const waiting = new Set(foreign.map((it) => it.waiterThread));
  return [...sessions].flatMap(([thread, it]) =>
    it.isApplier && (waiting.has(thread) || it.state === 'Waiting for table flush') ? [it] : [],
  );
}

/** One entry for each waiting session, with the holder that is not itself waiting if there is one. */
function lockWaitsOf({ locks, sessions }: Sample): readonly LockWait[] {
  const waiting = new Set(locks.map(({ waiterThread }) => waiterThread));
  const waits = new Map<string, LockWait>();
  for (const { kind, object, waiterThread, holderThread } of locks) {
    const [waiter, holder] = [sessions.get(waiterThread), sessions.get(holderThread)];
    if (waiter === undefined || waits.get(waiterThread)?.isRootCause === true) continue;
    waits.set(waiterThread, {
      kind,
      object,
      waiter: shown(waiter),
      holder: holder === undefined ? null : shown(holder),
      isRootCause: !waiting.has(holderThread),
    });
  }
  return [...waits.values()].toSorted(
    (a, b) => Number(b.isRootCause) - Number(a.isRootCause) || b.waiter.seconds - a.waiter.seconds,
  );
}

function digestsOf(before: Sample, now: Sample, seconds: number): readonly DigestActivity[] {
  const keyOf = ({ schema, digest }: Digest): string => `${digest} ${schema}`;
  const earlier = new Map(before.digests.map((it) => [keyOf(it), it]));
  return now.digests
    .filter(({ schema, statement }) => schema !== null || !OWN_DIGEST.test(statement))
    .map((it) => {
      const { calls = 0, totalMs = 0, rowsExamined = 0 } = earlier.get(keyOf(it)) ?? {};
      const rows =
        it.calls > calls
          ? (it.rowsExamined - rowsExamined) / (it.calls - calls)
          : it.rowsExamined / Math.max(1, it.calls);
      return {
        ...it,
        totalMs: round(it.totalMs),
        callsPerSecond: round(Math.max(0, it.calls - calls) / seconds),
        msPerSecond: round(Math.max(0, it.totalMs - totalMs) / seconds),
        rowsPerCall: round(rows),
      };
    });
}

function shown(thread: Thread): Session {
  const { isClient: _c, isApplier: _a, isRunning: _r, normalized: _n, ...session } = thread;
  return { ...session, statement: redactStatement(session.statement) };
}

function round(value: number): number {
  return Math.round(value * 10) / 10;
}

/** One reading of a server's Performance Schema. */
import { hash } from 'node:crypto';
import { NEUTRAL_ADDRESS } from '@radondb/api';
import type { ActivityRows } from '@radondb/api/agent-protocol';
import { isConflict, statementFrom } from '@radondb/api/history';

export interface Session {
  readonly id: number;
  readonly user: string;
  /** The Kubernetes identity behind a personal account. */
  readonly person?: string | undefined;
  readonly host: string;
  /** Whether `host` is the address of a proxy, which many clients share. */
  readonly isProxied: boolean;
  readonly schema: string | null;
  readonly command: string;
  readonly state: string;
  /** Time in the current state. */
  readonly seconds: number;
  /** Age of the open transaction. */
  readonly transactionSeconds: number | null;
  /** The running statement, or the last one of an idle session. */
  readonly statement: string;
  /** MySQL's digest of `statement`, or a hash of the normalized text if MySQL has none. */
  readonly digest: string;
  /** MySQL's estimate for the running DDL statement. */
  readonly progressPercent: number | null;
}

export interface Thread extends Session {
  /** `statement` without its literal values. */
  readonly normalized: string;
  readonly isClient: boolean;
  readonly isApplier: boolean;
  readonly isRunning: boolean;
}

export interface Lock {
  readonly kind: 'row' | 'metadata';
  readonly object: string;
  readonly waiterThread: string;
  readonly holderThread: string;
  /** The holder's type of metadata lock. */
  readonly held?: string;
}

export interface Digest {
  readonly schema: string | null;
  readonly digest: string;
  readonly statement: string;
  readonly calls: number;
  readonly totalMs: number;
  readonly rowsExamined: number;
}

export interface Sample {
  readonly atMs: number;
  readonly server: string;
  readonly maxConnections: number;
  readonly connections: number;
  readonly questions: number;
  /** By thread: the part of `questions` that the operator and this command have sent. */
  readonly ownQuestions: ReadonlyMap<string, number>;
  /** By thread. */
  readonly sessions: ReadonlyMap<string, Thread>;
  readonly locks: readonly Lock[];
  readonly digests: readonly Digest[];
}

/** The columns of each row are in the order in which `readActivity` selects them. */
export function sampleOf(read: ActivityRows): Sample {
  const [[server = '', maxConnections, questions, connections] = []] = read.server;
  const people = new Map(read.people?.map(([user, person]) => [user, person]));
  // A proxy cannot mark a session whose TLS it passes through. The members' proxies share the
  // addresses of the operator's sessions.
  const threads = read.sessions.map(([thread = '', ...row]) => [thread, sessionOf(row)] as const);
  const proxies = new Set(threads.map(([, it]) => (it.isProxied || !it.isClient) && it.host));
  const threadOf = (it: Thread): Thread => {
    const person = people.get(it.user);
    return { ...it, isProxied: proxies.has(it.host), ...(person && { person }) };
  };
  return {
    atMs: performance.now(),
    server,
    maxConnections: Number(maxConnections),
    connections: Number(connections),
    questions: Number(questions),
    ownQuestions: new Map(read.ownQuestions.map(([thread = '', count]) => [thread, Number(count)])),
    locks: [...rowLocks(read.rowLocks), ...metadataLocks(read.metadataLocks)],
    sessions: new Map(threads.map(([thread, it]) => [thread, threadOf(it)])),
    digests: read.digests.map(([schema, digest = '', statement, calls, ms, rows]) => ({
      schema: schema || null,
      digest,
      statement: statement || '(statements that did not fit the digest table)',
      calls: Number(calls),
      totalMs: Number(ms),
      rowsExamined: Number(rows),
    })),
  };
}

/** The age of the running statement or of the open transaction. An idle session has none. */
export function ageOf({ command, seconds, transactionSeconds }: Session): number {
  return Math.max(command === 'Sleep' ? 0 : seconds, transactionSeconds ?? 0);
}

export function hostOf({ host, isProxied }: Pick<Session, 'host' | 'isProxied'>): string {
  return isProxied ? `${host} (proxy)` : host;
}

/** Groups sessions, with the largest group first. */
export function groupSessions<T extends Session>(
  sessions: readonly T[],
  keyOf: (session: T) => string,
): readonly (readonly [key: string, sessions: T[]])[] {
  return [...Map.groupBy(sessions, keyOf)].toSorted(([, a], [, b]) => b.length - a.length);
}

function sessionOf(row: readonly string[]): Thread {
  const [id, user = '', host = '', schema, command = '', state = '', ...activity] = row;
  const [seconds, age, text, isClient, isApplier, isRunning, ...later] = activity;
  const [digested, digest, isProxied, progress] = later;
  const normalized = statementFrom('', digested, text).text;
  return {
    id: Number(id),
    user,
    host,
    isProxied: isProxied === '1' || host === NEUTRAL_ADDRESS,
    schema: schema || null,
    command,
    state,
    seconds: Number(seconds),
    transactionSeconds: age ? Math.floor(Number(age)) : null,
    statement: text ?? '',
    normalized,
    digest: digest || hash('sha256', normalized),
    progressPercent: progress ? Math.min(100, Number(progress)) : null,
    isClient: isClient === '1',
    isApplier: isApplier === '1',
    isRunning: isRunning === '1',
  };
}

function rowLocks(rows: readonly string[][]): readonly Lock[] {
  return rows.map(([waiterThread = '', holderThread = '', schema, table]) => ({
    kind: 'row',
    object: `${schema}.${table}`,
    waiterThread,
    holderThread,
  }));
}

/** A session waits for a queued request, such as an ALTER TABLE, if no granted lock blocks it. */
export function metadataLocks(rows: readonly string[][]): readonly Lock[] {
  const conflicts = rows.map(lockPairOf).filter((it) => isConflict(it.wanted, it.lock.held ?? ''));
  const blocked = new Set(conflicts.filter((it) => it.isGranted).map((it) => it.lock.waiterThread));
  return conflicts
    .filter(({ lock, isGranted }) => isGranted || !blocked.has(lock.waiterThread))
    .map(({ lock }) => lock);
}

/** A pending request, and another session's granted or queued lock on the same object. */
interface LockPair {
  readonly lock: Lock;
  readonly wanted: string;
  readonly isGranted: boolean;
}

function lockPairOf(row: readonly string[]): LockPair {
  const [waiterThread = '', holderThread = '', type = '', schema, name, ...modes] = row;
  const [wanted = '', held = '', status] = modes;
  const object = [schema, name].filter(Boolean).join('.') || type.toLowerCase();
  const lock: Lock = { kind: 'metadata', object, waiterThread, holderThread, held };
  return { lock, wanted, isGranted: status === 'GRANTED' };
}

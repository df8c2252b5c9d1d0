/**
 * Why clients are slow or refused, and what ends it. Pure. These findings are computed on demand,
 * and never enter a status, a condition or an event.
 */
import { formatBytes, type MemberReport, type MysqlCluster, readQuantity } from '@radondb/api';
import { endOf, formatMs, MINUTE_MS, type Period, sumOf } from '@radondb/api/history';
import { printable } from '@radondb/api/logs';
import { quote } from '@radondb/runtime/command';
import { ageOf, groupSessions, hostOf, type Sample, type Thread } from './sample.ts';

export interface ClientFinding {
  readonly kind: 'disk' | 'locks' | 'connections' | 'statement' | 'purge';
  readonly member: string;
  readonly level: 'problem' | 'warning';
  /** What clients notice, as the predicate of a headline: `refuses new connections`. */
  readonly effect: string;
  /** Names the culprit. It has no literal values, but names that clients have chosen. */
  readonly message: string;
  readonly advice: string;
  /** Complete command lines, in the order in which the advice mentions them. */
  readonly commands: readonly string[];
  /** The types and reasons of the conditions that have the same cause. */
  readonly explains: readonly string[];
}

/** What one member has answered. */
export interface MemberFacts {
  readonly member: string;
  readonly sample: Sample;
  /** See `ActivityRows`. Without them, the agent is of 0.6.0. */
  readonly transactions: readonly string[][] | undefined;
  readonly limits?: readonly string[][] | undefined;
  readonly periods: readonly Period[];
  /** Only if the member is short of disk space. */
  readonly report?: MemberReport;
  readonly space?: readonly string[][];
}

/** Each turns words such as `top demo` into a line that can be pasted. */
export interface CommandLines {
  command(words: string): string;
  /** Absent for a local cluster. */
  readonly kubectl?: ((words: string) => string) | undefined;
}

type Subject = MemberFacts & CommandLines & { readonly name: string };
type Draft = Omit<ClientFinding, 'member'>;

/** The share of `max_connections` at which the alert RadonDBConnectionsNearLimit fires too. */
export const CROWDED = 0.8;
/** Both the age of a lock's holder and the sum of the waits must reach this. */
const BLOCKED_SECONDS = 5;
/** LOCK TABLES and FLUSH TABLES WITH READ LOCK keep these across statements and transactions. */
const EXPLICIT = /^SHARED(?:_READ_ONLY|_NO_READ_WRITE)?$/;
/** The alert RadonDBLongTransaction fires at this age. */
const OLD_SECONDS = 1_800;
/** The history list lengths at which a transaction of one minute is reported. */
const UNPURGED = { idle: 10_000, active: 1_000_000 } as const;
/** One report or dump is ordinary, so a dominant statement must keep more sessions busy. */
const DOMINANT = { sessions: 2, rows: 1_000, growth: 4, recentMs: 20_000 } as const;
const RESTART = 'once a restart has replaced the agent of this member, which is too old';

/** The most harmful comes first. @param members with the primary first */
export function clientFindings(
  cluster: MysqlCluster,
  members: readonly MemberFacts[],
  { command, kubectl }: CommandLines,
): readonly ClientFinding[] {
  const found = members.flatMap((facts) => {
    const it = { ...facts, command, name: cluster.metadata.name };
    const chains = lockChains(it);
    const told = new Set(chains.flatMap(({ head, waiters }) => [head, ...waiters]));
    const clients = [...it.sample.sessions.values()].filter(({ isClient }) => isClient);
    const others = clients.filter((session) => !told.has(session));
    const causes = [...chains.map((chain) => locks(it, chain)), ...dominantStatement(it, others)];
    return [
      ...causes,
      ...connections(it, clients, causes.length > 0),
      ...oldTransaction(it, others),
    ].map((draft) => ({ ...draft, member: it.member }));
  });
  return [...fullDisk(cluster, members, kubectl), ...found]
    .map((it) => ({ ...it, message: printable(it.message) }))
    .toSorted((a, b) => Number(b.level === 'problem') - Number(a.level === 'problem'));
}

interface Chain {
  /** Undefined if no session owns the lock, as with a prepared XA transaction. */
  readonly head: Thread | undefined;
  readonly waiters: readonly Thread[];
  readonly lock: string;
}

function lockChains({ sample: { locks: pairs, sessions }, transactions }: Subject): Chain[] {
  const recordOf = new Map(transactions?.map(([id, record]) => [Number(id), record]));
  const behind = Map.groupBy(pairs, (it) => it.holderThread);
  const waiting = new Set(pairs.map((it) => it.waiterThread));
  const chains = [...behind].flatMap(([holder, own]) => {
    const head = sessions.get(holder);
    const isOld = own.some(({ held = '', waiterThread }) => {
      const waited = EXPLICIT.test(held) ? (sessions.get(waiterThread)?.seconds ?? 0) : 0;
      return !head || Math.max(ageOf(head), head.seconds, waited) >= BLOCKED_SECONDS;
    });
    if (waiting.has(holder) || !isOld || (head && recordOf.get(head.id))) return [];
    const queue = new Set([holder]);
    for (const thread of queue)
      for (const it of behind.get(thread) ?? []) queue.add(it.waiterThread);
    // The pairs of a long queue are incomplete, so all sessions that want the same record count.
    const records = new Set(
      [...queue].map((it) => recordOf.get(sessions.get(it)?.id ?? -1) || null),
    );
    const waiters = [...sessions]
      .filter(([thread, { id }]) => queue.has(thread) || records.has(recordOf.get(id) ?? ''))
      .map(([, it]) => it)
      // Applications wait in GET_LOCK by design, and the applier's workers wait for each other.
      .filter((it) => it !== head && it.state !== 'User lock')
      .filter((it) => it.isClient || (it.isApplier && head?.isApplier !== true));
    const isLong = waiters.reduce((sum, it) => sum + it.seconds, 0) >= BLOCKED_SECONDS;
    // The name of a user-level lock is a literal value.
    const first = own.find((it) => sessions.get(it.waiterThread)?.state !== 'User lock');
    const lock = first ? `${first.kind} lock on ${first.object}` : 'user-level lock';
    return isLong ? [{ head, waiters, lock }] : [];
  });
  const age = ({ head }: Chain): number => (head ? ageOf(head) : 0);
  const told = new Set<Thread>();
  return chains
    .toSorted((a, b) => b.waiters.length - a.waiters.length || age(b) - age(a))
    .filter(({ waiters }) => {
      const isNew = waiters.some((it) => !told.has(it));
      for (const it of waiters) told.add(it);
      return isNew;
    });
}

function locks(it: Subject, { head, waiters, lock }: Chain): Draft {
  const count = waiters.length === 1 ? '1 session' : `${waiters.length} sessions`;
  const holder = head ? describe(head) : 'a transaction without a session.';
  const xa = 'Find the prepared transaction with XA RECOVER, and commit it or roll it back.';
  const isDdlBlocked = waiters.some(({ state }) => state.endsWith('metadata lock'));
  return {
    kind: 'locks',
    level: waiters.length > 1 ? 'problem' : 'warning',
    effect: `has ${count} blocked by a lock`,
    message: `A ${lock} blocks ${count} on ${it.member}. It is held by ${holder}`,
    ...(head ? ending(it, head) : { advice: xa, commands: [] }),
    explains: [
      ...(isDdlBlocked ? ['DDLRunning', 'DDLReplaying'] : []),
      ...(waiters.some(({ isApplier }) => isApplier) ? ['ReplicationBlocked'] : []),
    ],
  };
}

function describe(it: Thread): string {
  const state = it.command === 'Sleep' ? `idle for ${time(it.seconds)}. Last` : 'active. Running';
  const age =
    it.transactionSeconds === null
      ? ''
      : `in a transaction for ${time(Math.max(it.seconds, ageOf(it)))} and `;
  return `session ${it.id} of ${it.person ?? it.user} from ${hostOf(it)}, ${age}${state} statement: ${shortened(it)}`;
}

function ending(it: Subject, session: Thread): Pick<Draft, 'advice' | 'commands'> {
  const { id, user, isClient, state, seconds } = session;
  if (!isClient || /handler commit|semi-sync/.test(state))
    return {
      advice:
        'Closing cannot end a commit, or the work of the operator or of replication. Watch it:',
      commands: [it.command(`top ${it.name} ${it.member}`)],
    };
  const rows = Number(it.transactions?.find(([owner]) => Number(owner) === id)?.[3]);
  const outcome =
    session.transactionSeconds === null ? 'releases its locks' : 'rolls back its transaction';
  // If the command is pasted late, the ID can belong to another transaction or session.
  const account = printable(user) === user ? ` --user ${quote(user)}` : '';
  const idle = seconds >= BLOCKED_SECONDS ? ` --idle ${seconds}s` : '';
  const isAged = ageOf(session) >= (session.command === 'Sleep' ? 1 : BLOCKED_SECONDS);
  const age = isAged ? ` --older-than ${ageOf(session)}s` : idle;
  return {
    advice: `Close the session, which ${outcome}${rows > 1 ? ` (${rows} changed rows)` : ''}:`,
    commands: [it.command(`kill-session ${it.name} ${it.member} ${id}${account}${age}`)],
  };
}

/** @param isExplained another finding says why sessions pile up */
function connections(it: Subject, clients: readonly Thread[], isExplained: boolean): Draft[] {
  const { connections: open, maxConnections: max } = it.sample;
  const limits = new Map(it.limits?.map(([user, limit]) => [user, Number(limit)]));
  const accounts = groupSessions(clients, (session) => session.user);
  const full = accounts.find(
    ([user, all]) => open < max && all.length >= (limits.get(user) ?? max),
  );
  const [user, own] = full ?? accounts[0] ?? ['', []];
  if ((open < CROWDED * max && !full) || own.length === 0) return [];
  const groups = groupSessions(full ? own : clients, (one) => `${one.user} from ${hostOf(one)}`);
  const isMost = (some: readonly Thread[]): boolean => 2 * some.length > own.length;
  const idle = (all: readonly Thread[], least = 0): readonly Thread[] =>
    all.filter(({ command, seconds }) => command === 'Sleep' && seconds >= least);
  const [[host, there] = ['', []]] = groupSessions(own, (session) => session.host);
  const from = isMost(there) && !there[0]?.isProxied ? ` --host ${quote(host)}` : '';
  const selectors = [60, 10, 1].flatMap((least) => [
    ...(isMost(idle(own, least)) ? [`--idle ${least}s`] : []),
    ...(!isExplained && isMost(own.filter((session) => ageOf(session) >= least))
      ? [`--older-than ${least}s`]
      : []),
  ]);
  const kill = `kill-session ${it.name} ${it.member} --user ${quote(user)}${from} ${selectors[0]}`;
  const canKill = selectors.length > 0 && it.transactions !== undefined && printable(user) === user;
  const setting = full ? 'its MAX_USER_CONNECTIONS' : 'max_connections';
  const lasting = `Shrink the connection pools of ${printable(user)}, or raise ${setting}.`;
  const used = full
    ? `All ${limits.get(user)} of the account's`
    : `${Math.min(open, max)} of ${max}`;
  const refusal = `refuses new connections${full ? ` of ${printable(user)}` : ''}`;
  const old =
    it.transactions === undefined ? ` Many sessions can be closed at once ${RESTART}.` : '';
  const list = groups
    .slice(0, 3)
    .map(([who, all]) => `${all.length} by ${who}, ${idle(all).length} of them idle`);
  const step = canKill
    ? { advice: `${lasting} Until then, close these sessions:`, commands: [it.command(kill)] }
    : {
        advice: `${lasting}${old} List the sessions:`,
        commands: [it.command(`top ${it.name} ${it.member}`)],
      };
  return [
    {
      kind: 'connections',
      // A pool can be exactly as large as the limit of its account, so that is only a warning.
      level: open >= max ? 'problem' : 'warning',
      effect: full || open >= max ? refusal : 'is near its connection limit',
      message: `${used} connections are in use on ${it.member}: ${list.join('; ')}.`,
      ...(isExplained && !isMost(idle(own))
        ? {
            advice: 'They pile up behind the other finding on this member, so end that first.',
            commands: [],
          }
        : step),
      explains: [],
    },
  ];
}

/** Compares the last seconds with the older half of the history in the member's current role. */
function dominantStatement(it: Subject, clients: readonly Thread[]): Draft[] {
  const last = it.periods.at(-1);
  const periods = it.periods.filter(({ isPrimary }) => isPrimary === last?.isPrimary);
  if (last === undefined) return [];
  const recent = sumOf(periods.filter((period) => endOf(period) > endOf(last) - DOMINANT.recentMs));
  const middleMs = ((periods[0]?.atMs ?? 0) + endOf(last)) / 2;
  const before = sumOf(periods.filter(({ atMs }) => atMs < Math.min(middleMs, recent.atMs)));
  const [top] = recent.statements.toSorted((a, b) => b.activeMs - a.activeMs);
  if (top === undefined || before.ms < MINUTE_MS / 2) return [];
  const { key, text } = top.statement;
  const use = (of: Period) => of.statements.find(({ statement }) => statement.key === key);
  const [load, loadBefore] = [top.activeMs / recent.ms, (use(before)?.activeMs ?? 0) / before.ms];
  const share = top.activeMs / recent.statements.reduce((sum, { activeMs }) => sum + activeMs, 0);
  // An agent of 0.6.0 sends no digests, whose quotes and spaces differ from a normalized text.
  const isSame = (other: string): boolean => bare(other) === bare(text);
  const session = clients.find(
    (it) =>
      (it.command === 'Sleep' ? it.seconds < 2 : it.state !== 'User sleep') &&
      isSame(it.normalized),
  );
  if (!session || load < Math.max(DOMINANT.sessions, DOMINANT.growth * loadBefore) || share < 0.5)
    return [];
  const counted = periods.map(use).findLast((each) => each !== undefined && each.calls > 0);
  const total = it.sample.digests.find(({ statement }) => isSame(statement));
  const rows = Math.max(
    counted ? counted.rows / counted.calls : 0,
    total ? total.rowsExamined / total.calls : 0,
  );
  const isUnfinished = session.state === 'executing' && session.seconds >= 10;
  if (rows < DOMINANT.rows && !isUnfinished) return [];
  const cost =
    rows < DOMINANT.rows
      ? `has been running for ${time(session.seconds)}`
      : `examines ${Math.round(rows)} rows`;
  const [place, digest] = [`${it.name} ${it.member}`, session.digest.slice(0, 16)];
  const words = it.transactions
    ? [`top ${place} --plan ${digest}`, `kill-session ${place} --digest ${digest} --query`]
    : [`top ${place}`];
  return [
    {
      kind: 'statement',
      level: 'warning',
      effect: 'is loaded by one statement',
      message: `A statement of ${session.person ?? session.user} has begun to cause ${Math.round(100 * share)}% of the load on ${it.member}. It keeps ${Math.round(load)} sessions busy, and a call ${cost}: ${shortened(session)}`,
      advice: `Add an index, or stop the client that sends it. You can see its plan, and cancel the running calls${it.transactions ? '' : `, ${RESTART}. List its sessions`}:`,
      commands: words.map(it.command),
      explains: [],
    },
  ];
}

function oldTransaction(it: Subject, clients: readonly Thread[]): Draft[] {
  const unpurged = Number(it.transactions?.[0]?.[4] ?? 0);
  const rows = new Map(it.transactions?.map((row) => [Number(row[0]), row]));
  const [oldest] = clients
    .filter(({ id, command, seconds, transactionSeconds: age }) => {
      const row = rows.get(id);
      if (age === null || age < 60 || (it.transactions && !row)) return false;
      const limit = command === 'Sleep' && seconds >= 60 ? UNPURGED.idle : UNPURGED.active;
      return age >= OLD_SECONDS || (row?.[2] === '1' && unpurged >= limit);
    })
    .toSorted((a, b) => ageOf(b) - ageOf(a));
  if (oldest === undefined) return [];
  const length = it.transactions ? ` (history list length ${unpurged})` : '';
  const message = `An old transaction holds back purge on ${it.member}${length}: ${describe(oldest)}`;
  const effect = 'has an old transaction';
  return [
    { kind: 'purge', level: 'warning', effect, message, ...ending(it, oldest), explains: [] },
  ];
}

/** The members have the same data, so one finding stands for all of them. */
function fullDisk(
  { metadata, status }: MysqlCluster,
  members: readonly MemberFacts[],
  kubectl: CommandLines['kubectl'],
): ClientFinding[] {
  const faultOf = (it: MemberFacts) => it.report?.findings.find(({ type }) => type === 'DiskSpace');
  const short = members.filter(faultOf);
  const worst = short.find((it) => faultOf(it)?.reason === 'DiskFull') ?? short[0];
  if (worst === undefined) return [];
  const { member, report, space } = worst;
  const isFull = faultOf(worst)?.reason === 'DiskFull';
  const uses = space?.map(([what, bytes]) => `${what} ${formatBytes(Number(bytes))}`).join(', ');
  const others = short.filter((it) => it !== worst).map((it) => it.member);
  // The agent's message ends with its advice, which differs for the disk of a node.
  const [, state, advice = ''] = /^(.*): (.*?)$/s.exec(faultOf(worst)?.message ?? '') ?? [];
  const { size = '', usedPercent } = status?.storage ?? {};
  const larger = { size: `${Math.ceil((1.5 * (readQuantity(size) ?? 0)) / 1024 ** 3)}Gi` };
  const patch = `patch myc ${metadata.name} --type merge -p ${quote(JSON.stringify({ spec: { storage: larger } }))}`;
  const canGrow =
    kubectl && size !== '' && usedPercent !== undefined && advice.startsWith('increase');
  const folder = status?.members?.find(({ name }) => name === member)?.local?.dataDir;
  const freeing = kubectl
    ? advice
    : `free space on the file system of ${folder ?? 'the data folder'}`;
  return [
    {
      kind: 'disk',
      member,
      level: isFull ? 'problem' : 'warning',
      effect:
        isFull && report?.role === 'primary'
          ? 'serves only reads, disk full'
          : 'is short of disk space',
      message: `The disk of ${member} is ${isFull ? '' : 'nearly '}full: ${state}. ${space ? `Largest: ${uses || 'unknown'}` : `Its contents are listed ${RESTART}`}.${others.length > 0 ? ` Also short of space: ${others.join(', ')}.` : ''}`,
      advice: `Never delete MySQL's files. Instead, ${canGrow ? 'enlarge the volumes, here and in your manifest:' : `${freeing}.`}`,
      commands: canGrow ? [kubectl(patch)] : [],
      explains: ['DiskFull', 'DiskNearlyFull', 'DiskSpace'],
    },
  ];
}

const time = (seconds: number): string =>
  seconds < 600 ? `${seconds}s` : formatMs(1_000 * seconds);
const bare = (text: string): string => text.replaceAll(/[`\s]/g, '').toLowerCase();
const shortened = ({ normalized }: Thread): string =>
  normalized.replace(/^(.{200}).{4,}/s, '$1 ...');

/**
 * The cluster log: what the members agree on, and the small pure state machine that it drives. Every member applies
 * the same entries in the same order and checks each in the same way; a refused entry changes nothing (X11).
 */

import {
  type FailoverRecord,
  type GtidSet,
  newestSeries,
  parseGtidSet,
  unionGtids,
} from '@radondb/api';
import { assertNever } from '@radondb/runtime';
import type { History } from './history.ts';
import type { Migrated } from './migration.ts';
import {
  afterElect,
  afterOpen,
  changeSite,
  foundSite,
  noteSite,
  type SiteChange,
  type SiteIdentity,
  type SiteNote,
  type SiteState,
} from './site.ts';

/** Epoch `epoch` begins: nobody acknowledges for an earlier one once a quorum has promised. */
export interface RevokeEntry {
  readonly kind: 'revoke';
  readonly epoch: number;
  readonly cause: string;
  /** Set for a switchover: who hands over to whom. */
  readonly planned: { readonly from: string; readonly to: string } | null;
  /** Unix milliseconds: when the cause was noticed (planned: clients were told to leave) and when the entry was proposed. For people; no decision reads them. */
  readonly noticedAtMs: number;
  readonly atMs: number;
  /** What a hand-over did before it. Absent: unplanned, or of an agent that did not tell. */
  readonly steps?: OpenEntry['steps'];
  /** The site has another role or writer in this epoch. */
  readonly site?: SiteChange;
}

/** The chosen primary of a revoked epoch; the first one wins. `base` is its whole content as a GTID set. */
export interface ElectEntry {
  readonly kind: 'elect';
  readonly epoch: number;
  readonly primary: string;
  readonly uuid: string;
  readonly base: string;
  readonly atMs: number;
}

/** The elected wrote `barrier` and W voters acknowledged it: clients may come in. */
export interface OpenEntry {
  readonly kind: 'open';
  readonly epoch: number;
  readonly barrier: string;
  readonly atMs: number;
  readonly steps: readonly { readonly name: string; readonly atMs: number }[];
  /** The MySQL series of its mysqld. It only orders candidates, so an older agent may ignore it. */
  readonly series?: string;
  /** All members have reported `no-ops-v1`. */
  readonly readsNoOps?: true;
}

/** What a cluster had when it was recovered from one disk: everything else is void (I4). */
export interface RecoveredHistory {
  /** Later than any epoch before. */
  readonly epoch: number;
  /** Of its server from then on. */
  readonly uuid: string;
  /** A GTID set. */
  readonly base: string;
}

/** The first entry of a cluster: who votes. Later voter sets come as `members`. */
export interface FoundEntry {
  readonly kind: 'found';
  readonly clusterId: string;
  readonly voters: readonly string[];
  /** It was recovered from the disk of its only voter, and is without a primary. Absent: it has no data yet. */
  readonly recovered?: RecoveredHistory & { readonly atMs: number };
  readonly site?: SiteIdentity;
}

export interface SiteEntry {
  readonly kind: 'site';
  readonly site: SiteNote;
}

/** A voter set and the W that goes with it (I2, I12). Only while open, in the epoch that it was proposed for. */
export interface MembersEntry {
  readonly kind: 'members';
  readonly epoch: number;
  readonly version: number;
  readonly voters: readonly string[];
  readonly w: number;
}

/** A member as its peers reach it. In the log, so that nobody has to restart to learn of a new one. */
export interface MemberAddress {
  /** Pod name, such as `demo-0`. */
  readonly name: string;
  readonly raftId: number;
  readonly host: string;
  readonly raftPort: number;
  readonly apiPort: number;
  readonly mysqlPort: number;
}

/** A member that replicates and neither votes nor acknowledges. */
export interface Reader {
  readonly name: string;
  /** It applies what it has received so much later; 0: at once. */
  readonly delaySeconds: number;
}

/** What was asked for: who should vote. The members get there one voter at a time, whether whoever asked is still there or not. */
export interface SettingsEntry {
  readonly kind: 'settings';
  readonly version: number;
  readonly members: readonly MemberAddress[];
  /** Absent: none. */
  readonly readers?: readonly (MemberAddress & Reader)[];
}

/** `spec.readOnly`. Whoever is elected after it has applied it, and so opens read-only. */
export interface ReadOnlyEntry {
  readonly kind: 'read-only';
  readonly readOnly: boolean;
}

/** Transactions of replicas that provably changed no data. They make no member diverged (I4). */
export interface NoOpsEntry {
  readonly kind: 'no-ops';
  readonly gtids: string;
}

export type ClusterEntry =
  | NoOpsEntry
  | FoundEntry
  | RevokeEntry
  | ElectEntry
  | OpenEntry
  | MembersEntry
  | SettingsEntry
  | ReadOnlyEntry
  | SiteEntry;

/** One primaryship that was elected; `barrier` once it opened. */
export interface Primaryship {
  readonly epoch: number;
  readonly primary: string;
  readonly uuid: string;
  readonly base: string;
  readonly barrier: string | null;
  /** Of a standby's lead, which writes nothing: the history that it passes on (D3). */
  readonly writer?: History;
  /** The GTIDs of all `no-ops` entries so far. A member may have them or lack them. Absent: a member may be unable to read one. */
  readonly noOps?: string;
}

export type Phase = 'none' | 'revoked' | 'elected' | 'open';

export interface ClusterState {
  readonly clusterId: string | null;
  readonly epoch: number;
  readonly phase: Phase;
  readonly config: {
    readonly version: number;
    readonly voters: readonly string[];
    readonly w: number;
  };
  /** What was asked for last; `directory` also has the readers, and the voters that are to leave. Null: nothing since the founding. */
  readonly settings: {
    readonly version: number;
    readonly wanted: readonly string[];
    readonly readers: readonly Reader[];
    readonly directory: readonly MemberAddress[];
  } | null;
  /** The revoke of the current epoch. */
  readonly revoke: RevokeEntry | null;
  /** The last opened primaryship and every one elected after it, oldest first (I4 looks at no other). */
  readonly lineage: readonly Primaryship[];
  /** The newest last; at most FAILOVERS_KEPT. */
  readonly failovers: readonly FailoverRecord[];
  /** Absent: the cluster is not one of two sites. */
  readonly site?: SiteState;
  /** The cluster began with a migration, which is complete. It is only reported. */
  readonly migrated?: Migrated;
  /** U4: the newest MySQL series that a primary has opened with. Absent: none has said so. */
  readonly series?: string;
  /** Absent: clients may write. */
  readonly readOnly?: true;
}

export const FAILOVERS_KEPT = 50;
const NO_SITE = 'the cluster is not one of two sites';

export const EMPTY_CLUSTER: ClusterState = Object.freeze({
  clusterId: null,
  epoch: 0,
  phase: 'none',
  config: { version: 0, voters: [], w: 0 },
  settings: null,
  revoke: null,
  lineage: [],
  failovers: [],
});

export type ApplyResult =
  | { readonly applied: true; readonly state: ClusterState }
  | { readonly applied: false; readonly state: ClusterState; readonly reason: string };

/** Majority of `voters`: Q. */
export function quorumOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

/** The least number of acknowledgements such that any Q voters meet an acknowledged write (I2). */
export function acknowledgementsFor(voters: number): number {
  return voters <= 1 ? 0 : Math.max(1, voters - quorumOf(voters));
}

/** Who should vote in the end. */
export function wantedVoters(state: ClusterState): readonly string[] {
  return state.settings?.wanted ?? state.config.voters;
}

/** The readers. Whoever still votes is none yet. */
export function readersOf({ settings, config }: ClusterState): readonly Reader[] {
  return settings?.readers.filter(({ name }) => !config.voters.includes(name)) ?? [];
}

export function isReader(state: ClusterState, member: string): boolean {
  return readersOf(state).some(({ name }) => name === member);
}

/** Seconds after which a member applies what it has received. Voters do at once: a failover would have to wait. */
export function delayOf(state: ClusterState, member: string): number {
  return readersOf(state).find(({ name }) => name === member)?.delaySeconds ?? 0;
}

/** The primaryship of the current epoch, once elected. */
export function currentPrimaryship(state: ClusterState): Primaryship | null {
  const last = state.lineage.at(-1);
  return last !== undefined && last.epoch === state.epoch ? last : null;
}

/** The last primaryship that opened. */
export function lastOpened(state: ClusterState): Primaryship | null {
  return state.lineage.findLast((p) => p.barrier !== null) ?? null;
}

export function noOpsOf(state: ClusterState): GtidSet {
  return parseGtidSet(state.lineage.at(-1)?.noOps ?? '');
}

export function applyEntry(state: ClusterState, entry: ClusterEntry): ApplyResult {
  switch (entry.kind) {
    case 'found':
      return found(state, entry);
    case 'revoke':
      return revoke(state, entry);
    case 'elect':
      return elect(state, entry);
    case 'open':
      return open(state, entry);
    case 'members':
      return members(state, entry);
    case 'settings':
      return settings(state, entry);
    case 'site':
      return note(state, entry);
    case 'no-ops': {
      const noOps = String(unionGtids(noOpsOf(state), parseGtidSet(entry.gtids)));
      const lineage = state.lineage.map((it) => ({ ...it, noOps }));
      return { applied: true, state: { ...state, lineage } };
    }
    case 'read-only': {
      const { readOnly: _before, ...writable } = state;
      return { applied: true, state: entry.readOnly ? { ...state, readOnly: true } : writable };
    }
    default:
      return assertNever(entry, 'cluster entry');
  }
}

function found(state: ClusterState, entry: FoundEntry): ApplyResult {
  if (state.clusterId !== null)
    return refused(state, `cluster ${state.clusterId} is already bootstrapped`);
  if (entry.voters.length === 0) return refused(state, 'a cluster needs at least one voter');
  const config = { version: 1, voters: entry.voters, w: acknowledgementsFor(entry.voters.length) };
  const site = entry.site && { site: foundSite(entry.site) };
  const founded = { ...state, clusterId: entry.clusterId, config, ...site };
  if (entry.recovered === undefined) return { applied: true, state: founded };
  const { epoch, uuid, base, atMs } = entry.recovered;
  const [primary = ''] = entry.voters;
  const lineage = [{ epoch, primary, uuid, base, barrier: '' }];
  const { state: revoked } = revoke(
    { ...founded, epoch, lineage },
    {
      ...{ kind: 'revoke', epoch: epoch + 1, planned: null, noticedAtMs: atMs, atMs },
      cause: `the cluster was recovered from the data of ${primary}`,
    },
  );
  const failovers = amendLast(revoked.failovers, { recovered: true });
  return { applied: true, state: { ...revoked, failovers } };
}

function revoke(state: ClusterState, entry: RevokeEntry): ApplyResult {
  if (state.clusterId === null) return refused(state, 'the cluster is not bootstrapped yet');
  if (entry.epoch !== state.epoch + 1) {
    return refused(state, `revoke ${entry.epoch} does not follow epoch ${state.epoch}`);
  }
  const from = lastOpened(state)?.primary ?? null;
  const { epoch, atMs } = entry;
  const at = {
    clusterId: state.clusterId,
    epoch,
    atMs,
    hasOpened: from !== null,
    noOps: noOpsOf(state),
  };
  const site = entry.site && (state.site ? changeSite(state.site, entry.site, at) : NO_SITE);
  if (typeof site === 'string') return refused(state, site);
  const record: FailoverRecord = {
    epoch: entry.epoch,
    kind: entry.planned !== null ? 'switchover' : from === null ? 'bootstrap' : 'failover',
    cause: entry.cause,
    from,
    to: null,
    noticedAtMs: entry.noticedAtMs,
    revokedAtMs: entry.atMs,
    electedAtMs: null,
    openedAtMs: null,
    steps: entry.steps ?? [],
    // As after a recovery, acknowledged writes may be missing.
    ...(entry.site?.kind === 'force' && { recovered: true }),
  };
  const failovers = [...state.failovers, record].slice(-FAILOVERS_KEPT);
  return {
    applied: true,
    state: { ...state, epoch, phase: 'revoked', revoke: entry, failovers, ...(site && { site }) },
  };
}

function elect(state: ClusterState, entry: ElectEntry): ApplyResult {
  if (entry.epoch !== state.epoch)
    return refused(state, `elect ${entry.epoch} in epoch ${state.epoch}`);
  if (state.phase !== 'revoked')
    return refused(state, `epoch ${entry.epoch} is ${state.phase}, not revoked`);
  if (!state.config.voters.includes(entry.primary))
    return refused(state, `${entry.primary} is not a voter`);
  const { primary, uuid, base, epoch } = entry;
  const site = state.site && afterElect(state.site, base, noOpsOf(state));
  const noOps = state.lineage.at(-1)?.noOps;
  const elected = {
    epoch,
    primary,
    uuid,
    base,
    barrier: null,
    ...(noOps !== undefined && { noOps }),
  };
  return {
    applied: true,
    state: {
      ...state,
      phase: 'elected',
      lineage: [...state.lineage, { ...elected, ...ledBy(site) }],
      ...(site && { site }),
      failovers: amendLast(state.failovers, { to: primary, electedAtMs: entry.atMs }),
    },
  };
}

function open(state: ClusterState, entry: OpenEntry): ApplyResult {
  if (entry.epoch !== state.epoch)
    return refused(state, `open ${entry.epoch} in epoch ${state.epoch}`);
  const current = currentPrimaryship(state);
  if (state.phase !== 'elected' || current === null) {
    return refused(state, `epoch ${entry.epoch} is ${state.phase}, not elected`);
  }
  const steps = [...(state.failovers.at(-1)?.steps ?? []), ...entry.steps];
  const at = { clusterId: state.clusterId ?? '', epoch: state.epoch };
  const site = state.site && afterOpen(state.site, current.base, at);
  const series = newestSeries([state.series, entry.series]);
  return {
    applied: true,
    state: afterMigration({
      ...state,
      phase: 'open',
      lineage: [
        {
          ...(entry.readsNoOps && { noOps: '' }),
          ...current,
          barrier: entry.barrier,
          ...ledBy(site),
        },
      ],
      ...(site && { site }),
      ...(series !== undefined && { series }),
      failovers: amendLast(state.failovers, { openedAtMs: entry.atMs, steps }),
    }),
  };
}

/** From its first primary on, a migrated cluster is like any other. */
function afterMigration(opened: ClusterState): ClusterState {
  const { site, ...state } = opened;
  if (!site?.migrates || site.role !== 'active') return opened;
  const gtids = site.cutOver?.gtids ?? lastOpened(state)?.base ?? '';
  // The entry of the cutover contains password hashes, which no snapshot needs to keep.
  const { site: _change, ...revoke } = state.revoke as RevokeEntry;
  const migrated = { gtids, atMs: site.sinceMs, verified: site.verified };
  const accountsWithoutLogin = site.cutOver?.accountsWithoutLogin;
  const lost = accountsWithoutLogin && { accountsWithoutLogin };
  return { ...state, revoke, migrated: { ...migrated, ...lost } };
}

function ledBy(site: SiteState | undefined): Pick<Primaryship, 'writer'> {
  return site?.role === 'standby' && site.writer !== null ? { writer: site.writer } : {};
}

function note(state: ClusterState, entry: SiteEntry): ApplyResult {
  if (state.clusterId === null) return refused(state, 'the cluster is not bootstrapped yet');
  const site = noteSite(state.site, entry.site, state.epoch);
  if (typeof site === 'string') return refused(state, site);
  return { applied: true, state: { ...state, site } };
}

function members(state: ClusterState, entry: MembersEntry): ApplyResult {
  if (state.phase !== 'open')
    return refused(state, `members change while epoch ${state.epoch} is ${state.phase}`);
  if (entry.epoch !== state.epoch)
    return refused(state, `members of epoch ${entry.epoch} in epoch ${state.epoch}`);
  if (entry.version !== state.config.version + 1) {
    return refused(
      state,
      `members version ${entry.version} does not follow ${state.config.version}`,
    );
  }
  const before = new Set(state.config.voters);
  const after = new Set(entry.voters);
  const moved = [...before, ...after].filter((v) => !(before.has(v) && after.has(v)));
  if (moved.length > 1 || after.size !== entry.voters.length)
    return refused(state, `more than one voter changes: ${moved.join(', ')}`);
  const primary = currentPrimaryship(state)?.primary ?? '';
  if (!after.has(primary)) return refused(state, `${primary} is primary and cannot leave`);
  const n = entry.voters.length;
  if (n === 0 || entry.w < acknowledgementsFor(n)) {
    return refused(state, `${entry.w} acknowledgement(s) are too few for ${n} voters`);
  }
  if (entry.w >= n) {
    return refused(state, `W=${entry.w} can never be gathered from ${n} voters`);
  }
  return {
    applied: true,
    state: { ...state, config: { version: entry.version, voters: entry.voters, w: entry.w } },
  };
}

function settings(state: ClusterState, entry: SettingsEntry): ApplyResult {
  if (state.clusterId === null) return refused(state, 'the cluster is not bootstrapped yet');
  const version = state.settings?.version ?? 0;
  if (entry.version !== version + 1)
    return refused(state, `settings version ${entry.version} does not follow ${version}`);
  const wanted = entry.members.map((m) => m.name);
  if (wanted.length === 0) return refused(state, 'a cluster needs at least one voter');
  const readers = (entry.readers ?? []).map(({ name, delaySeconds }) => ({ name, delaySeconds }));
  const all = [
    ...entry.members,
    ...(entry.readers ?? []).map(({ delaySeconds: _delay, ...address }) => address),
  ];
  const names = new Set(all.map((m) => m.name));
  const ids = new Set(all.map((m) => m.raftId));
  if (names.size !== all.length || ids.size !== all.length)
    return refused(state, 'two members have the same name or the same raft id');
  const { voters } = state.config;
  const leaving = (state.settings?.directory ?? []).filter(
    (m) => voters.includes(m.name) && !names.has(m.name),
  );
  const directory = [...all, ...leaving];
  return {
    applied: true,
    state: { ...state, settings: { version: entry.version, wanted, readers, directory } },
  };
}

function amendLast(
  records: readonly FailoverRecord[],
  change: Partial<FailoverRecord>,
): readonly FailoverRecord[] {
  const last = records.at(-1);
  return last === undefined ? records : [...records.slice(0, -1), { ...last, ...change }];
}

function refused(state: ClusterState, reason: string): ApplyResult {
  return { applied: false, state, reason };
}

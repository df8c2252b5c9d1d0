/**
 * The entries of the cluster log and the pure state machine that applies them. Every member
 * validates the same entries in the same order, and a rejected entry changes nothing (X11).
 */

import {
  type FailoverRecord,
  type GtidSet,
  newestSeries,
  parseGtidSet,
  unionGtids,
} from '@radondb/api';
import type { Interruption } from '@radondb/api/agent-protocol';
import { assertNever } from '@radondb/runtime';
import type { History } from './history.ts';
import type { Migrated } from './migration.ts';
import {
  afterElect,
  afterOpen,
  changeSite,
  initialSiteState,
  noteSite,
  type SiteChange,
  type SiteIdentity,
  type SiteNote,
  type SiteState,
} from './site.ts';
import { withGap } from './write-gaps.ts';

/** Begins `epoch`. Once a quorum has promised it, no earlier epoch can acknowledge a write. */
export interface RevokeEntry {
  readonly kind: 'revoke';
  readonly epoch: number;
  readonly cause: string;
  readonly reason?: FailoverRecord['reason'];
  /** The elected member was too slow, and this one can open sooner. It only ranks candidates. */
  readonly faster?: string;
  /** The old and the new primary of a switchover; otherwise null. */
  readonly planned: { readonly from: string; readonly to: string } | null;
  /** When the failure was detected or the switchover disconnected clients, in Unix ms. */
  readonly noticedAtMs: number;
  readonly atMs: number;
  /** The steps of a switchover, if reported. No decision reads them or the two times above. */
  readonly steps?: OpenEntry['steps'];
  /** The site has another role or writer in this epoch. */
  readonly site?: SiteChange;
}

/** Names the primary of an epoch; only the first entry counts. `base` is its whole GTID set. */
export interface ElectEntry {
  readonly kind: 'elect';
  readonly epoch: number;
  readonly primary: string;
  readonly uuid: string;
  readonly base: string;
  readonly atMs: number;
}

/** W voters have acknowledged the elected member's `barrier`, so it may accept clients (I6). */
export interface OpenEntry {
  readonly kind: 'open';
  readonly epoch: number;
  readonly barrier: string;
  readonly atMs: number;
  readonly steps: readonly { readonly name: string; readonly atMs: number }[];
  /** The primary's MySQL series. It only ranks candidates. */
  readonly series?: string;
  /** All members have reported `no-ops-v1`. */
  readonly readsNoOps?: true;
  /**
   * The epoch is already open, and this entry only reports a gap in its writes. An agent of 0.6.0
   * refuses it as a repeated `open`, whereas a new kind of entry would stop that agent.
   */
  readonly interruption?: Interruption;
}

/** The history of a cluster that was recovered from one disk. Everything else is void (I4). */
export interface RecoveredHistory {
  /** Higher than every earlier epoch. */
  readonly epoch: number;
  /** The `server_uuid` after the recovery. */
  readonly uuid: string;
  /** A GTID set. */
  readonly base: string;
}

/** Bootstraps the cluster with its first voters. `members` entries change them later. */
export interface FoundEntry {
  readonly kind: 'found';
  readonly clusterId: string;
  readonly voters: readonly string[];
  /** Set if the cluster was recovered from its only voter's disk. Otherwise it starts empty. */
  readonly recovered?: RecoveredHistory & { readonly atMs: number };
  readonly site?: SiteIdentity;
}

export interface SiteEntry {
  readonly kind: 'site';
  readonly site: SiteNote;
}

/** A voter set and its W (I2, I12). Valid only while the epoch of the proposal is open. */
export interface MembersEntry {
  readonly kind: 'members';
  readonly epoch: number;
  readonly version: number;
  readonly voters: readonly string[];
  readonly w: number;
}

/** Addresses are stored in the log so that adding a member restarts no other member. */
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
  /** The replication delay, or 0 for none. */
  readonly delaySeconds: number;
}

/** The desired members. The agents reach them one voter at a time, even without the operator. */
export interface SettingsEntry {
  readonly kind: 'settings';
  readonly version: number;
  readonly members: readonly MemberAddress[];
  readonly readers?: readonly (MemberAddress & Reader)[];
}

/** `spec.readOnly`. A member that is elected later has applied this entry, and opens read-only. */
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

/** One member's term as primary. `barrier` is null until the epoch opens. */
export interface PrimaryTerm {
  readonly epoch: number;
  readonly primary: string;
  readonly uuid: string;
  readonly base: string;
  readonly barrier: string | null;
  /** Set for a standby's lead, which writes nothing: the history that it replicates (D3). */
  readonly writer?: History;
  /** The GTIDs of all `no-ops` entries, which no member needs. Absent until all can read them. */
  readonly noOps?: string;
  /** Its promotion did not fail, but was revoked in favor of a faster member. */
  readonly isOvertaken?: true;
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
  /** The latest `settings` entry, if any. `directory` includes readers and leaving voters. */
  readonly settings: {
    readonly version: number;
    readonly wanted: readonly string[];
    readonly readers: readonly Reader[];
    readonly directory: readonly MemberAddress[];
  } | null;
  /** The revoke of the current epoch. */
  readonly revoke: RevokeEntry | null;
  /** The last opened primary term and all later ones, oldest first. I4 needs no others. */
  readonly lineage: readonly PrimaryTerm[];
  /** The newest last; at most FAILOVERS_KEPT. */
  readonly failovers: readonly FailoverRecord[];
  /** The newest last. They are only reported. */
  readonly interruptions?: readonly Interruption[];
  /** Absent: the cluster is not one of two sites. */
  readonly site?: SiteState;
  /** The cluster began with a migration, which is complete. It is only reported. */
  readonly migrated?: Migrated;
  /** U4: the newest MySQL series that a primary has opened with, if any has reported one. */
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

/** W: the fewest acknowledgements for which any Q voters include a copy of each write (I2). */
export function acknowledgementsFor(voters: number): number {
  return voters <= 1 ? 0 : Math.max(1, voters - quorumOf(voters));
}

export function wantedVoters(state: ClusterState): readonly string[] {
  return state.settings?.wanted ?? state.config.voters;
}

/** A voter that is becoming a reader is excluded until it has left the voter set. */
export function readersOf({ settings, config }: ClusterState): readonly Reader[] {
  return settings?.readers.filter(({ name }) => !config.voters.includes(name)) ?? [];
}

export function isReader(state: ClusterState, member: string): boolean {
  return readersOf(state).some(({ name }) => name === member);
}

/** The replication delay in seconds. Voters have none, because it would delay a failover. */
export function delayOf(state: ClusterState, member: string): number {
  return readersOf(state).find(({ name }) => name === member)?.delaySeconds ?? 0;
}

/** The primary term of the current epoch, once elected. */
export function currentPrimaryTerm(state: ClusterState): PrimaryTerm | null {
  const last = state.lineage.at(-1);
  return last !== undefined && last.epoch === state.epoch ? last : null;
}

export function lastOpened(state: ClusterState): PrimaryTerm | null {
  return state.lineage.findLast((p) => p.barrier !== null) ?? null;
}

/** How often the member was elected and failed to open, since the last epoch that opened. */
export function failedPromotions(state: ClusterState, member: string): number {
  return state.lineage.filter((p) => p.barrier === null && p.primary === member && !p.isOvertaken)
    .length;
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
  const site = entry.site && { site: initialSiteState(entry.site) };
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
    ...(entry.reason && { reason: entry.reason }),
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
  const lineage = state.lineage.map((it) =>
    entry.faster && it.epoch === state.epoch ? { ...it, isOvertaken: true as const } : it,
  );
  const changes = { epoch, revoke: entry, failovers, lineage, ...(site && { site }) };
  return { applied: true, state: { ...state, phase: 'revoked', ...changes } };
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
  if (entry.interruption && state.phase === 'open')
    return { applied: true, state: withGap(state, entry.interruption) };
  const current = currentPrimaryTerm(state);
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

function ledBy(site: SiteState | undefined): Pick<PrimaryTerm, 'writer'> {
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
    return refused(state, `voters cannot change while epoch ${state.epoch} is ${state.phase}`);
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
  const primary = currentPrimaryTerm(state)?.primary ?? '';
  if (!after.has(primary)) return refused(state, `${primary} is primary and cannot leave`);
  const n = entry.voters.length;
  if (n === 0 || entry.w < acknowledgementsFor(n)) {
    return refused(state, `${entry.w} acknowledgement(s) are too few for ${n} voters`);
  }
  if (entry.w >= n) {
    return refused(state, `W=${entry.w} needs more replicas than ${n} voters provide`);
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

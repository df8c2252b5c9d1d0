/** What the steps of a member share: its ports, and the little that it remembers between two steps. */

import { isIP } from 'node:net';
import type { Finding, GtidSet } from '@radondb/api';
import type { ForceApplyReport } from '@radondb/api/agent-protocol';
import type { Clock, Logger } from '@radondb/runtime';
import type { AddressBook } from '../cluster/address-book.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { HealthTable } from '../cluster/health-table.ts';
import type { Lease } from '../cluster/lease.ts';
import type { AgentConfig, AgentCredentials, PeerConfig } from '../config/agent-config.ts';
import type { BacklogHistory } from '../core/backlog.ts';
import { currentPrimaryship, delayOf, type Primaryship } from '../core/cluster-log.ts';
import type { SpaceVerdict } from '../core/disk-space.ts';
import { type FlowState, NOT_THROTTLING } from '../core/flow-control.ts';
import type { StoppedApplier } from '../core/repair.ts';
import { isStandby } from '../core/site.ts';
import { acknowledges } from '../core/voter-change.ts';
import { isOnDisk, type MemberFile } from '../disk/member-file.ts';
import { CommitDelay } from '../mysqld/commit-delay.ts';
import { readEmptiedTables } from '../mysqld/emptied-tables.ts';
import { mysqldLayout } from '../mysqld/layout.ts';
import { mysqlTlsPaths } from '../mysqld/tls-paths.ts';
import type { MysqldServer, MysqlObservation, Peers, ReplicationSource } from '../ports.ts';
import type { InstalledSeries } from '../upgrade/installed-series.ts';
import { dropSourceChannel } from './migration/drop-channel.ts';
import { MigrationMemory } from './migration/memory.ts';
import { ownAccount, ownSince } from './own-account.ts';
import { SiteMemory } from './site/memory.ts';
import { SupersededError } from './superseded-error.ts';

export interface MemberContext {
  readonly config: AgentConfig;
  readonly credentials: AgentCredentials;
  readonly server: MysqldServer;
  readonly file: MemberFile;
  readonly cluster: Cluster;
  readonly lease: Lease;
  readonly peers: Peers;
  readonly clock: Clock;
  readonly log: Logger;
  readonly memory: MemberMemory;
  /** What the others said of themselves last. */
  readonly health?: Pick<HealthTable, 'of'>;
  /** Where members are that are known by name. */
  readonly book?: Pick<AddressBook, 'of'>;
  readonly series?: InstalledSeries;
}

/** Valid for one start of mysqld: `generation` says which. */
export interface ForThisStart {
  readonly epoch: number;
  readonly generation: number;
}

export interface PreparedEpoch extends ForThisStart {
  readonly barrier: string;
  readonly steps: readonly TimedStep[];
  /** Rpl_semi_sync_source_no_tx when semi-sync was switched on for this epoch. */
  readonly unacknowledgedBefore: number;
}

export interface Following extends ForThisStart {
  /** What its receiver was told. */
  readonly acknowledging: boolean;
  readonly host: string;
  /** As which member of raft it logged in. */
  readonly memberSince: number;
  readonly delaySeconds: number;
}

/** What the primary had when it said so. */
export interface ToldByPrimary {
  readonly primary: string;
  readonly executed: GtidSet;
  /** Monotonic milliseconds. */
  readonly atMs: number;
}

/** Lost with the agent, on purpose: after a restart everything is found out anew. */
export class MemberMemory {
  hasData = false;
  /** A clone has left tables of other engines than InnoDB empty here. */
  hasEmptiedTables = false;
  prepared: PreparedEpoch | null = null;
  serving: ForThisStart | null = null;
  /** Clients may be in: from before mysqld was told to open until it has proved that they are out, or has ended. `serving` is only what was wanted (I7). */
  letIn: ForThisStart | null = null;
  /** The `serving` that a switchover is about to end: proxies begin nothing new there. */
  handsOver: ForThisStart | null = null;
  following: Following | null = null;
  /** When this member had its server begin a binlog file; monotonic milliseconds. */
  binlogBegun: { readonly generation: number; readonly atMs: number } | null = null;
  /** Acknowledgements that this primary's commits wait for; more than the log says while voters change. */
  waitsFor = 0;
  /** Who may connect to this primary, each with the `Cluster.memberSince` that its account is for; null: raft had it not. */
  admitted: ReadonlyMap<string, number | null> = new Map();
  /** Clients may read here. */
  readable: ForThisStart | null = null;
  refused: { readonly epoch: number; readonly why: string } | null = null;
  reseed: string | null = null;
  /** ID of the rebuild that a person asked for, until it is done; a newer epoch forgets it. */
  rebuild: string | null = null;
  /** `reseed` was found in the files of a former primary that was not started since: its tail may be cut off instead. */
  mayRewind = false;
  /** A switchover shut clients out here and proved that no commit is in doubt: the server needs no SIGKILL (docs/design/failover.md, "Switchover"). */
  handover: ForThisStart | null = null;
  /** A statement that changes replication may still take effect: only a SIGKILL makes this member's promise true. */
  uncertain = false;
  errant: string | null = null;
  stoppedApplier: StoppedApplier | null = null;
  /** The user's permission to ignore row conflicts: until a later epoch opens, or `untilMs`. */
  forceApply: {
    readonly report: ForceApplyReport;
    readonly afterEpoch: number;
    readonly untilMs: number;
  } | null = null;
  observation: MysqlObservation | null = null;
  /** Monotonic milliseconds of a moment whose whole content of the primary is here; null: none since the agent started. */
  upToDateAtMs: number | null = null;
  /** What is not here yet of what the primary had, oldest first. */
  toldByPrimary: readonly ToldByPrimary[] = [];
  /** Recent samples of the relay log backlog, for one start of mysqld. */
  backlog: { readonly generation: number; readonly history: BacklogHistory } | null = null;
  flow: FlowState = NOT_THROTTLING;
  readonly commitDelay = new CommitDelay();
  /** Of the disk with the data. */
  space: SpaceVerdict = 'enough';
  hung = false;
  /** When the liveness check that found the hang was sent; monotonic milliseconds. */
  hungSinceMs: number | null = null;
  /** Its own agent keeps mysqld from running (I7): that it does not answer says nothing. */
  held = false;
  /** Its agent was asked to end. */
  leaving = false;
  /** That mysqld was killed, and nobody has been told yet. */
  ending: ForThisStart | null = null;
  startFailure: string | null = null;
  /** Since when this replica's mysqld has not come up, or a clone was last tried for that; monotonic milliseconds. */
  notStartedSinceMs: number | null = null;
  /** The clone that is to be taken replaces data that may be good. */
  triesClone = false;
  cloneProgress: string | null = null;
  clones = false;
  /** Monotonic milliseconds of the end of the last clone. */
  clonedAtMs = Number.NEGATIVE_INFINITY;
  /** Monotonic milliseconds since when commits wait here and none is acknowledged; null: they go through. */
  hangsSinceMs: number | null = null;
  /** Commits of this member that were answered without an acknowledgement, as far as anybody noticed. */
  unsafeCommits = 0;
  /** The epoch whose primary has lost rows as well: then both go on as they are until a person decides. */
  unsoundLikePrimary: number | null = null;
  readonly site = new SiteMemory();
  readonly migration = new MigrationMemory();
  readonly findings = new Map<string, Finding>();
}

export interface TimedStep {
  readonly name: string;
  /** Unix milliseconds. */
  readonly atMs: number;
}

export function holdsNow(marked: ForThisStart | null, context: MemberContext): number | null {
  const { server } = context;
  return marked !== null && server.state === 'up' && marked.generation === server.generation
    ? marked.epoch
    : null;
}

/** Whether the log names this member as the lead of a standby. */
export function isLead({ cluster, config }: MemberContext): boolean {
  return isStandby(cluster.state) && currentPrimaryship(cluster.state)?.primary === config.member;
}

/** Whether it is the lead of an open epoch, and the other members can replicate from it. */
export function isLeading(context: MemberContext): boolean {
  const { cluster, memory } = context;
  const { phase, epoch } = cluster.state;
  const isPrepared = holdsNow(memory.prepared, context) === epoch;
  return isLead(context) && phase === 'open' && isPrepared && memory.refused?.epoch !== epoch;
}

/** Clients of a primary are out only when this has resolved: until then it needs its lease (I7). */
export async function shutOut(
  { server, memory }: MemberContext,
  deadlineMs: number,
): Promise<void> {
  await server.sql.shut(deadlineMs);
  memory.letIn = null;
}

export function peerNamed(context: Pick<MemberContext, 'config'>, name: string): PeerConfig {
  const peer = context.config.peers.find((p) => p.name === name);
  if (peer === undefined) throw new Error(`the configuration names no member ${name}`);
  return peer;
}

export function sourceOf(
  context: MemberContext,
  { primary }: Pick<Primaryship, 'primary'>,
): ReplicationSource {
  const peer = peerNamed(context, primary);
  const { user, password } = ownAccount(context);
  // The server would ask DNS itself, and could not follow while that is away.
  const host = context.book?.of(peer.host) ?? peer.host;
  return {
    host,
    ...(isIP(host) === 6 && { dnsName: peer.host }),
    port: peer.mysqlPort,
    user,
    password,
    caFile: mysqlTlsPaths(context.config.tls).caFile,
  };
}

/** Its receiver was sent to an address that the primary has no more: it came back elsewhere, and this member heard of it late. */
export function isSentAstray(context: MemberContext): boolean {
  const { book, cluster, config, memory } = context;
  const primary = currentPrimaryship(cluster.state)?.primary;
  const peer = config.peers.find((p) => p.name === primary);
  if (book === undefined || peer === undefined || memory.following === null) return false;
  if (primary === config.member) return false;
  const [then, now] = [memory.following.host, book.of(peer.host)];
  return isIP(then) !== 0 && isIP(now) !== 0 && then !== now;
}

/** Only voters acknowledge (I2), and never because of an older voter set than one acted on (I12). */
export function mayAcknowledge(context: MemberContext): boolean {
  const { config, cluster, file } = context;
  return acknowledges(config.member, cluster.state, file.record);
}

/** Whether its receiver and applier run as the cluster log says now. */
export function followsWrongly(context: MemberContext): boolean {
  const { memory, cluster, config } = context;
  const { following } = memory;
  if (following === null) return false;
  return (
    following.acknowledging !== mayAcknowledge(context) ||
    following.delaySeconds !== delayOf(cluster.state, config.member) ||
    following.memberSince !== ownSince(context)
  );
}

const CONFIRM_MS = 2_000;

/**
 * X13: the log may lag here, by an agent that hung or a link that failed, while the receiver went on dialling a server that became primary again in an
 * epoch not heard of yet, and acknowledged. So before anything received is given up: receiver stopped, then nothing newer than `epoch` is committed.
 * @throws SupersededError, or what raft says when no leader confirms it
 */
export async function mustBeNewest(
  { cluster, file }: MemberContext,
  epoch: number,
  signal: AbortSignal,
): Promise<void> {
  await cluster.confirm({ timeoutMs: CONFIRM_MS, signal });
  signal.throwIfAborted();
  if (cluster.state.epoch !== epoch || file.record.promise !== epoch)
    throw new SupersededError(`epoch ${epoch} is over: the log is at ${cluster.state.epoch}`);
}

export function report(context: MemberContext, finding: Finding): void {
  const known = context.memory.findings.get(finding.type);
  if (known?.reason === finding.reason && known.status === finding.status) return;
  context.memory.findings.set(finding.type, finding);
  context.log.warn({ reason: finding.reason, detail: finding.message }, 'finding');
}

export function settle(context: MemberContext, type: string): void {
  context.memory.findings.delete(type);
}

/**
 * Before anything is received. It holds from a state in which nothing was missing on the disk, and as long as mysqld runs with that setting. One that does not
 * say so in time is no failed start: it counts as if it did not sync.
 */
async function noteSyncing({ server, file }: MemberContext, wasOnDisk: boolean): Promise<void> {
  const seen = wasOnDisk ? await server.sql.observe().catch(() => null) : null;
  const syncsRelayLog = seen?.syncsRelayLog ?? false;
  if (syncsRelayLog !== (file.record.syncsRelayLog ?? false)) await file.update({ syncsRelayLog });
}

/** Starts mysqld closed; from here on a reboot may cost unsynced writes again (I8). @throws MysqldStartError */
export async function startServer(context: MemberContext, signal: AbortSignal): Promise<void> {
  const { server, file, memory } = context;
  await context.series?.mustBeStartable();
  const wasOnDisk = isOnDisk(file.record);
  // `hadData` again: the agent may have died between an initialise or clone and saying so.
  if (file.record.stoppedAndSynced || !file.record.hadData)
    await file.update({ stoppedAndSynced: false, hadData: true });
  const emptied = await readEmptiedTables(mysqldLayout(context.config.directory).data);
  memory.hasEmptiedTables = emptied.length > 0;
  await server.start(signal, {
    onLoss: async () => {
      const amnesiaSinceEpoch = Math.max(file.record.promise, file.record.amnesiaSinceEpoch ?? 0);
      await file.update({ amnesiaSinceEpoch });
    },
    onUnsound: async (unsound) => await file.update({ unsound }),
  });
  await dropSourceChannel(context);
  await noteSyncing(context, wasOnDisk);
  memory.startFailure = null;
  memory.notStartedSinceMs = null;
  settle(context, 'MysqldStarts');
}

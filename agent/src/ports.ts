/**
 * What the agent's decisions need from the world, in the domain's words. Adapters implement these; the core and the
 * member's steps know nothing else. Every wait takes an AbortSignal or has a deadline of its own.
 */

import type { CallOptions } from '@radondb/agent-client';
import type { GtidSet } from '@radondb/api';
import type { AgentClient } from '@radondb/api/agent-protocol';
import type { SettingLiteral } from '@radondb/api/my-cnf';

/** Address of a MySQL server. */
export interface MysqlAddress {
  readonly host: string;
  readonly port: number;
}

/** What the files of a stopped mysqld hold, read without starting it (docs/design/invariants.md, I9). */
export interface DiskContent {
  /** GTIDs of complete transactions in the binlog: Previous_gtids of its last file and every Gtid event in it. */
  readonly binlog: GtidSet;
  /** GTIDs of complete transactions in the relay logs. */
  readonly relayLog: GtidSet;
  /** Previous_gtids of the binlog's first file: what can no longer be sent to a replica by auto-position. */
  readonly purged: GtidSet;
  /** From auto.cnf; null when the server has not been started yet. */
  readonly serverUuid: string | null;
}

/** `binlog_group_commit_sync_delay` and `binlog_group_commit_sync_no_delay_count`. */
export interface GroupCommit {
  readonly delayUs: number;
  readonly noDelayCount: number;
}

/** One reading of a running server. */
export interface MysqlObservation {
  readonly groupCommit: GroupCommit;
  readonly version: string;
  readonly serverUuid: string;
  readonly executed: GtidSet;
  readonly retrieved: GtidSet;
  readonly purged: GtidSet;
  readonly readOnly: boolean;
  readonly superReadOnly: boolean;
  readonly offline: boolean;
  /** Client connections, the agent's own not counted. */
  readonly connections: number;
  readonly source: MysqlAddress | null;
  readonly receiver: 'ON' | 'OFF' | 'CONNECTING';
  readonly receiverError: string | null;
  readonly applierRunning: boolean;
  readonly applierError: string | null;
  /** Milliseconds that the applier is behind the commit time on the source; null when unknown. */
  readonly lagMs: number | null;
  readonly semiSync: {
    readonly sourceEnabled: boolean;
    /** Rpl_semi_sync_source_status: OFF while enabled means commits are not waited for. */
    readonly sourceActive: boolean;
    readonly sourceClients: number;
    readonly waitForReplicaCount: number;
    readonly timeoutMs: number;
    readonly waitNoReplica: boolean;
    readonly waitPoint: string;
    readonly waitSessions: number;
    /** Rpl_semi_sync_source_no_tx: commits nobody acknowledged. */
    readonly unacknowledgedCommits: number;
    /** Since it started. */
    readonly acknowledgedCommits: number;
    readonly replicaEnabled: boolean;
    readonly replicaActive: boolean;
  };
  /** Transactions are durable before they are acknowledged, through `sync_relay_log=1` or the gate. */
  readonly syncsRelayLog: boolean;
  /** sync_binlog, innodb_flush_log_at_trx_commit, relay_log_recovery, … read back; names of those that are not as I1/I5 demand. */
  readonly unsafeSettings: readonly string[];
}

/** What a member's receiver logs in with at the primary. */
export interface ReplicaAccount {
  readonly user: string;
  readonly password: string;
  /** Of cluster and `Cluster.memberSince`, empty for 0: with another one comes another password, and whoever logged in with the old one is cut off (X14). */
  readonly joined: string;
}

/** How a replica reaches its source. */
export interface ReplicationSource extends MysqlAddress {
  /** Set when `host` is an IPv6 address, which CLONE does not accept. */
  readonly dnsName?: string;
  readonly user: string;
  readonly password: string;
  /** PEM file of the CA that the source's certificate is checked against; null on a network without TLS; empty for TLS without that check. */
  readonly caFile: string | null;
}

/**
 * The mysqld that this agent owns: its process and its files. There is one at a time. `start` always starts it closed
 * (skip_replica_start, super_read_only, offline_mode: I9). SQL goes through the admin interface, never through clients' connections.
 */
export interface MysqldServer {
  /** 'up' means: accepts the agent's SQL. */
  readonly state: 'down' | 'starting' | 'up';
  readonly pid: number | null;
  /** Counts starts in the life of this agent: an exit and a start in between show as a different number. */
  readonly generation: number;
  /** Called once for every exit, as soon as the kernel reports it (SIGCHLD). */
  onExit(
    listener: (exit: {
      readonly code: number | null;
      readonly signal: string | null;
      readonly generation: number;
    }) => void,
  ): void;
  /** True when the data folder holds a complete server (an interrupted initialise or clone does not count and is removed by the next one). */
  hasData(): Promise<boolean>;
  /** Creates an empty server with the internal accounts and schema, in no binlog, gtid_executed empty. Atomic: a crash leaves nothing that counts as data. */
  initialise(signal: AbortSignal): Promise<void>;
  /**
   * Starts it closed and resolves when the agent's account can speak to it. Writes the durable start marker first. What `found` is told is awaited
   * before anybody hears that it is up. @throws MysqldStartError with the last lines of its log.
   */
  start(signal: AbortSignal, found?: RecoveryFindings): Promise<void>;
  /** SIGKILL, and resolves when it is reaped. Harmless when down. */
  kill(): Promise<void>;
  /** SIGSTOP: from now on it does nothing. */
  hold(): void;
  /** SIGCONT. */
  letGoOn(): void;
  /** The process is there and the kernel does not run it (SIGSTOP, a debugger). */
  isStopped(): Promise<boolean>;
  /** It was killed and `onExit` comes soon: the kernel tells that late. Cheap; may be asked a hundred times a second. */
  isEnding(): boolean;
  /** Somebody else than this agent has asked it to end: it takes no more connections. */
  isClosing(): Promise<boolean>;
  /** SIGTERM and wait; after deadlineMs SIGKILL. Only for a replica or a cleanly handed over primary (fact 1: a graceful stop of a primary can release commits). Returns how it ended. */
  stop(deadlineMs: number): Promise<'clean' | 'killed'>;
  /** Begins a new log of mysqld's when it is long, and keeps the one before: on the data's volume it would grow for ever. */
  keepLogSmall(mostBytes?: number): Promise<void>;
  /**
   * What mysqld's last words were, when it ended by itself and called its data damaged; null otherwise. Only of an end that this agent saw.
   */
  damage(): Promise<string | null>;
  /** Content of the files; only while down. @throws if it is not down, or a file is corrupt (names the file and the offset). */
  scan(): Promise<DiskContent>;
  /**
   * Replaces the data by a clone of the donor (into a second folder, then a swap that a crash cannot tear). mysqld is down before and after;
   * the old folder is kept as `previous data` until dropPrevious(). The clone gets a new server_uuid. Progress in bytes.
   * Resolves to why its rows may not be what its GTIDs say; null: nothing says so. Rejects with `hasNoRoom` when the disk has too little room for both.
   */
  clone(
    donor: ReplicationSource,
    options: {
      readonly signal: AbortSignal;
      /** Awaited when the clone is complete, before the old folder is replaced: what must be durable first (I8). A rejection leaves the old folder. */
      readonly beforeSwap: (unsound: string | null) => Promise<void>;
      /** The donor is of another cluster, so the clone gets this one's internal passwords. */
      readonly isForeign?: boolean;
      readonly onProgress?: (progress: CloneProgress) => void;
    },
  ): Promise<string | null>;
  /** Like `clone`, but the new data is what `loader` writes to a new server. It resumes. */
  load(loader: Loader, signal: AbortSignal): Promise<void>;
  /** Removes folders that clone() kept. */
  dropPrevious(): Promise<void>;
  /** Removes the data in use and what clone() kept; only while down. */
  removeData(): Promise<void>;
  /** Copies the binlog files that hold GTIDs of `content`, with a manifest, to a folder of evidence; returns that folder. Only while down. Leaves nothing when the signal aborts. */
  saveEvidence(evidence: {
    readonly content: GtidSet;
    readonly reason: string;
    readonly epoch: number;
    readonly signal: AbortSignal;
  }): Promise<string>;
  /** The same for relay logs alone. The server may be up, with its receiver stopped. */
  saveRelayLog(evidence: Parameters<MysqldServer['saveEvidence']>[0]): Promise<string>;
  /** The same for binlogs alone. The server may be up, if nothing is written to it. */
  saveBinlogs(evidence: Parameters<MysqldServer['saveEvidence']>[0]): Promise<string>;
  /** Whether the binlog proves that none of these transactions changed data. The server may be up. */
  areNoOps(gtids: GtidSet, options?: { readonly acceptsEmpty: boolean }): Promise<boolean>;
  /** The next start has a server_uuid that it never had (I11). Only while down. */
  renewServerUuid(): Promise<void>;
  /**
   * Cuts what never happened (`beyond` of a content) off the end of the binlog, if that is sure to undo it, with evidence saved first and a
   * new server_uuid; otherwise refuses and changes nothing. Only while down, before any start. The next start verifies it, and rejects
   * with code REWIND_FAILED when something else was undone: then only a clone helps. A crash at any point is completed by the next call.
   */
  rewind(request: {
    readonly beyond: (content: GtidSet) => GtidSet;
    readonly epoch: number;
    readonly reason: string;
  }): Promise<RewindOutcome>;
  readonly sql: MysqldSql;
}

/** Writes to a server on the member's own ports. Each step continues what an earlier call began. */
export interface Loader {
  /** What is copied. A complete copy with another scope is discarded. */
  readonly scope: string;
  /** It is not called again once it has returned the GTID set that the data stands for. */
  copy(): Promise<GtidSet>;
  finish(sql: MysqldSql): Promise<void>;
}

/** What a start has cost the data. */
export interface RecoveryFindings {
  /** It does not have what its files held. */
  onLoss(gone: GtidSet): Promise<void>;
  /** Its rows may not be what its GTIDs say. */
  onUnsound(why: string): Promise<void>;
}

export type RewindOutcome =
  /** Nothing here is void. */
  | { readonly kind: 'nothing' }
  /** `rule` is stable, `why` for people. Only a clone helps. */
  | { readonly kind: 'refuse'; readonly rule: string; readonly why: string }
  | { readonly kind: 'cut'; readonly void_: GtidSet; readonly evidence: string };

/** Sessions that a proxy looks after and that have not left. */
export interface ProxiedSessions {
  readonly all: number;
  /** Those between two statements of a transaction. */
  readonly inTransaction: number;
  /** Grows with each statement of any of them. */
  readonly events: number;
}

export interface RelayPosition {
  /** The name of a relay log file, without a directory. */
  readonly file: string;
  readonly offset: number;
}

export interface ServerContent {
  readonly superReadOnly: boolean;
  readonly executed: GtidSet;
  readonly retrieved: GtidSet;
  readonly purged: GtidSet;
  readonly serverUuid: string;
}

/** What the agent says to a running server. All reject with MysqlUnreachableError when it does not answer within the deadline. */
export interface MysqldSql {
  observe(deadlineMs?: number): Promise<MysqlObservation>;
  /** The two of an observation that a change of primary waits for. */
  waits(): Promise<Pick<MysqlObservation['semiSync'], 'sourceActive' | 'unacknowledgedCommits'>>;
  /** SELECT 1. */
  answer(deadlineMs: number): Promise<void>;
  /** A small write outside the binlog (sql_log_bin=0): a server whose disk stands still fails this. Read-only state does not. */
  ping(deadlineMs: number): Promise<void>;
  /** Stops the receiver (IO thread) and proves it by performance_schema. False: no proof within the deadline. */
  stopReceiver(deadlineMs: number): Promise<boolean>;
  /** executed ∪ retrieved etc. in one reading; the caller has stopped the receiver. */
  content(): Promise<ServerContent>;
  /** Tells how many clients were disconnected because they blocked the applier. */
  onBlockersKilled(listener: (sessions: number) => void): void;
  /** Disconnects the clients whose locks block the applier of any channel. */
  unblockAppliers(): Promise<void>;
  /** Everything before this place is applied. Null without replication. */
  applierPosition(): Promise<RelayPosition | null>;
  /**
   * Points the receiver at a source with SOURCE_AUTO_POSITION=1 and starts it, acknowledging or not. Stops only the receiver and keeps the applier
   * running, so that the relay log stays (fact 3, I5). Unchanged sources are left alone except for a stopped receiver. The receiver is restarted when `acknowledge` changes.
   * Where the applier has stopped at an error, what it has not applied is dropped with the old source, and sent again by the new one: `onDrop` is awaited
   * before that, or right after it when nobody could know. A former primary then stops waiting for acknowledgements itself, before it applies anything. @throws UnsafeServerError when somebody may still write to it or waits: only a SIGKILL is safe then (fact 1)
   */
  follow(
    source: ReplicationSource,
    options: {
      readonly acknowledge: boolean;
      readonly delaySeconds?: number;
      readonly signal?: AbortSignal;
      /** Without it nothing is dropped: it rejects. */
      readonly onDrop?: (dropped: GtidSet, when: 'next' | 'done') => Promise<void>;
    },
  ): Promise<void>;
  /**
   * Names the next source and connects to nobody: `follow` has less to do then. Only where the receiver is stopped and the applier runs, which keeps the relay log (I5); else nothing.
   * `onDrop` is told if some of it went all the same.
   */
  aim(
    source: ReplicationSource,
    onDrop: (dropped: GtidSet, when: 'next' | 'done') => Promise<void>,
  ): Promise<void>;
  /** Starts the applier alone. */
  startApplier(): Promise<void>;
  /** Stops the applier alone; its relay log stays. */
  stopApplier(): Promise<void>;
  /** RESET REPLICA ALL on a server whose threads are stopped and that has applied everything it received; false, and nothing done, on any other (I5). */
  forgetSource(): Promise<boolean>;
  /** Applies what of the relay log lies before the first of `void_`, then stops the applier. Resolves false when the deadline passes. */
  applyUpTo(void_: GtidSet, deadlineMs: number): Promise<boolean>;
  /** Resolves true when executed ⊇ set; false at the deadline or when the applier stops with an error. */
  waitExecuted(
    set: GtidSet,
    options: { readonly deadlineMs: number; readonly signal: AbortSignal },
  ): Promise<boolean>;
  /** STOP REPLICA; RESET REPLICA ALL: drops the relay log. The caller has made sure nothing is lost (I5). */
  resetReplica(): Promise<void>;
  /** Sets I1's variables for W acknowledgements, acknowledging by itself off, reads them back. W = 0 (a single voter) switches semi-sync off. @throws UnsafeServerError if what is read back differs. */
  configureSource(w: number): Promise<void>;
  /**
   * Begins a new binlog file. A replica that has everything finds its place at the start of it; in the old one every event before that place
   * is read first (measured: 0.4 s for 100 MiB), and the first write waits for its acknowledgement meanwhile. Waits for commits in doubt (fact 1): for a server without any.
   */
  beginBinlog(): Promise<void>;
  /** Raises or lowers the number of acknowledgements waited for, read back. */
  setWaitCount(w: number): Promise<void>;
  /**
   * Of the members' replication accounts only these may connect, with these passwords: the others are locked, and their connections and those with an earlier
   * password proven gone. Not in the binlog: it is about this primary's own replicas. Changes only what differs.
   */
  admitReplicas(
    accounts: readonly ReplicaAccount[],
    options?: { readonly isReadOnly: boolean },
  ): Promise<void>;
  /** A small transaction of its own row, so that commits which replicas have received before they acknowledged are acknowledged by position. */
  nudge(epoch: number, deadlineMs: number): Promise<void>;
  /** super_read_only OFF, and read_only too unless it is to stay (offline_mode untouched). */
  allowWrites(staysReadOnly?: boolean): Promise<void>;
  /**
   * Makes the internal accounts usable, outside the binlog. Resolves to a statement that must be
   * committed before clients are let in, or null.
   */
  secureAccounts(): Promise<string | null>;
  /** read_only ON and the event scheduler OFF. Resolves to what can still write, or null. */
  enforceReadOnly(signal: AbortSignal, onEnded: (sessions: number) => void): Promise<string | null>;
  /** Writes one transaction of this epoch and waits for its acknowledgements. Returns its GTID. Rejects at the deadline (the transaction stays in doubt). */
  barrier(epoch: number, deadlineMs: number): Promise<GtidSet>;
  /** Writable, event scheduler ON, offline_mode OFF: lets clients in. With `staysReadOnly`, only the agent can write. */
  open(staysReadOnly?: boolean): Promise<void>;
  /** A replica's clients come in: offline_mode OFF while super_read_only is proven ON and the event scheduler OFF. */
  letReadersIn(): Promise<void>;
  /** offline_mode ON: cuts clients off and keeps them out; proven by reading back. */
  shut(deadlineMs: number, onClosing?: (sessions: number) => void): Promise<void>;
  /** super_read_only ON within the deadline, before the signal aborts; false when a statement holds it up (it is then left as it was). */
  denyWrites(deadlineMs: number, signal?: AbortSignal): Promise<boolean>;
  /** True when no commit is in doubt: no session waits for acknowledgements and executed = binlog's content. */
  isQuiet(): Promise<boolean>;
  /** Lets so many more connect where clients hold all connections. False: there are places. */
  makeWay(places: number): Promise<boolean>;
  /** Whether a commit has been under way for seconds without waiting for acknowledgements: it waits for its disk. */
  commitsStand(): Promise<boolean>;
  /** Ages in seconds of transactions and DDL that would hold up a switchover; empty when none. */
  longTransactions(
    olderThanSeconds: number,
  ): Promise<readonly { id: number; ageSeconds: number; what: string }[]>;
  /** @throws MysqlUnreachableError */
  proxiedSessions(deadlineMs: number): Promise<ProxiedSessions>;
  /** SET GLOBAL, outside the binlog; `value` null: the server's default. The names are ours, texts are quoted. @throws MysqlStatementError at the first that is refused */
  setGlobals(changes: readonly SettingChange[]): Promise<void>;
  /** Accounts that could pass the fence (facts, 6). */
  accountsThatBypassFence(): Promise<readonly string[]>;
  /** Creates or updates the application's account, only if something differs. */
  ensureApplicationAccount(account: {
    readonly user: string;
    readonly password: string;
    readonly database: string | null;
  }): Promise<void>;
  /** One read-only statement. When the signal aborts, its connection is closed. */
  rows(
    what: string,
    sql: string,
    options: { readonly signal: AbortSignal },
  ): Promise<readonly Readonly<Record<string, unknown>>[]>;
  /**
   * A conversation of its own whose writes go to the binlog and wait for acknowledgements. Its sql_mode is set, so that
   * quoted values mean what they say whatever the server's is. Aborted or at the deadline the connection is closed; what was asked may still happen.
   */
  write<T>(
    options: { readonly what: string; readonly deadlineMs: number; readonly signal: AbortSignal },
    work: (session: {
      rows(sql: string): Promise<readonly Readonly<Record<string, unknown>>[]>;
      execute(sql: string): Promise<unknown>;
    }) => Promise<T>,
  ): Promise<T>;
  close(): Promise<void>;
}

/** The raft node as the agent uses it (raft/src has the real one). */
export interface RaftNode {
  status(): RaftStatus;
  /** Resolves when the entry was applied here, with what the state machine returned for it. */
  propose(
    data: Uint8Array,
    options?: { readonly signal?: AbortSignal; readonly timeoutMs?: number },
  ): Promise<{ readonly index: number; readonly term: number; readonly result: unknown }>;
  /** Resolves when everything that the leader had committed when the call began is applied here; a quorum confirmed that leader meanwhile. */
  read(options: {
    readonly consistency: 'read-index';
    readonly timeoutMs?: number;
    readonly signal?: AbortSignal;
  }): Promise<unknown>;
  /** Resolves when the change is in force here; a learner that is behind is waited for. */
  changeMembership(
    changes: readonly {
      readonly op: 'add-voter' | 'add-learner' | 'remove';
      readonly id: number;
      readonly address?: string;
      readonly context?: string;
      /** What `peer-refused` told. */
      readonly disk?: { readonly incarnation: string; readonly replaces: readonly string[] };
    }[],
    options: { readonly timeoutMs: number; readonly signal?: AbortSignal },
  ): Promise<void>;
  transferLeadership(to: number, options: { readonly timeoutMs: number }): Promise<void>;
  watch(
    listener: (event: {
      readonly type: string;
      readonly id?: number;
      readonly incarnation?: string;
      readonly replaces?: readonly string[];
      readonly connected?: boolean;
    }) => void,
  ): () => void;
}

export interface RaftStatus {
  readonly role: string;
  readonly term: number;
  readonly leader: number | null;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  /** Raft's own members; `context` is the member's name. */
  readonly members: readonly {
    readonly id: number;
    readonly context?: string;
    readonly voter: boolean;
    /** Index of the change that added it; absent: there from the beginning. */
    readonly since?: number;
  }[];
  readonly peers: readonly {
    readonly id: number;
    readonly connected: boolean;
    readonly lastActiveAgoMs: number | null;
    readonly gone?: boolean;
  }[];
  readonly fsync: { readonly p50Ms: number; readonly p99Ms: number; readonly count: number };
}

/** The other members' endpoints, called by member name. */
export type Peers = AgentClient<'member', string, [options?: CallOptions]>;

/** One `SET GLOBAL name = value`; null: the server's own default. */
export interface SettingChange {
  readonly name: string;
  readonly value: SettingLiteral | null;
}

export interface CloneProgress {
  readonly bytesDone: number;
  readonly bytesTotal: number;
  /** The copy has not started, because the donor is serving another clone. */
  readonly isDonorBusy?: true;
}

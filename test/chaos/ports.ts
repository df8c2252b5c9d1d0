/** What the runner needs from a cluster and its database, in its own words; see LocalCluster, MysqlDatabase and FakeCluster. */
import type { FailoverRecord } from '@radondb/api';
import type { CounterValue, Outcome, Swap, Transfer } from '../checker/operation.ts';
import type { FinalState } from '../checker/verdict.ts';
import type { LogRecord } from './agent-log.ts';

/** One member as the cluster's status shows it. */
export interface MemberView {
  readonly name: string;
  /** `following` and `primary` are well; see MemberState of the agent protocol. */
  readonly state: string;
  readonly agentPid: number | null;
  readonly mysqldPid: number | null;
  /** On 127.0.0.1. */
  readonly mysqlPort: number | null;
  /** Where mysqld itself listens, `host:port`, as it says of itself. */
  readonly mysqlAddress: string | null;
  /** GTIDs that only this member has; null when there are none. */
  readonly errant: string | null;
}

export interface ClusterView {
  readonly primary: string | null;
  readonly epoch: number;
  readonly members: readonly MemberView[];
}

/** A process to send a signal to. */
export interface Target {
  readonly member: string;
  readonly kind: 'agent' | 'mysqld';
  readonly pid: number;
}

export type FaultSignal = 'SIGKILL' | 'SIGTERM' | 'SIGSTOP' | 'SIGCONT';

/** What a process is told by its machine; the real disk and clock stay as they are. */
export interface MachineTrouble {
  /** Of fsync and fdatasync; `full`: of whatever makes a file longer. */
  readonly disk: 'works' | 'stalls' | 'slow' | 'fails' | 'full' | 'readsSlowly';
  /** How much longer a slow one takes each time, or the time between two reads; whole. */
  readonly slowMs?: number;
  /** How far the wall clock is ahead. */
  readonly clockMs: number;
  /**
   * It kills itself after so many steps, each of which ends just before or just after something is made durable: what it does next, or tells others,
   * does not happen. Absent: it does not.
   */
  readonly crashAfter?: number;
}

/** A person's command and how it ended. */
export interface CommandResult {
  readonly done: boolean;
  readonly text: string;
}

/** How a member that was primary came to follow: its tail was cut off, its data were replaced, or nothing was void. */
export type WayBack = 'rewind' | 'clone' | 'nothing to cut';

/** What one member sends to another. Addresses are the members' own. */
export interface Way {
  readonly from: string;
  readonly to: string;
  /** Only what is sent from this port, such as a server's answers. */
  readonly fromPort?: number;
}

/**
 * Links that work badly: packets are lost by chance, or all of them share a narrow line whose queue delays them by up to a second, or each of them arrives so
 * much later.
 */
export type Impairment =
  | { readonly kind: 'loss'; readonly percent: number }
  | { readonly kind: 'delay'; readonly ms: number }
  | { readonly kind: 'narrow'; readonly mbit: number };

export interface SlowSyncs {
  /** A part of the path of the files. */
  readonly files: string;
  readonly delayMs: number;
  /** The thread only sleeps, as if it had deadlocked. */
  readonly isIdle?: boolean;
}

export interface Slowness {
  /** Applies during `work`. Returns whether a sync of each member was delayed. */
  delaySyncs(
    members: readonly string[],
    syncs: SlowSyncs,
    work: () => Promise<void>,
  ): Promise<boolean>;
  logOf(member: string, sinceUnixMs: number): Promise<readonly LogRecord[]>;
}

export interface ChaosCluster {
  /** Only real servers with the interposer have it. */
  readonly slowness?: Slowness | undefined;
  /** Resolves when the cluster is Ready. */
  start(signal: AbortSignal): Promise<void>;
  view(): Promise<ClusterView>;
  /**
   * Sends one signal to all targets, one directly after the other. Targets that are gone are passed over.
   *
   * @throws NotOursError before anything is sent, when one of the pids is not what it is said to be
   */
  send(targets: readonly Target[], signal: FaultSignal): void;
  /** The data folder of a member's mysqld, which has just been killed, is gone at once. */
  loseData(member: string): void;
  switchover(): Promise<CommandResult>;
  /** Changes of primary with their steps, oldest first, as the cluster remembers them. */
  failovers(): Promise<readonly FailoverRecord[]>;
  raftLeader?(): Promise<string | undefined>;
  /** The member's own mysqld, past all proxies. */
  endpointOf(member: MemberView): Promise<Endpoint>;
  /** What the member did with its data since then (`Date.now()`). */
  returnOf(member: string, sinceUnixMs: number): Promise<WayBack>;
  /** Drops what goes these ways, on top of what is dropped already. */
  cut(ways: readonly Way[]): Promise<void>;
  impair(ways: readonly Way[], how: Impairment): Promise<void>;
  /** Processes that are started later have a sound machine. */
  trouble(targets: readonly Target[], what: MachineTrouble): Promise<void>;
  /** When it killed itself as it was told to, in unix milliseconds; null: it did not. */
  crashedAtMs(target: Target): Promise<number | null>;
  /** Every way is whole again. */
  mend(): Promise<void>;
  /** Ends everything and deletes the data. Returns what had to be killed afterwards, in words. */
  stop(): Promise<readonly string[]>;
  /** Files that tell a person what happened; they survive `stop`. */
  saveLogs(): Promise<readonly string[]>;
}

/** How one statement or transaction ended. `broken`: the session cannot be used any more. */
export type Answer<T> =
  | { readonly outcome: 'ok'; readonly value: T; readonly gtid?: string | undefined }
  | {
      readonly outcome: Exclude<Outcome, 'ok'>;
      readonly error: string;
      readonly broken: boolean;
    };

/** The server at the other end. */
export interface ServerIdentity {
  readonly uuid: string;
  /** `host:port`, as it says of itself. */
  readonly address: string;
}

/** One connection to the primary endpoint. Nothing here throws. */
export interface Session {
  readonly server: ServerIdentity;
  insert(row: { readonly key: number; readonly process: number }): Promise<Answer<null>>;
  /** The first phase of an XA transaction that inserts. */
  prepareInsert(row: { readonly key: number; readonly process: number }): Promise<Answer<null>>;
  /** The second, in any session. False: the server knows of no such transaction. */
  endPrepared(key: number, how: 'COMMIT' | 'ROLLBACK'): Promise<Answer<boolean>>;
  hasEntry(key: number): Promise<Answer<boolean>>;
  increment(counter: number): Promise<Answer<null>>;
  /** All counters when none is named. */
  readCounters(counter?: number): Promise<Answer<readonly CounterValue[]>>;
  append(list: number, key: number): Promise<Answer<null>>;
  readList(list: number): Promise<Answer<readonly number[]>>;
  readRegister(register: number): Promise<Answer<number>>;
  /** Whether it still had the old value. */
  compareAndSet(swap: Swap): Promise<Answer<boolean>>;
  transfer(transfer: Transfer): Promise<Answer<null>>;
  readBalances(): Promise<Answer<readonly number[]>>;
  close(): void;
}

export interface SessionDeadlines {
  readonly connectMs: number;
  /** For each statement; past it the connection is given up. */
  readonly statementMs: number;
}

export interface WorkloadShape {
  readonly counters: number;
  readonly accounts: number;
  readonly registers: number;
  readonly initialBalance: number;
}

/** Where sessions begin. */
export interface Endpoint {
  /** @throws Error when there is no connection; nothing was executed then. */
  connect(deadlines: SessionDeadlines): Promise<Session>;
}

export interface ChaosDatabase extends Endpoint {
  /** Creates the tables. Returns the server's version. */
  prepare(shape: WorkloadShape): Promise<string>;
  /** Whether the member follows, lets readers in and acknowledges: whether it counts again. */
  isReplicaAgain(member: MemberView): Promise<boolean>;
  /** Commits that nobody acknowledged, as this member's server counts them; null when it cannot be asked. */
  unsafeCommits(member: MemberView): Promise<number | null>;
  /** Reads everything from the primary and, once they have caught up, from all others. */
  finalState(view: ClusterView): Promise<FinalState>;
}

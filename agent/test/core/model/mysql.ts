/**
 * Models the parts of mysqld that the protocol depends on (docs/design/mysql-facts.md): a binlog
 * whose transactions stay prepared until W replicas acknowledge them, engine commits, a relay log
 * with an unsynced tail, a receiver and an applier.
 */
import { collectGtids, type GtidSet, isNewerSeries } from '@radondb/api';
import type { SiteWriter } from '@radondb/api/agent-protocol';

export interface Tx {
  readonly id: number;
  readonly uuid: string;
  readonly number: number;
  /** The epoch in which it was written; for the checks only. */
  readonly epoch: number;
  /** True for a client's write, and false for a barrier or a marker transaction. */
  readonly client: boolean;
  /** A FLUSH on a replica, or the empty transaction with its GTID. */
  readonly isNoOp?: boolean;
  /** Every applier stops at it: only a clone gets a replica past it. */
  readonly stopsAppliers?: boolean;
  /** The applier of an older series stops at it. */
  readonly series?: string;
}

export interface Receiver {
  readonly source: string;
  acknowledge: boolean;
  /** The generation of the source's mysqld that it is connected to; null while disconnected. */
  generation: number | null;
  /** Position in the source's binlog. */
  cursor: number;
  /** For a standby's lead: the other site's primary term that its tunnel names. */
  readonly writer?: SiteWriter;
}

export class Mysql {
  uuid: string;
  hasData = true;
  /** The series of the binary, and of the last binary that ran on the data. Only for upgrades. */
  series?: string;
  dataSeries?: string;
  /** Synced at every transaction. What is not in `committed` is only prepared. */
  binlog: Tx[] = [];
  committed = new Set<Tx>();
  relay: Tx[] = [];
  /** The length of the prefix of `relay` that survives any power loss. */
  synced = 0;

  /** The length of the purged prefix of `binlog`, which can no longer be sent to replicas. */
  purgedBefore = 0;
  /** The source has purged what the receiver needs: it has stopped. */
  receiverError = false;
  /** The applier has stopped with an error, which a restart may clear. */
  applierError = false;
  /** Where the last binlog file begins: each start makes a new one. */
  lastFileFrom = 0;
  /** Persistent: the attempts since the last successful start. */
  unfinishedStarts = 0;
  /** Rows that an interrupted recovery committed without GTIDs (docs/design/rewind.md, trap 1). */
  readonly rowsWithoutGtid = new Set<Tx>();
  /** Persistent: the expected GTID set after a truncation, until a start has verified it. */
  expected: GtidSet | null = null;

  up = false;
  /** Unresponsive as after SIGSTOP, with its sockets still open. */
  hangs = false;
  /** Stopped with SIGSTOP by its own agent (I7). */
  paused = false;
  generation = 0;
  readOnly = true;
  offline = true;
  /** Acknowledgements that a commit waits for; null: semi-sync's source side is off. */
  wait: number | null = null;
  receiver: Receiver | null = null;
  /** Members whose replication account is locked here. On disk. */
  lockedOut: ReadonlySet<string> = new Set();
  applying = false;
  /** The member that its receiver was last pointed at. On disk. */
  source: string | null = null;
  /** How far into `binlog` each replica has acknowledged (a position covers all before it). */
  acknowledged = new Map<string, number>();

  constructor(uuid: string) {
    this.uuid = uuid;
  }

  get frozen(): boolean {
    return this.hangs || this.paused;
  }

  /**
   * Starts with clients blocked (I9). Recovery commits the binlog, acknowledged or not (fact 4).
   */
  start(): void {
    this.up = true;
    this.hangs = false;
    this.generation += 1;
    this.dataSeries = this.series;
    for (const tx of this.binlog) {
      this.committed.add(tx);
      this.rowsWithoutGtid.delete(tx);
    }
    this.lastFileFrom = this.binlog.length;
    this.unfinishedStarts = 0;
    this.readOnly = true;
    this.offline = true;
    this.#forget();
  }

  /** Recovery commits the prepared transactions, but dies before it records their GTIDs. */
  dieInRecovery(): void {
    this.unfinishedStarts += 1;
    for (const tx of this.binlog) if (!this.committed.has(tx)) this.rowsWithoutGtid.add(tx);
  }

  /** Replaces the data directory with a clone or an empty one. */
  replaceData(binlog: readonly Tx[]): void {
    this.resetReplica();
    this.dataSeries = this.series;
    this.binlog = [...binlog];
    this.committed = new Set(binlog);
    this.lastFileFrom = binlog.length;
    this.purgedBefore = binlog.length;
    this.unfinishedStarts = 0;
    this.rowsWithoutGtid.clear();
    this.expected = null;
  }

  kill(): void {
    this.up = false;
    this.hangs = false;
    this.paused = false;
    this.#forget();
  }

  #forget(): void {
    this.wait = null;
    this.receiver = null;
    this.receiverError = false;
    this.applying = false;
    this.applierError = false;
    this.acknowledged = new Map();
  }

  /** The relay log keeps its first `kept` transactions, and at least the synced ones. */
  losePower(kept: number): void {
    this.kill();
    this.relay = this.relay.slice(0, Math.max(this.synced, kept));
    this.synced = this.relay.length;
  }

  holds(tx: Tx): boolean {
    return this.committed.has(tx) || this.relay.includes(tx) || this.binlog.includes(tx);
  }

  /** `gtid_executed`, which excludes prepared transactions (X1). */
  get executed(): GtidSet {
    return collectGtids(this.committed);
  }

  get retrieved(): GtidSet {
    return collectGtids(this.relay);
  }

  get scannedBinlog(): GtidSet {
    return collectGtids(this.binlog);
  }

  get purged(): GtidSet {
    return collectGtids(this.binlog.slice(0, this.purgedBefore));
  }

  get unapplied(): readonly Tx[] {
    return this.relay.filter((tx) => !this.committed.has(tx));
  }

  get isStopped(): boolean {
    return this.#stopsAt(this.relay.find((tx) => !this.committed.has(tx)));
  }

  get cannotReadData(): boolean {
    return isNewerSeries(this.dataSeries, this.series);
  }

  #stopsAt(tx: Tx | undefined): boolean {
    return tx?.stopsAppliers === true || isNewerSeries(tx?.series, this.series);
  }

  /** The applier takes one transaction; false when there is none. */
  applyOne(): boolean {
    const tx = this.relay.find((t) => !this.committed.has(t));
    if (tx === undefined || this.applierError || this.#stopsAt(tx)) return false;
    this.binlog.push(tx);
    this.committed.add(tx);
    return true;
  }

  resetReplica(): void {
    this.receiver = null;
    this.applying = false;
    this.relay = [];
    this.synced = 0;
  }

  nextNumber(): number {
    let highest = 0;
    for (const tx of [...this.binlog, ...this.committed])
      if (tx.uuid === this.uuid) highest = Math.max(highest, tx.number);
    return highest + 1;
  }

  /** Commits and returns the transactions that have enough acknowledgements, in binlog order. */
  commitAcknowledged(): readonly Tx[] {
    const done: Tx[] = [];
    for (const [index, tx] of this.binlog.entries()) {
      if (this.committed.has(tx)) continue;
      let count = 0;
      for (const position of this.acknowledged.values()) if (position >= index) count += 1;
      if (count < (this.wait ?? 0)) break;
      this.committed.add(tx);
      done.push(tx);
    }
    return done;
  }

  get waiting(): boolean {
    return this.binlog.some((tx) => !this.committed.has(tx));
  }
}

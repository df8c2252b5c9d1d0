/**
 * A model of one mysqld and its files, as far as the protocol rests on it (docs/design/mysql-facts.md): a binlog whose tail is only prepared until W
 * acknowledgements are there, engine commits, a relay log of which the end is not synced, a receiver, an applier.
 */
import { collectGtids, type GtidSet, isNewerSeries } from '@radondb/api';
import type { SiteWriter } from '@radondb/api/agent-protocol';

export interface Tx {
  readonly id: number;
  readonly uuid: string;
  readonly number: number;
  /** The epoch in which it was written; for the checks only. */
  readonly epoch: number;
  /** A client waits for it; the others are barriers and marks. */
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
  /** Start of the source's mysqld that the connection belongs to; null while it is not connected. */
  generation: number | null;
  /** Position in the source's binlog. */
  cursor: number;
  /** Of a standby's lead: the primaryship of the other site that its tunnel names. */
  readonly writer?: SiteWriter;
}

export class Mysql {
  uuid: string;
  hasData = true;
  /** Of the program, and of the last one that ran on the data. Only in a world that upgrades. */
  series?: string;
  dataSeries?: string;
  /** Synced at every transaction. What is not in `committed` is only prepared. */
  binlog: Tx[] = [];
  committed = new Set<Tx>();
  relay: Tx[] = [];
  /** How much of `relay` a power loss leaves in any case. */
  synced = 0;

  /** So much of `binlog` is in no file any more, only in the GTIDs: nobody can be sent it. */
  purgedBefore = 0;
  /** The source has purged what the receiver needs: it has stopped. */
  receiverError = false;
  /** The applier has stopped at an error; what starts it again may get past it. */
  applierError = false;
  /** Where the last binlog file begins: each start makes a new one. */
  lastFileFrom = 0;
  /** As on disk: starts since the last that came up, and the boot of the last. */
  unfinishedStarts = 0;
  startedInBoot = 0;
  /** Rows of transactions that recovery committed without their GTIDs, before it died (docs/design/rewind.md, trap 1). */
  readonly rowsWithoutGtid = new Set<Tx>();
  /** As on disk: the binlog was cut, and no start has been verified since. */
  expected: GtidSet | null = null;

  up = false;
  /** SIGSTOP: keeps its sockets and says nothing. */
  hangs = false;
  /** The same, by its own agent (I7). */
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

  /** Closed (I9). Recovery commits the whole binlog, acknowledged or not (fact 4). */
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

  /** Recovery has committed the prepared tail in the engine; its GTIDs would have come at the end. */
  dieInRecovery(): void {
    this.unfinishedStarts += 1;
    for (const tx of this.binlog) if (!this.committed.has(tx)) this.rowsWithoutGtid.add(tx);
  }

  /** The files are new: a clone, or nothing. */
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

  /** Of the unsynced end of the relay log only `kept` survive. */
  losePower(kept: number): void {
    this.kill();
    this.relay = this.relay.slice(0, Math.max(this.synced, kept));
    this.synced = this.relay.length;
  }

  holds(tx: Tx): boolean {
    return this.committed.has(tx) || this.relay.includes(tx) || this.binlog.includes(tx);
  }

  /** What the server itself says: nothing of its prepared tail (X1). */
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

  /** What became committed because enough replicas have acknowledged. In order, as the commit queue is. */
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

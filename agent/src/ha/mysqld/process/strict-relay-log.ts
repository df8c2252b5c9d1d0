/**
 * The relay log of a member with `durability: strict`, across the starts of its mysqld. my.cnf keeps
 * `sync_relay_log=1`, which is relaxed only after the gate has started.
 */
import { join } from 'node:path';
import { containsGtids, EMPTY_GTIDS, parseGtidSet, unionGtids } from '@radondb/api/gtid';
import { BinlogCorruptError } from '@radondb/mysql/binlog';
import { type Logger, messageOf } from '@radondb/runtime';
import { removeDurably } from '@radondb/runtime/files';
import type { RecoveryFindings, RelayLogState } from '../../ports.ts';
import { RelayGate } from '../../relay-gate/gate.ts';
import { CHECKPOINT_FILE, type GateRoute, type GateSettings } from '../../relay-gate/protocol.ts';
import { markComplete, readCheckpoint, repairRelayLog } from '../../relay-gate/recover.ts';
import type { MysqldSqlAdapter } from '../sql/mysqld-sql.ts';

const RETRY_MS = 15_000;

export class StrictRelayLog implements RelayLogState {
  gateError: string | null = null;
  readonly #settings: GateSettings;
  readonly #log: Logger;
  readonly #killServer: () => void;
  #gate: RelayGate | null = null;
  /** The same gate, also while it is starting. */
  #thread: RelayGate | null = null;
  #relaxedFor: RelayGate | null = null;
  #retryAtMs = 0;
  #closed: Promise<void> = Promise.resolve();
  #hasUnreportedFailure = false;

  constructor(settings: GateSettings, log: Logger, killServer: () => void) {
    this.#settings = settings;
    this.#log = log;
    this.#killServer = killServer;
  }

  /** The gate of the running mysqld, or null if it has none. */
  get gate(): RelayGate | null {
    return this.#gate;
  }

  /** Call it before the files of a stopped server are read. @throws BinlogCorruptError */
  async repair(): Promise<void> {
    await this.#closed;
    const bytes = await repairRelayLog(this.#settings.dataFolder);
    await this.markComplete();
    if (bytes > 0) this.#log.info({ bytes }, 'removed the unsynced tail of the relay log');
  }

  async beforeStart(found: RecoveryFindings): Promise<void> {
    try {
      await this.repair();
    } catch (error) {
      if (!(error instanceof BinlogCorruptError)) throw error;
      this.#log.error({ error: error.message }, 'the relay log has lost data that was synced');
      this.#hasUnreportedFailure = true;
    }
    if (this.#hasUnreportedFailure) await found.onLoss(EMPTY_GTIDS);
    this.#hasUnreportedFailure = false;
    await this.markComplete();
  }

  /** Call it when mysqld is down and its files are synced. */
  async markComplete(): Promise<void> {
    await this.#closed;
    await markComplete(this.#settings.dataFolder);
  }

  /** @param relayed the newest transactions in the relay log before the start, or null if unknown */
  async afterStart(sql: MysqldSqlAdapter, relayed: string | null): Promise<void> {
    const checkpoint = await readCheckpoint(this.#settings.dataFolder);
    if (checkpoint !== null) {
      if (relayed !== null) await resetIfApplied(sql, relayed);
      await removeDurably(join(this.#settings.dataFolder, CHECKPOINT_FILE));
    }
    const [row] = await sql.rows('read sync_relay_log', 'SELECT @@GLOBAL.sync_relay_log AS events');
    if (Number(row?.['events']) !== 1) return;
    await this.#startGate(checkpoint?.route);
    if (this.#gate !== null) await this.relax(sql, this.#gate);
  }

  /** Call it when the receiver is stopped or runs behind this gate. */
  async relax(sql: MysqldSqlAdapter, gate: RelayGate): Promise<void> {
    if (gate !== this.#gate || this.#relaxedFor === gate) return;
    await sql.execute('relax sync_relay_log', 'SET GLOBAL sync_relay_log=0');
    this.#relaxedFor = gate;
    this.gateError = null;
  }

  retryGate(): boolean {
    if (this.gateError === null) return false;
    if (this.#thread === null && performance.now() >= this.#retryAtMs) void this.#startGate();
    return this.#gate !== null;
  }

  afterExit(): void {
    this.#closeGate();
    this.gateError = null;
  }

  async #startGate(route?: GateRoute): Promise<void> {
    let gate: RelayGate | null = null;
    let hasStarted = false;
    try {
      gate = new RelayGate(this.#settings, (error) => {
        if (hasStarted) this.#fail(error);
      });
      this.#thread = gate;
      await gate.start(route);
      hasStarted = true;
      if (this.#thread === gate) this.#gate = gate;
    } catch (error) {
      // mysqld has exited.
      if (this.#thread !== gate) return;
      this.#closeGate();
      this.#retryAtMs = performance.now() + RETRY_MS;
      if (this.gateError === messageOf(error)) return;
      this.gateError = messageOf(error);
      this.#log.warn(
        { error: this.gateError },
        'cannot start the relay log gate; mysqld syncs each event, which is slower',
      );
    }
  }

  #closeGate(): void {
    this.#closed = this.#thread?.close() ?? this.#closed;
    this.#thread = null;
    this.#gate = null;
  }

  #fail(error: unknown): void {
    this.#log.error({ error: messageOf(error) }, 'cannot sync the relay log; restarting mysqld');
    this.#hasUnreportedFailure = true;
    if (this.#gate !== null) this.#killServer();
  }
}

/**
 * The applier may have been ahead of the last sync, and cannot start from a position that a power
 * loss has removed. It has then applied all that is left, so the channel can be dropped (I5).
 */
async function resetIfApplied(sql: MysqldSqlAdapter, relayed: string): Promise<void> {
  const { executed, retrieved } = await sql.content();
  if (containsGtids(executed, unionGtids(retrieved, parseGtidSet(relayed))))
    await sql.execute('reset the replica', 'RESET REPLICA ALL');
}

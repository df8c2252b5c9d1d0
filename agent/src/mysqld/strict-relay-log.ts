/**
 * The relay log of a member with `durability: strict`, across the starts of its mysqld. my.cnf keeps
 * `sync_relay_log=1`, which is relaxed only after the gate has started.
 */
import { join } from 'node:path';
import { containsGtids, EMPTY_GTIDS, parseGtidSet, unionGtids } from '@radondb/api/gtid';
import { BinlogCorruptError } from '@radondb/mysql/binlog';
import { type Logger, messageOf } from '@radondb/runtime';
import { removeDurably } from '@radondb/runtime/files';
import type { RecoveryFindings } from '../ports.ts';
import { RelayGate } from '../relay-gate/gate.ts';
import { CHECKPOINT_FILE, type GateSettings } from '../relay-gate/protocol.ts';
import { markComplete, readCheckpoint, repairRelayLog } from '../relay-gate/recover.ts';
import type { MysqldSqlAdapter } from './mysqld-sql.ts';

export class StrictRelayLog {
  readonly #settings: GateSettings;
  readonly #log: Logger;
  readonly #killServer: () => void;
  #gate: RelayGate | null = null;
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
    let hasStarted = false;
    this.#gate = new RelayGate(this.#settings, (error) => {
      if (hasStarted) this.#fail(error);
    });
    try {
      await this.#gate.start(checkpoint?.route);
    } catch (error) {
      this.afterExit();
      this.#log.warn(
        { error: messageOf(error) },
        'cannot start the relay log gate; mysqld syncs each event, which is slower',
      );
      return;
    }
    hasStarted = true;
    await sql.execute('relax sync_relay_log', 'SET GLOBAL sync_relay_log=0');
  }

  afterExit(): void {
    this.#closed = this.#gate?.close() ?? this.#closed;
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

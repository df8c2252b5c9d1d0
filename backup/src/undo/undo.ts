/** Reverts one committed transaction on a primary, in one new transaction. See docs/design/adr/0110-an-undo-applies-inverse-row-events.md. */
import type { UndoRequest, UndoResult, UndoTable } from '@radondb/api/agent-protocol';
import { containsGtids, type GtidSet, parseGtidSet } from '@radondb/api/gtid';
import { isReservedSchema } from '@radondb/api/v1';
import { type ServerLogin, SqlError } from '@radondb/mysql/client';
import { type Named, textLiteral } from '@radondb/mysql/sql';
import { countDifferences, sampleDifferences } from './compare.ts';
import { UndoRefusal } from './errors.ts';
import {
  describeKey,
  hidesCascade,
  mayHideCascade,
  readForeignKeys,
  requireParents,
} from './foreign-keys.ts';
import { History, type HistoryPlace } from './history.ts';
import { type ApplierSession, IN_UTC, openApplier } from './session.ts';
import { Spool } from './spool.ts';
import { createSideTables, describeTable, SIDES, type StagedTable, stage } from './staging.ts';
import { nameOf, RECORD, Transaction } from './transaction.ts';

export interface UndoPlace extends HistoryPlace {
  /** An account that the fence and read_only apply to. */
  readonly login: ServerLogin;
  readonly temporaryFolder: string;
  /** Whether the volume can spare this many bytes. */
  readonly hasRoom: (bytes: number) => Promise<boolean>;
}

/** For the working tables, InnoDB's undo log, the binlog cache and the binlog. */
const ROOM_FACTOR = 6;
const SAMPLES = { changes: 3, conflicts: 10 } as const;
/** Every member computes the generated columns again, and must do so in the same zone. */
const IN_SERVER_ZONE = 'time_zone = DEFAULT';
const DUPLICATE_KEY = 1062;

/** One undo at a time can run on a server. The caller drops the working tables. @throws SqlError */
export async function undoTransaction(
  { gtid, mode }: Pick<UndoRequest, 'gtid' | 'mode'>,
  place: UndoPlace,
): Promise<UndoResult> {
  await using session = await openApplier(place.login, place.signal);
  await using spool = await Spool.open(place.temporaryFolder, async (bytes) => {
    if (!(await place.hasRoom(ROOM_FACTOR * bytes)))
      throw new UndoRefusal(
        `the primary's volume cannot spare ${ROOM_FACTOR} times the size of its rows. Increase spec.storage.size`,
      );
  });
  const transaction = new Transaction(
    spool,
    Number(await session.sql.value('SELECT @@max_allowed_packet')),
  );
  const undo = new Undo(parseGtidSet(gtid), place, session, transaction);
  const time = mode === 'side-tables' ? '' : await undo.undoneAt();
  if (time !== '') return { outcome: 'already-undone', time, tables: [] };
  try {
    await undo.read();
    await spool.flush();
    await undo.decode();
    if (mode === 'side-tables') return await undo.copy();
    return await (mode === 'apply' ? undo.apply() : undo.check());
  } catch (error) {
    if (!(error instanceof UndoRefusal)) throw error;
    await session.sql.run('ROLLBACK');
    return undo.refused(error);
  }
}

const isOfUser = ({ schema }: Pick<Named, 'schema'>): boolean => !isReservedSchema(schema);

class Undo {
  readonly #gtid: GtidSet;
  readonly #place: UndoPlace;
  readonly #session: ApplierSession;
  readonly #transaction: Transaction;
  readonly #history: History;
  readonly #tables: StagedTable[] = [];
  readonly #reports = new Map<StagedTable, UndoTable>();
  #cascadedTo: readonly Named[] = [];

  constructor(gtid: GtidSet, place: UndoPlace, session: ApplierSession, transaction: Transaction) {
    this.#gtid = gtid;
    this.#place = place;
    this.#session = session;
    this.#transaction = transaction;
    this.#history = new History(place, gtid, transaction);
  }

  /** The empty string if it has not been undone. The lock waits for an undo that is in doubt. */
  async undoneAt(): Promise<string> {
    if (!(await this.#hasRecordTable())) return '';
    return await this.#session.sql.value(
      `SELECT DATE_FORMAT(undone_at, '%Y-%m-%dT%TZ') FROM ${RECORD} WHERE gtid = ${textLiteral(String(this.#gtid))} FOR SHARE`,
    );
  }

  async read(): Promise<void> {
    const { sql } = this.#session;
    const gtids = async (name: string): Promise<GtidSet> =>
      parseGtidSet(await sql.value(`SELECT @@GLOBAL.${name}`));
    if (!containsGtids(await gtids('gtid_executed'), this.#gtid))
      throw new UndoRefusal('the cluster has no such transaction');
    await this.#history.read(() => gtids('gtid_purged'));
    for (const [index, table] of this.#transaction.tables.entries())
      this.#tables.push(await describeTable(sql, table, index));
    if (this.#tables.length === 0) throw new UndoRefusal('it changed no rows');
    const hidden = (await readForeignKeys(sql, this.#tables)).filter((it) =>
      hidesCascade(it, this.#tables),
    );
    this.#cascadedTo = hidden.map(({ child }) => child);
    if (hidden[0] !== undefined)
      throw new UndoRefusal(
        `${describeKey(hidden[0])} cascades, and the server has not logged the rows that the cascade changed`,
      );
    this.#requireKnownKeys();
  }

  async decode(): Promise<void> {
    const { login, signal, report } = this.#place;
    const loads = SIDES.map(async (side) => {
      await using session = await openApplier(login, signal);
      await stage(session, this.#transaction, this.#tables, side, report);
    });
    await Promise.allSettled(loads);
    await Promise.all(loads);
    for (const table of this.#tables) {
      const { schema, name, counts } = table;
      const samples = await sampleDifferences(this.#session.sql, table, SIDES, SAMPLES.changes);
      this.#reports.set(table, {
        schema,
        name,
        ...counts,
        samples,
        conflicts: 0,
        conflictSamples: [],
      });
    }
  }

  async check(): Promise<UndoResult> {
    await this.#requireUnchanged(false);
    return this.#result('possible');
  }

  async copy(): Promise<UndoResult> {
    await this.#history.catchUp();
    this.#place.report('Creating the side tables');
    const objects = await createSideTables(
      this.#session.sql,
      this.#tables.filter(isOfUser),
      String(this.#gtid),
    );
    return { ...this.#result('copied'), objects };
  }

  async apply(): Promise<UndoResult> {
    const { sql } = this.#session;
    if (!(await this.#hasRecordTable()))
      await sql.run(
        `CREATE TABLE IF NOT EXISTS ${RECORD} (gtid VARCHAR(100) NOT NULL PRIMARY KEY, undone_at DATETIME NOT NULL) ENGINE=InnoDB CHARSET=utf8mb4`,
      );
    await sql.run(`SET ${IN_SERVER_ZONE}`);
    await sql.run('BEGIN');
    // NOW() puts the zone into the binlog. Otherwise, a replica uses that of an earlier transaction.
    await sql.run(
      `INSERT INTO ${RECORD} SELECT ${textLiteral(String(this.#gtid))}, UTC_TIMESTAMP() WHERE NOW()`,
    );
    await sql.run(`SET ${IN_UTC}`);
    // From here on, metadata locks keep DDL away from the tables.
    for (const table of this.#tables)
      await sql.rows(`SELECT 1 FROM ${nameOf(table)} LIMIT 0 FOR UPDATE`);
    await this.#history.catchUp();
    this.#requireKnownKeys();
    const keys = await readForeignKeys(sql, this.#tables);
    await this.#requireUnchanged(true);
    await this.#revert();
    this.#place.report('Checking the result');
    for (const table of this.#tables) await this.#requireReverted(table);
    for (const key of keys) await requireParents(sql, key, this.#tables);
    this.#place.report('Committing the transaction');
    await sql.run('COMMIT');
    return this.#result('undone');
  }

  refused({ outcome, message }: UndoRefusal): UndoResult {
    const { tables, named } = this.#transaction;
    const objects = [...tables, ...named, ...this.#cascadedTo]
      .filter(isOfUser)
      .map(({ schema, name }) => ({ schema, ...(name && { name }) }));
    return { ...this.#result(outcome), cause: message, objects };
  }

  #result(outcome: UndoResult['outcome']): UndoResult {
    const { time } = this.#history;
    return { outcome, ...(time && { time }), tables: [...this.#reports.values()].filter(isOfUser) };
  }

  async #hasRecordTable(): Promise<boolean> {
    return (await this.#session.sql.value("SHOW TABLES FROM radondb LIKE 'undone'")) !== '';
  }

  #requireKnownKeys(): void {
    const { droppedKey } = this.#history;
    const parent = this.#tables.find(mayHideCascade);
    if (droppedKey !== undefined && parent !== undefined)
      throw new UndoRefusal(
        `it deleted rows or changed keys of ${nameOf(parent)}, and a later statement (${droppedKey}) has dropped a constraint or a table to which that may have cascaded`,
      );
  }

  /** Without this, the inverse events would overwrite acknowledged writes. */
  async #requireUnchanged(locks: boolean): Promise<void> {
    const { sql } = this.#session;
    this.#place.report('Comparing with the current rows');
    let total = 0;
    for (const [table, report] of this.#reports) {
      report.conflicts = await countDifferences(sql, table, 'after', locks);
      total += report.conflicts;
      if (report.conflicts > 0)
        report.conflictSamples = await sampleDifferences(
          sql,
          table,
          ['after', 'live'],
          SAMPLES.conflicts,
        );
    }
    if (total > 0)
      throw new UndoRefusal(
        `${total.toLocaleString('en-US')} of its rows ${total === 1 ? 'has' : 'have'} changed since`,
        'conflict',
      );
  }

  async #revert(): Promise<void> {
    const { sql } = this.#session;
    await sql.run(`SET ${IN_SERVER_ZONE}`);
    try {
      await this.#session.apply(this.#transaction.blocks(true), ({ changes, percent }) => {
        this.#place.report(`Reverting the rows: ${percent}%`);
        return changes;
      });
    } catch (error) {
      if (!(error instanceof SqlError) || error.errno !== DUPLICATE_KEY) throw error;
      throw new UndoRefusal(
        `another row has taken a unique value since (${error.message})`,
        'conflict',
      );
    }
    await sql.run(`SET ${IN_UTC}`);
  }

  async #requireReverted(table: StagedTable): Promise<void> {
    const [wrong] = await sampleDifferences(this.#session.sql, table, ['before', 'live'], 1);
    if (wrong === undefined) return;
    const { key, from = 'no row', to = 'no row' } = wrong;
    throw new UndoRefusal(
      `the server would store ${to} instead of ${from} for ${key} in ${nameOf(table)}`,
      'conflict',
    );
  }
}

/** Keeps track, in the schema `radondb`, of what has been undone. */
import { randomUUID } from 'node:crypto';
import type { ByteConnection } from '@radondb/mysql/client';
import { quoteName, textLiteral } from '@radondb/mysql/sql';
import { RECORD_TABLES } from './changes.ts';
import { UndoRefusal } from './errors.ts';
import type { Scope } from './scope.ts';
import type { Spool } from './spool.ts';

/** What one partial undo has reverted: the changes in its scope, except those of the rows that it skipped. */
export interface Part {
  readonly scope: Scope;
  /** The ID of its list of skipped rows. */
  readonly skipped?: string | undefined;
}

export interface SelectedTransaction {
  readonly gtid: string;
  /** Those of earlier undos. */
  readonly parts: readonly Part[];
  /** Some of its changes are outside the scope. */
  readonly isPartial: boolean;
}

const { undone: UNDONE, parts: PARTS, skipped: SKIPPED } = RECORD_TABLES;
const COLUMNS = {
  [UNDONE]: 'gtid VARCHAR(100) NOT NULL PRIMARY KEY, undone_at DATETIME NOT NULL',
  [PARTS]: 'gtid VARCHAR(100) NOT NULL PRIMARY KEY, parts MEDIUMTEXT NOT NULL',
  [SKIPPED]: 'list CHAR(36) NOT NULL, digest CHAR(32) NOT NULL, PRIMARY KEY (list, digest)',
};
/** One query also answers for the GTIDs that follow, because the log asks for them in order. */
const WINDOW = 100;
const DIGESTS_PER_QUERY = 5_000;
/** A partial undo adds a second row with this prefix. Existing tables have no column for it. */
const PARTIAL = 'partial:';

const literals = (texts: readonly string[]): string => texts.map((it) => textLiteral(it)).join();

export class Records {
  readonly #sql: ByteConnection;
  readonly #window = new Map<string, string>();
  #tables: Set<string> | undefined;

  constructor(sql: ByteConnection) {
    this.#sql = sql;
  }

  /** The empty string if no part of it has been undone. */
  async undoneAt(gtid: string): Promise<string> {
    return await this.#lookUp(UNDONE, "DATE_FORMAT(undone_at, '%Y-%m-%dT%TZ')", gtid);
  }

  /** Whether changes of the transaction may have outlasted its undo. */
  async isPartial(gtid: string): Promise<boolean> {
    return (await this.undoneAt(PARTIAL + gtid)) !== '';
  }

  /** Empty unless it is partly undone. Also empty after an undo of 0.4.0, which recorded no parts. */
  async partsOf(gtid: string): Promise<Part[]> {
    if (!(await this.isPartial(gtid))) return [];
    return JSON.parse((await this.#lookUp(PARTS, 'parts', gtid)) || '[]');
  }

  /** The digests in a list of skipped rows. */
  async *skippedRows(list: string): AsyncGenerator<string> {
    for (let last = '', count = DIGESTS_PER_QUERY; count === DIGESTS_PER_QUERY;) {
      const rows = await this.#sql.rows(
        `SELECT digest FROM ${SKIPPED} WHERE list = ${textLiteral(list)} AND digest > ${textLiteral(last)} ORDER BY digest LIMIT ${DIGESTS_PER_QUERY}`,
      );
      for (const [digest = ''] of rows) yield digest;
      [last, count] = [rows.at(-1)?.[0] ?? '', rows.length];
    }
  }

  /** Call it outside a transaction. */
  async createTables(canBePartial: boolean): Promise<void> {
    for (const table of canBePartial ? [UNDONE, PARTS, SKIPPED] : [UNDONE])
      if (!(await this.#exists(table)))
        await this.#sql.run(
          `CREATE TABLE IF NOT EXISTS ${table} (${COLUMNS[table]}) ENGINE=InnoDB CHARSET=utf8mb4`,
        );
  }

  /**
   * Records the transactions as completely undone. It fails if another undo has reverted any part
   * of one meanwhile. @throws UndoRefusal
   */
  async add(selected: Spool<SelectedTransaction>): Promise<void> {
    for await (const { items } of selected.read()) {
      await this.#insert(items.filter((it) => it.parts.length === 0).map((it) => it.gtid));
      const resumed = items.filter((it) => it.parts.length > 0);
      if (resumed.length === 0) continue;
      const pairs = resumed.map((it) => `(${literals([it.gtid, JSON.stringify(it.parts)])})`);
      await this.#sql.run(`DELETE FROM ${PARTS} WHERE (gtid, parts) IN (${pairs.join()})`);
      if (Number(await this.#sql.value('SELECT ROW_COUNT()')) !== resumed.length)
        throw new UndoRefusal('another undo has reverted parts of it meanwhile', 'conflict', {});
      await this.#sql.run(
        `DELETE FROM ${UNDONE} WHERE gtid IN (${literals(resumed.map((it) => PARTIAL + it.gtid))})`,
      );
    }
  }

  /** Call it after `add`, in the same transaction. @param skippedRows their digests */
  async markPartial(
    selected: Spool<SelectedTransaction>,
    scope: Scope,
    skippedRows: Iterable<string>,
  ): Promise<void> {
    const skipped = await this.#addSkipped(skippedRows);
    for await (const { items } of selected.read()) {
      const partial = items.filter((it) => it.isPartial || skipped !== undefined);
      await this.#insert(partial.map((it) => PARTIAL + it.gtid));
      await this.#insertValues(
        PARTS,
        partial.map((it) => [it.gtid, JSON.stringify([...it.parts, { scope, skipped }])]),
      );
    }
  }

  /** @returns the ID of the list, unless it is empty */
  async #addSkipped(digests: Iterable<string>): Promise<string | undefined> {
    let list: string | undefined;
    const rows: string[][] = [];
    for (const digest of digests) {
      list ??= randomUUID();
      if (rows.push([list, digest]) === DIGESTS_PER_QUERY)
        await this.#insertValues(SKIPPED, rows.splice(0));
    }
    await this.#insertValues(SKIPPED, rows);
    return list;
  }

  async #insertValues(table: string, rows: readonly string[][]): Promise<void> {
    if (rows.length > 0)
      await this.#sql.run(
        `INSERT INTO ${table} VALUES ${rows.map((it) => `(${literals(it)})`).join()}`,
      );
  }

  async #insert(gtids: readonly string[]): Promise<void> {
    // NOW() puts the zone into the binlog. Otherwise, a replica uses that of an earlier transaction.
    if (gtids.length > 0)
      await this.#sql.run(
        `INSERT INTO ${UNDONE} SELECT gtid, UTC_TIMESTAMP()
         FROM JSON_TABLE(${textLiteral(JSON.stringify(gtids))}, '$[*]' COLUMNS (gtid VARCHAR(100) PATH '$')) listed WHERE NOW()`,
      );
  }

  /** The lock waits for an undo that is in doubt. */
  async #lookUp(table: string, value: string, gtid: string): Promise<string> {
    if (!(await this.#exists(table))) return '';
    if (!this.#window.has(table + gtid)) {
      const gtids = Array.from({ length: WINDOW }, (_, offset) =>
        gtid.replace(/\d+$/, (first) => String(Number(first) + offset)),
      );
      const found = await this.#sql.rows(
        `SELECT gtid, ${value} FROM ${table} WHERE gtid IN (${literals(gtids)}) FOR SHARE`,
      );
      if (this.#window.size > 20 * WINDOW) this.#window.clear();
      for (const it of gtids) this.#window.set(table + it, '');
      for (const [it = '', text = ''] of found) this.#window.set(table + it, text);
    }
    return this.#window.get(table + gtid) ?? '';
  }

  async #exists(table: string): Promise<boolean> {
    this.#tables ??= new Set(
      (await this.#sql.rows("SHOW TABLES FROM radondb LIKE 'undone%'")).map(([name = '']) =>
        quoteName('radondb', name),
      ),
    );
    return this.#tables.has(table);
  }
}

/**
 * What a copy has achieved, in two tables of the target. InnoDB recovers commits in their order,
 * so a checkpoint that survives a crash never claims rows that did not.
 */
import type { ByteConnection } from '@radondb/mysql/client';
import { textLiteral } from '@radondb/mysql/sql';
import { Turn } from '@radondb/runtime';

const CHECKPOINTS = 'radondb.copy_checkpoints';
const CONDITIONS = 'radondb.copy_conditions';
/** InnoDB's limit for a key is 3,072 bytes. */
export const MAX_CONDITION_BYTES = 3_000;
/** For the caller, when it has recorded that the copy is complete. */
export const DROP_CHECKPOINTS = `DROP TABLE IF EXISTS ${CHECKPOINTS}, ${CONDITIONS}`;

export const NOTHING_COPIED = 'TRUE';
export const ALL_COPIED = 'FALSE';

export interface Checkpoint {
  /** A digest of the statement that created the table on the target. */
  readonly definition: string;
  /** The condition for the keys that are still to be copied. Rows with such keys do not count. */
  readonly rest: string;
  /** The other rows are the source's, unless a transaction outside this set has changed them. */
  readonly gtids: string;
  /** Why `gtids` does not hold, so that the rows have to be compared. */
  readonly doubt: string | null;
  readonly rows: number;
  /** The AUTO_INCREMENT value that the table was last given, or the empty string. */
  readonly counter: string;
}

/** The server of the latest snapshot. */
export interface SourceState {
  readonly uuid: string;
  readonly startedAt: number;
  /** A crash loses no commit, so it cannot use a GTID twice. */
  readonly isDurable: boolean;
  readonly foldsCase: boolean;
  readonly gtids: string;
}

/** Tables are named as on the target, with quotes. */
export class Checkpoints {
  readonly #target: ByteConnection;

  constructor(target: ByteConnection) {
    this.#target = target;
  }

  /** Also empties the lists of conditions, which belong to one snapshot. */
  async open(): Promise<{ source: SourceState | undefined; tables: Map<string, Checkpoint> }> {
    for (const statement of [
      'CREATE DATABASE IF NOT EXISTS radondb',
      `CREATE TABLE IF NOT EXISTS ${CHECKPOINTS} (name VARBINARY(1024) PRIMARY KEY, state LONGBLOB)`,
      `DROP TABLE IF EXISTS ${CONDITIONS}`,
      `CREATE TABLE ${CONDITIONS} (list INT, text VARBINARY(${MAX_CONDITION_BYTES}), PRIMARY KEY (list, text)) ROW_FORMAT = DYNAMIC`,
    ])
      await this.#target.run(statement);
    const tables = new Map<string, Checkpoint>();
    let source: SourceState | undefined;
    const rows = await this.#target.rows(`SELECT name, state FROM ${CHECKPOINTS}`);
    for (const [name = '', state = ''] of rows)
      if (name === '') source = JSON.parse(state) as SourceState;
      else tables.set(name, JSON.parse(state) as Checkpoint);
    return { source, tables };
  }

  async save(name: string, state: Checkpoint | SourceState): Promise<void> {
    const values = [name, JSON.stringify(state)].map(textLiteral).join(', ');
    await this.#target.run(`REPLACE INTO ${CHECKPOINTS} VALUES (${values})`);
  }

  async saveSource(state: SourceState): Promise<void> {
    await this.save('', state);
  }

  async remove(name: string): Promise<void> {
    await this.#target.run(`DELETE FROM ${CHECKPOINTS} WHERE name = ${textLiteral(name)}`);
  }

  /** Hours of changes do not fit into memory, so the rows to copy again are listed here. */
  async addConditions(entries: readonly (readonly [list: number, text: string])[]): Promise<void> {
    if (entries.length === 0) return;
    const values = entries.map(([list, text]) => `(${list},${textLiteral(text)})`);
    await this.#target.run(`INSERT IGNORE INTO ${CONDITIONS} VALUES ${values.join(',')}`);
  }

  /** Each call of the result returns the list's next conditions, also to concurrent callers. */
  readConditions(list: number): (count: number) => Promise<string[]> {
    let last = '';
    const turn = new Turn();
    const next = async (count: number): Promise<string[]> => {
      const after = `list = ${list} AND text > X'${Buffer.from(last).toString('hex')}'`;
      const query = `SELECT text FROM ${CONDITIONS} WHERE ${after} ORDER BY text LIMIT ${count}`;
      const conditions = (await this.#target.rows(query)).map(([text = '']) => text);
      last = conditions.at(-1) ?? last;
      return conditions;
    };
    return (count) => turn.take(() => next(count));
  }
}

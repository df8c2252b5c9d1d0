/** Copies the rows of a table from the scratch cluster into its staged table. */
import type { Row } from '@radondb/mysql/client';
import { exactHash } from '@radondb/mysql/rows';
import { noteGarbage, printable, quoteName, rowCodec, toBytes, weightOf } from '@radondb/mysql/sql';
import { NotDoneError } from '@radondb/runtime/command';
import { storedColumns, type TablePair } from './compare.ts';
import { nameOf } from './foreign-keys.ts';
import { PROBE } from './staging.ts';

const STATEMENT_BYTES = 512 * 1024;
/** In hexadecimal, this fits the smallest max_allowed_packet that a cluster may have. */
const PIECE_BYTES = 512 * 1024;
const PACKET_OVERHEAD = 32;
const SMALL_VALUE_BYTES = 512;
const OFFSETS = Array.from({ length: 105 }, (_, at) => 15 * at - 12 * 60).map(
  (minutes) =>
    `'${minutes < 0 ? '-' : '+'}${Math.trunc(Math.abs(minutes) / 60)}:${Math.abs(minutes) % 60 || '00'}'`,
);
const UTC = "'+0:00'";
const SERVER_ZONE = '@@GLOBAL.time_zone';

interface Tuple {
  readonly values: readonly string[];
  /** The `exactHash` of the row, if the table depends on the time zone. */
  readonly hash: string;
}

export class RowCopy {
  bytes = 0;
  readonly #pair: TablePair;
  readonly #codec: ReturnType<typeof rowCodec>;
  readonly #names: readonly string[];
  readonly #isZoned: boolean;
  readonly #probe: string;
  /** Those that have fitted a row most recently come first. */
  #zones = new Set([UTC, ...OFFSETS]);
  /** A row has fitted no zone, so the comparison will fail whatever the others do. */
  #isHopeless = false;
  #maxPacket = 0;

  /** @param isZoned whether MySQL computes something of a row in the session's time zone */
  constructor(pair: TablePair, isZoned: boolean) {
    const columns = pair.source.columns.filter(({ generated }) => generated === 'no');
    this.#pair = pair;
    this.#names = columns.map(({ name }) => name);
    this.#codec = rowCodec(columns, { hasJsonTypes: true, hasOffsets: isZoned });
    this.#isZoned = isZoned;
    this.#probe = quoteName(pair.staged.schema, PROBE);
  }

  /** The live session must have the settings of `prepareToLoad`. */
  async run(): Promise<void> {
    const { scratch, live, staged } = this.#pair;
    this.#maxPacket = Number(await live.value('SELECT @@max_allowed_packet'));
    if (this.#isZoned) await live.rows(`CREATE TABLE ${this.#probe} LIKE ${nameOf(staged)}`);
    await this.#copy().catch((error: unknown) => {
      // The rest of its result will never be read.
      scratch.close();
      throw error;
    });
    if (!this.#isZoned) return;
    await live.rows(`DROP TABLE ${this.#probe}`);
    await live.run(`SET time_zone = ${UTC}`);
  }

  /** The next statement is put together while the server runs the previous one. */
  async #copy(): Promise<void> {
    const { scratch, source } = this.#pair;
    let tuples: Tuple[] = [];
    let weight = 0;
    let running = Promise.resolve();
    const flush = async (large?: Row): Promise<void> => {
      const batch = tuples;
      [tuples, weight] = [[], 0];
      await running;
      running = this.#insert(batch).then(() => large && this.#insertLarge(large));
      running.catch(() => {});
    };
    const hash = this.#isZoned ? exactHash(storedColumns(source)) : "''";
    const query = `SELECT ${this.#codec.select}, ${hash} FROM ${nameOf(source)}`;
    await scratch.run(toBytes(query), (row) => {
      if (row.reduce((sum, it) => sum + (it?.length ?? 0), 0) > PIECE_BYTES) return flush(row);
      const values = this.#codec.literals(row);
      tuples.push({ values, hash: String(row.at(-1)) });
      weight += values.reduce((sum, it) => sum + weightOf(it) + 1, '(),'.length);
      return weight > STATEMENT_BYTES ? flush() : undefined;
    });
    await flush();
    await running;
  }

  /** Sends the values in pieces, because max_allowed_packet limits a statement but not a row. */
  async #insertLarge(row: Row): Promise<void> {
    const { live } = this.#pair;
    for (const [at, name] of this.#names.entries())
      this.#requireFit(`A value in the column ${quoteName(name)}`, row[at]?.length ?? 0);
    const pieces: Buffer[] = [];
    const values = this.#codec.literals(row, (value) => {
      if (value.length <= SMALL_VALUE_BYTES) return undefined;
      const variables: string[] = [];
      for (let start = 0; start < value.length; start += PIECE_BYTES)
        variables.push(`@p${pieces.push(value.subarray(start, start + PIECE_BYTES)) - 1}`);
      return `CONCAT(${variables.join(',')})`;
    });
    for (const [index, piece] of pieces.entries())
      await this.#send(`SET @p${index} = X'${piece.toString('hex')}'`);
    await this.#insert([{ values, hash: String(row.at(-1)) }]);
    if (pieces.length > 0)
      await live.run(`SET ${pieces.map((_, index) => `@p${index} = NULL`).join(',')}`);
  }

  async #insert(tuples: readonly Tuple[]): Promise<void> {
    const { staged, onRows } = this.#pair;
    const rest = this.#isZoned && !this.#isHopeless ? await this.#insertByZone(tuples) : tuples;
    await this.#write(`INSERT INTO ${nameOf(staged)}`, rest);
    onRows(tuples.length);
  }

  /**
   * No statement can assign a generated column, and each row may have been written in another time
   * zone. A row is therefore inserted in the first zone in which a trial gives the same row.
   *
   * @returns the rows that fit no zone. The comparison then names their column.
   */
  async #insertByZone(tuples: readonly Tuple[]): Promise<readonly Tuple[]> {
    const { live, source, staged } = this.#pair;
    const query = `SELECT ${exactHash(storedColumns(source))} FROM ${this.#probe}`;
    let rest = tuples;
    for (const zone of [SERVER_ZONE, ...this.#zones]) {
      if (rest.length === 0) break;
      await live.run(`SET time_zone = ${zone}`);
      await live.run('BEGIN');
      await this.#write(`INSERT IGNORE INTO ${this.#probe}`, rest);
      const hashes = new Set((await live.rows(query)).flat());
      await live.run('ROLLBACK');
      const fitting = rest.filter(({ hash }) => hashes.has(hash));
      await this.#write(`INSERT INTO ${nameOf(staged)}`, fitting);
      if (fitting.length > 0 && zone !== SERVER_ZONE) this.#zones = new Set([zone, ...this.#zones]);
      rest = rest.filter(({ hash }) => !hashes.has(hash));
    }
    this.#isHopeless = rest.length > 0;
    await live.run(`SET time_zone = ${SERVER_ZONE}`);
    return rest;
  }

  async #write(into: string, tuples: readonly Tuple[]): Promise<void> {
    const head = toBytes(`${into} (${this.#codec.names}) VALUES `);
    // Replicas compute the generated columns too, and the binlog gives them the session's time
    // zone only if the transaction has used it before its first row.
    const rows = tuples.map(({ values }, at) =>
      at === 0 && this.#isZoned && values.length > 0
        ? values.with(0, `(SELECT ${values[0]} WHERE NOW())`)
        : values,
    );
    if (rows.length > 0) await this.#send(`${head}(${rows.join('),(')})`);
  }

  #requireFit(what: string, bytes: number): void {
    if (bytes <= this.#maxPacket) return;
    throw new NotDoneError(
      printable(
        `${what} of ${nameOf(this.#pair.source)} needs ${bytes} bytes. Raise spec.mysql.config.max_allowed_packet above that`,
      ),
    );
  }

  async #send(statement: string): Promise<void> {
    this.#requireFit('A JSON document', statement.length + PACKET_OVERHEAD);
    this.#pair.signal.throwIfAborted();
    await this.#pair.live.run(statement);
    this.bytes += statement.length;
    noteGarbage(statement.length);
  }
}

import type { MysqlConnection, Row, StatementResult } from '@radondb/mysql/checker';
import { type DriverFailure, outcomeOfCommit } from '@radondb/mysql/checker';
import type { CounterValue, Swap, Transfer } from '../checker/operation.ts';
import type { Answer, ServerIdentity, Session } from './ports.ts';

const MOVE_MONEY = 'UPDATE accounts SET balance = balance + IF(id = ?, -?, ?) WHERE id IN (?, ?)';
const APPEND =
  'INSERT INTO lists (id, items) VALUES (?, ?) ON DUPLICATE KEY UPDATE items = CONCAT(items, ?)';
const WRITE_LEDGER = 'INSERT INTO ledger (k, from_account, to_account, amount) VALUES (?, ?, ?, ?)';

const INSERT = 'INSERT INTO entries (k, process) VALUES (?, ?)';
/** XAER_NOTA */
const UNKNOWN_XID = 1397;

export const WHO_ANSWERS =
  "SELECT @@server_uuid AS uuid, CONCAT(@@report_host, ':', @@port) AS address";

/** A session on the primary endpoint; the current database is the workload's. */
export class MysqlSession implements Session {
  readonly #connection: MysqlConnection;
  #server: ServerIdentity;

  constructor(connection: MysqlConnection, server: ServerIdentity) {
    this.#connection = connection;
    this.#server = server;
  }

  get server(): ServerIdentity {
    return this.#server;
  }

  async insert(row: { readonly key: number; readonly process: number }): Promise<Answer<null>> {
    return await this.#commits(INSERT, [row.key, row.process]);
  }

  /** What fails before XA PREPARE is sent is rolled back with the session. */
  async prepareInsert(row: {
    readonly key: number;
    readonly process: number;
  }): Promise<Answer<null>> {
    const xid = String(row.key);
    const begun = await this.#allOrNothing([
      ['XA START ?', [xid]],
      [INSERT, [row.key, row.process]],
      ['XA END ?', [xid]],
    ]);
    return begun ?? (await this.#commits('XA PREPARE ?', [xid]));
  }

  async endPrepared(key: number, how: 'COMMIT' | 'ROLLBACK'): Promise<Answer<boolean>> {
    const result = await this.#query(`XA ${how} ?`, [String(key)]);
    if (result.ok) return { outcome: 'ok', value: true };
    const { failure } = result;
    if (failure.errno === UNKNOWN_XID) return { outcome: 'ok', value: false };
    return { outcome: 'unknown', error: errorText(failure), broken: breaksSession(failure) };
  }

  async hasEntry(key: number): Promise<Answer<boolean>> {
    const result = await this.#query('SELECT 1 FROM entries WHERE k = ?', [key]);
    return this.#reads(result, (rows) => rows.length > 0);
  }

  async increment(counter: number): Promise<Answer<null>> {
    return await this.#commits('UPDATE counters SET n = n + 1 WHERE id = ?', [counter]);
  }

  async readCounters(counter?: number): Promise<Answer<readonly CounterValue[]>> {
    const where = counter === undefined ? '' : ' WHERE id = ?';
    const values = counter === undefined ? [] : [counter];
    const result = await this.#query(`SELECT id, n FROM counters${where} ORDER BY id`, values);
    return this.#reads(result, (rows) =>
      rows.map(({ id, n }) => ({ counter: Number(id), value: Number(n) })),
    );
  }

  /** One row a list: the order of its items is the order of the commits. */
  async append(list: number, key: number): Promise<Answer<null>> {
    const item = `${key},`;
    return await this.#commits(APPEND, [list, item, item]);
  }

  async readList(list: number): Promise<Answer<readonly number[]>> {
    const result = await this.#query('SELECT items FROM lists WHERE id = ?', [list]);
    return this.#reads(result, ([row]) => parseItems(row?.['items']));
  }

  async readRegister(register: number): Promise<Answer<number>> {
    const result = await this.#query('SELECT v FROM registers WHERE id = ?', [register]);
    return this.#reads(result, ([row]) => Number(row?.['v']));
  }

  async compareAndSet({ register, old, value }: Swap): Promise<Answer<boolean>> {
    const sql = 'UPDATE registers SET v = ? WHERE id = ? AND v = ?';
    const answer = await this.#changes(sql, [value, register, old]);
    return answer.outcome === 'ok' ? { ...answer, value: answer.value === 1 } : answer;
  }

  /** Before the COMMIT is sent nothing can have happened: whatever fails until then is a `fail`. */
  async transfer({ key, from, to, amount }: Transfer): Promise<Answer<null>> {
    const begun = await this.#allOrNothing([
      ['START TRANSACTION', []],
      [MOVE_MONEY, [from, amount, amount, from, to]],
      [WRITE_LEDGER, [key, from, to, amount]],
    ]);
    return begun ?? (await this.#commits('COMMIT', []));
  }

  /** A locking read: it waits for commits in doubt instead of missing them. */
  async readBalances(): Promise<Answer<readonly number[]>> {
    const result = await this.#query('SELECT balance FROM accounts ORDER BY id FOR SHARE', []);
    return this.#reads(result, (rows) => rows.map(({ balance }) => Number(balance)));
  }

  close(): void {
    this.#connection.close();
  }

  async #query(sql: string, values: readonly unknown[]): Promise<StatementResult> {
    if (!this.#connection.isClosed) return await this.#connection.query(sql, values);
    const failure = { code: 'NOT_SENT', errno: null, sqlState: null, message: 'was closed before' };
    return { ok: false, failure };
  }

  /** The statements of a transaction before its commit. Null: all are done. */
  async #allOrNothing(
    steps: readonly (readonly [sql: string, values: readonly unknown[]])[],
  ): Promise<Answer<null> | null> {
    for (const [sql, values] of steps) {
      const result = await this.#query(sql, values);
      if (result.ok) continue;
      // An error may leave the transaction open; a new connection is simpler than being sure.
      this.close();
      return { outcome: 'fail', error: errorText(result.failure), broken: true };
    }
    return null;
  }

  async #commits(sql: string, values: readonly unknown[]): Promise<Answer<null>> {
    const answer = await this.#changes(sql, values);
    return answer.outcome === 'ok' ? { ...answer, value: null } : answer;
  }

  /** How many rows it matched. */
  async #changes(sql: string, values: readonly unknown[]): Promise<Answer<number>> {
    const result = await this.#query(sql, values);
    if (result.ok) {
      if (result.gtid !== undefined) await this.#notice(result.gtid);
      return { outcome: 'ok', value: result.matched, gtid: result.gtid };
    }
    const { failure } = result;
    const outcome = failure.code === 'NOT_SENT' ? 'fail' : outcomeOfCommit(failure);
    return { outcome, error: errorText(failure), broken: breaksSession(failure) };
  }

  /** A proxy may have moved the session to the next primary in a switchover; only the commit's GTID tells. */
  async #notice(gtid: string): Promise<void> {
    if (gtid.startsWith(`${this.#server.uuid}:`)) return;
    const now = await this.#query(WHO_ANSWERS, []);
    if (now.ok) this.#server = serverOf(now.rows[0]);
  }

  #reads<T>(result: StatementResult, parse: (rows: readonly Row[]) => T): Answer<T> {
    if (result.ok) return { outcome: 'ok', value: parse(result.rows) };
    const { failure } = result;
    return { outcome: 'fail', error: errorText(failure), broken: breaksSession(failure) };
  }
}

export function serverOf(row: Row | undefined): ServerIdentity {
  return { uuid: String(row?.['uuid']), address: String(row?.['address']) };
}

/** `1,2,3,`; nothing for a list that is not there yet. */
export function parseItems(items: unknown): readonly number[] {
  return String(items ?? '')
    .split(',')
    .filter((it) => it !== '')
    .map(Number);
}

/** Short and without what differs from case to case, so that errors can be counted. */
function errorText({ code, errno, sqlState }: DriverFailure): string {
  return sqlState === null ? code : `${code} (${errno})`;
}

/** Whether to reconnect: the connection failed, or the server is stopping, offline or read-only. */
function breaksSession({ sqlState, errno }: DriverFailure): boolean {
  return sqlState === null || errno === 1053 || errno === 3032 || errno === 1290 || errno === 1836;
}

/** A MySQL session that sends and receives bytes without converting them. */
import { readFile } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import type { Login } from '@radondb/box';
import mysql, { type Connection, type QueryError, type ResultSetHeader } from 'mysql2';
import { NotDoneError } from '../exit-codes.ts';
import { printable, toBytes } from './names.ts';

export type Row = readonly (Buffer | null)[];

export interface Outcome {
  readonly affectedRows: number;
  readonly hasWarnings: boolean;
  /** Null when the reply does not say. */
  readonly isInTransaction: boolean | null;
}

/** The server has rejected a statement, or the connection has ended before its reply. */
export class SqlError extends Error {
  override readonly name = 'SqlError';
  readonly code = 'sql';
  /** MySQL's error number; null if the connection was lost and the outcome is unknown. */
  readonly errno: number | null;

  constructor(message: string, errno: number | null) {
    super(message);
    this.errno = errno;
  }
}

/** Shutdown, killed query and killed session: the statement may have committed before that. */
const INTERRUPTIONS = [1053, 1317, 3169];
const MAX_FRAME = 0xff_ff_ff;
/** A proxy holds a new connection for up to 10 seconds during a failover. */
const CONNECT_TIMEOUT_MS = 20_000;
const YEAR_SECONDS = 31_536_000;

export class ByteConnection {
  readonly #connection: Connection;
  readonly #socket: Socket;
  #loss: SqlError | null = null;
  #onLoss: (error: SqlError) => void = () => {};

  private constructor(connection: Connection, socket: Socket) {
    this.#connection = connection;
    this.#socket = socket;
    connection.on('error', (error) => this.#lose(toSqlError(error).message));
  }

  /** @throws NotDoneError */
  static async open(login: Login): Promise<ByteConnection> {
    const ssl =
      login.caFile === null ? { rejectUnauthorized: false } : { ca: await readFile(login.caFile) };
    const socket = connect({ host: login.host, port: login.port, noDelay: true, keepAlive: true });
    const connection = mysql.createConnection({
      stream: socket,
      host: login.host,
      user: toBytes(login.user),
      password: login.password,
      ssl,
      connectTimeout: CONNECT_TIMEOUT_MS,
      // The driver encodes as latin1, which maps characters to bytes one to one. Without session
      // tracking it keeps doing so after SET NAMES.
      charset: 'LATIN1_BIN',
      flags: ['-SESSION_TRACK', '-LOCAL_FILES', '-IGNORE_SPACE', '-FOUND_ROWS'],
      queryFormat: (sql) => sql,
      typeCast: false,
      rowsAsArray: true,
    });
    const session = new ByteConnection(connection, socket);
    try {
      // The other end of a pipe may pause for a long time.
      await session.run(
        `SET NAMES utf8mb4, autocommit = 1, completion_type = 0, max_execution_time = 0, sql_select_limit = 18446744073709551615, sql_big_selects = 1, wait_timeout = ${YEAR_SECONDS}, net_write_timeout = ${YEAR_SECONDS}`,
      );
      return session;
    } catch (error) {
      session.close();
      throw new NotDoneError(
        `Cannot connect to the primary at ${login.host}:${login.port}: ${(error as Error).message}. Check that the cluster is running and has a primary.`,
      );
    }
  }

  /**
   * Sends a byte string once. While a promise from `onRow` is pending, no more rows are read.
   *
   * @throws SqlError
   */
  run(sql: string, onRow: (row: Row) => Promise<void> | undefined = () => undefined) {
    return new Promise<Outcome>((resolve, reject) => {
      if (this.#loss !== null) return reject(this.#loss);
      this.#onLoss = reject;
      let outcome: Outcome = { affectedRows: 0, hasWarnings: false, isInTransaction: null };
      this.#connection
        .query(avoidFrameEdge(sql))
        .on('error', (error) => reject(toSqlError(error)))
        .on('end', () => resolve(outcome))
        .on('result', (result: unknown) => {
          if (!Array.isArray(result)) {
            outcome = toOutcome(result as ResultSetHeader);
            return;
          }
          const drained = onRow(result);
          if (drained === undefined) return;
          this.#connection.pause();
          drained.then(() => this.#connection.resume(), reject);
        });
    });
  }

  /** Runs a query that is given as text. NULL is returned as the empty string. */
  async rows(query: string, encoding: BufferEncoding = 'utf8'): Promise<string[][]> {
    const rows: string[][] = [];
    await this.run(toBytes(query), (row) => {
      rows.push(row.map((value) => value?.toString(encoding) ?? ''));
    });
    return rows;
  }

  /** Disconnects at once. A statement in progress fails with an unknown outcome. */
  close(): void {
    this.#lose('the connection was closed');
    this.#connection.destroy();
    this.#socket.destroy();
  }

  /** Says goodbye first, so that the server does not count an aborted connection. */
  async end(): Promise<void> {
    if (this.#loss === null) await new Promise((resolve) => this.#connection.end(resolve));
    this.close();
  }

  #lose(message: string): void {
    this.#loss ??= new SqlError(message, null);
    this.#onLoss(this.#loss);
  }
}

/** mysql2 sends a stray empty frame after a packet that is just short of a multiple of 16 MiB. */
function avoidFrameEdge(sql: string): string {
  return sql.length % MAX_FRAME > MAX_FRAME - 16 ? `${sql}\n${' '.repeat(16)}` : sql;
}

function toOutcome({ affectedRows, warningStatus, serverStatus }: ResultSetHeader): Outcome {
  return { affectedRows, hasWarnings: warningStatus > 0, isInTransaction: serverStatus % 2 === 1 };
}

function toSqlError(error: QueryError): SqlError {
  const message = printable(Buffer.from(error.message, 'latin1').toString()).replace(/\.$/, '');
  const errno = error.errno ?? -1;
  if (errno <= 0) return new SqlError(message, null);
  const isUnknown = error.fatal || INTERRUPTIONS.includes(errno);
  return new SqlError(`MySQL error ${errno}: ${message}`, isUnknown ? null : errno);
}

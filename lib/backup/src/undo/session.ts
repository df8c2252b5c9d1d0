/** A session that applies row events. */
import {
  binlogPreamble,
  binlogStatement,
  type EventOrigin,
  type TableRows,
} from '@radondb/mysql/binlog';
import { ByteConnection, type ServerLogin } from '@radondb/mysql/client';
import { SERVER_MODES } from '@radondb/mysql/sql';

/** In any other zone than UTC, two TIMESTAMP values can read the same. */
export const FOR_COMPARING =
  "time_zone = '+00:00', sql_mode = 'ALLOW_INVALID_DATES,NO_AUTO_VALUE_ON_ZERO'";
/** Every member computes the generated columns again, and must do so as the applications do. */
export const FOR_WRITING: string = `time_zone = DEFAULT, sql_mode = CONCAT('NO_AUTO_VALUE_ON_ZERO', ${SERVER_MODES})`;
/** READ COMMITTED takes no gap locks, which would block the inserts of applications. */
const SETTINGS = `${FOR_COMPARING}, transaction_isolation = 'READ-COMMITTED', transaction_read_only = 0,
  explicit_defaults_for_timestamp = 1,
  innodb_strict_mode = 0, lock_wait_timeout = 30, innodb_lock_wait_timeout = 30,
  show_gipk_in_create_table_and_information_schema = 1, autocommit = 1,
  sql_require_primary_key = 0, sql_generate_invisible_primary_key = 0, sql_safe_updates = 0`;

export interface ApplierSession extends AsyncDisposable {
  readonly sql: ByteConnection;
  /** Each block becomes one BINLOG statement. */
  apply<Block>(
    blocks: AsyncIterable<Block> | Iterable<Block>,
    changesOf: (block: Block) => Iterable<TableRows>,
  ): Promise<void>;
}

/** Keeping a Buffer for each row of a block would make garbage collection the worker's main cost. */
function joined(rows: TableRows): TableRows {
  return rows.images.length > 2 ? { ...rows, images: [Buffer.concat(rows.images)] } : rows;
}

export async function openApplier(
  login: ServerLogin,
  signal: AbortSignal,
): Promise<ApplierSession> {
  const sql = await ByteConnection.open(login, signal);
  try {
    const [[serverId, version = ''] = []] = await sql.rows('SELECT @@server_id, @@version');
    // A replica skips events with its own ID, which those of a former primary have.
    const origin = (): EventOrigin => ({
      serverId: Number(serverId),
      timestamp: Math.floor(Date.now() / 1_000),
    });
    for (const statement of [`SET SESSION ${SETTINGS}`, ...binlogPreamble(origin(), version)])
      await sql.run(statement);
    const apply: ApplierSession['apply'] = async (blocks, changesOf) => {
      let running: Promise<unknown> = Promise.resolve();
      for await (const block of blocks) {
        const changes = Array.from(changesOf(block), joined);
        if (changes.length === 0) continue;
        // The next statement is encoded while the server runs this one.
        const statement = binlogStatement(origin(), changes);
        await running;
        running = sql.run(statement);
        running.catch(() => {});
      }
      await running;
      // An event leaves its time and its flags in the session.
      await sql.run('SET timestamp = DEFAULT, foreign_key_checks = 1');
    };
    return { sql, apply, [Symbol.asyncDispose]: () => sql.end() };
  } catch (error) {
    sql.close();
    throw error;
  }
}

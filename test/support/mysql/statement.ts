/** Statements as a test of the server's own behaviour needs them: sent as an administrator, watched while they wait. */
import mysql, { type Connection, type RowDataPacket } from './mysql2.ts';
import { eventually, type MysqldSandbox, type SandboxMember } from './mysqld-sandbox.ts';

/** A session that may do everything, over the admin port. */
export async function adminOf(sandbox: MysqldSandbox, member: SandboxMember): Promise<Connection> {
  const { user, password } = sandbox.credentials.agent;
  const connection = await mysql.createConnection({
    ...member.config.listen.admin,
    user,
    password,
  });
  connection.on('error', () => {});
  return connection;
}

/** The first column of the first row. */
export async function answerOf(connection: Connection, sql: string): Promise<unknown> {
  const [rows] = await connection.query<RowDataPacket[]>({ sql, rowsAsArray: true });
  const row: unknown = rows[0];
  return Array.isArray(row) ? row[0] : undefined;
}

export async function statusOf(connection: Connection, name: string): Promise<string> {
  const value = await answerOf(
    connection,
    `SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = '${name}'`,
  );
  return String(value);
}

/** A statement that was sent; `outcome` is what came of it until now. */
export class Sent {
  outcome: 'waits' | 'ok' | 'failed' = 'waits';
  /** MySQL's number; null when the connection broke. */
  errno: number | null = null;
  readonly ended: Promise<void>;

  constructor(query: Promise<unknown>) {
    this.ended = query.then(
      () => {
        this.outcome = 'ok';
      },
      (error: unknown) => {
        this.outcome = 'failed';
        const errno: unknown =
          error instanceof Error && 'errno' in error && 'sqlState' in error ? error.errno : null;
        this.errno = typeof errno === 'number' ? errno : null;
      },
    );
  }

  async end(): Promise<void> {
    await eventually('the statement has ended', async () => this.outcome !== 'waits');
  }
}

/** Replicates without GTID_ONLY, as a channel does that an earlier release has created. */
export async function followWithPositions({ server }: SandboxMember, { source }: SandboxMember) {
  await server.sql.resetReplica();
  await server.sql.execute(
    'create a channel',
    "CHANGE REPLICATION SOURCE TO SOURCE_HOST='127.0.0.1'",
  );
  await server.sql.follow(source, { acknowledge: true });
}

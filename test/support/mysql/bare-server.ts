/** A mysqld of any series without an agent, such as the source of a migration. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readFile, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { MysqlInstallation } from '@radondb/binaries';
import type { ServerLogin } from '@radondb/mysql/client';
import { SOURCE_PRIVILEGES } from '../../../lib/migration/src/check/server-rules.ts';
import { DROP_CHECKPOINTS } from '../../../lib/migration/src/load/checkpoints.ts';
import { freePorts } from '../machine/ports.ts';
import mysql, { type Connection } from './mysql2.ts';
import { eventually } from './mysqld-sandbox.ts';

const TEMPLATES = join(import.meta.dirname, '../../../.build/mysqld-templates');
const GTIDS = ['--log-bin=binlog', '--gtid-mode=ON', '--enforce-gtid-consistency=ON'];

/** The settings of a member that matter to a copy. */
export const LIKE_A_MEMBER = [
  '--read-only=ON',
  '--partial-revokes=ON',
  '--event-scheduler=OFF',
  '--log-bin-trust-function-creators=ON',
  '--disabled-storage-engines=MyISAM,MRG_MYISAM,ARCHIVE,CSV,MEMORY',
];

export type BareServer = Awaited<ReturnType<typeof startBareServer>>;

export async function startBareServer(
  installation: MysqlInstallation,
  options: string[] = [],
  env = process.env,
) {
  const base = [
    ...installation.mysqld.args,
    '--no-defaults',
    ...installation.serverArgs,
    ...(process.getuid?.() === 0 ? ['--user=root'] : []),
    '--innodb-buffer-pool-size=64M',
    '--loose-mysqlx=0',
  ];
  const directory = await mkdtemp(join(tmpdir(), 'radondb-bare-'));
  const data = join(directory, 'data');
  await cp(await template(installation, base), data, { recursive: true });
  const [port] = await freePorts(1);
  const log = join(directory, 'error.log');
  const place = [
    `--datadir=${data}`,
    `--port=${port}`,
    `--server-id=${port}`,
    `--log-error=${log}`,
  ];
  const local = ['--bind-address=127.0.0.1', '--socket=mysql.sock', '--pid-file=mysqld.pid'];
  const start = () =>
    spawn(installation.mysqld.file, [...base, ...place, ...local, ...GTIDS, ...options], {
      stdio: 'ignore',
      env,
    });
  let child = start();
  let exited = once(child, 'exit');
  const root: ServerLogin = {
    host: '127.0.0.1',
    port,
    user: 'root',
    password: '',
    tls: { mode: 'Disabled' },
  };
  const connections: Connection[] = [];
  const connect = async ({ user, password }: { user: string; password: string } = root) => {
    const connection = await mysql.createConnection({
      host: root.host,
      port,
      user,
      password,
      charset: 'UTF8MB4_GENERAL_CI',
      rowsAsArray: true,
      dateStrings: true,
      jsonStrings: true,
      supportBigNumbers: true,
    });
    connections.push(connection.on('error', () => {}));
    return connection;
  };
  const kill = async () => {
    child.kill('SIGKILL');
    await exited;
    // After the driver's own `destroy`, a statement in progress would neither succeed nor fail.
    for (const { connection } of connections.splice(0)) connection.stream.destroy();
  };
  const close = async () => {
    await kill();
    await rm(directory, { recursive: true, force: true });
  };
  const answers = async () => {
    if (child.exitCode !== null) throw new Error(await readFile(log, 'utf8'));
    return (await connect().catch(() => null)) !== null;
  };
  await eventually('mysqld answers', answers, 120_000).catch(async (error) => {
    await close();
    throw error;
  });
  let [session] = connections;
  /** As root. Returns the rows of the last statement. */
  const sql = async (...statements: string[]) => {
    let rows: unknown;
    for (const statement of statements) [rows] = await session.query(statement);
    return rows as unknown[][];
  };
  const is57 = installation.version.startsWith('5.');
  const isOld = is57 || installation.version.startsWith('8.0');
  const reset = isOld ? 'RESET MASTER' : 'RESET BINARY LOGS AND GTIDS';
  return {
    root,
    get session() {
      return session;
    },
    get pid() {
      return child.pid;
    },
    kill,
    /** After `kill`, on the same data and port. */
    async restart() {
      child = start();
      exited = once(child, 'exit');
      await eventually('mysqld answers again', answers, 300_000);
      [session] = connections;
    },
    is57,
    connect,
    sql,
    close,
    gtids: async () =>
      String((await sql('SELECT @@GLOBAL.gtid_executed'))[0][0]).replaceAll('\n', ''),
    /** An account with exactly the privileges that a migration needs. */
    async migrationAccount(): Promise<ServerLogin> {
      const login = { ...root, user: 'migration', password: 'Pass-w0rd' };
      await sql(
        `CREATE USER IF NOT EXISTS migration IDENTIFIED BY '${login.password}'`,
        `GRANT ${SOURCE_PRIVILEGES.join(', ')} ON *.* TO migration`,
      );
      return login;
    },
    /** Also the checkpoints of a copy, so that the next one starts from nothing. */
    forgetTransactions: () => sql('STOP REPLICA', 'RESET REPLICA ALL', DROP_CHECKPOINTS, reset),
    /** Replicates what follows `gtids`, except for accounts. */
    follow: (source: ServerLogin, gtids: string) =>
      sql(
        `SET GLOBAL gtid_purged = '${gtids}'`,
        `CHANGE REPLICATION SOURCE TO SOURCE_HOST = '${source.host}', SOURCE_PORT = ${source.port}, SOURCE_USER = '${source.user}',
          SOURCE_PASSWORD = '${source.password}', SOURCE_AUTO_POSITION = 1, SOURCE_SSL = 0, GET_SOURCE_PUBLIC_KEY = 1`,
        "CHANGE REPLICATION FILTER REPLICATE_WILD_IGNORE_TABLE = ('mysql.%') FOR CHANNEL ''",
        'START REPLICA',
      ),
  };
}

async function template(installation: MysqlInstallation, args: string[]): Promise<string> {
  const folder = join(TEMPLATES, `bare-${installation.version}`);
  if (existsSync(folder)) return folder;
  await mkdir(TEMPLATES, { recursive: true });
  const made = await mkdtemp(`${folder}-`);
  await promisify(execFile)(installation.mysqld.file, [
    ...args,
    '--initialize-insecure',
    `--datadir=${made}`,
  ]);
  await rm(join(made, 'auto.cnf'));
  // Another test may have been faster.
  await rename(made, folder).catch(() => rm(made, { recursive: true }));
  return folder;
}

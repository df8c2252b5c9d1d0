/** Runs sysbench against one server. */
import { execFile } from 'node:child_process';
import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import mysql from '../../test/support/mysql/mysql2.ts';

export interface Login {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly password: string;
  readonly database: string;
  readonly ssl?: object;
}

/** The number of client threads that saturates each workload. */
export const THREADS: Readonly<Record<string, number>> = { oltp_insert: 64, oltp_write_only: 32 };

export interface Load {
  readonly workload: string;
  readonly seconds: number;
  readonly tableSize: number;
  /** Default: from `THREADS`. */
  readonly threads?: number;
  /** Transactions per second; 0 for as many as possible. */
  readonly rate: number;
}

export async function prepare(login: Login, tableSize: number): Promise<void> {
  await sysbench(login, ['oltp_write_only', `--table-size=${tableSize}`, '--threads=4', 'prepare']);
}

/** Returns the number of transactions that were committed. */
export async function run(login: Login, load: Load, signal?: AbortSignal): Promise<number> {
  const args = [
    load.workload,
    `--table-size=${load.tableSize}`,
    `--threads=${load.threads ?? THREADS[load.workload]}`,
    `--time=${load.seconds}`,
    `--rate=${load.rate}`,
    '--rand-type=uniform',
    'run',
  ];
  const output = await sysbench(login, args, signal);
  const [, count] = /transactions:\s+(\d+)/.exec(output) ?? [];
  if (count === undefined) throw new Error(`sysbench reported no result:\n${output}`);
  return Number(count);
}

async function sysbench(login: Login, args: string[], signal?: AbortSignal): Promise<string> {
  // The password goes into a private file, because any user can read a command line.
  const folder = await mkdtemp(join(tmpdir(), 'radondb-sysbench-'));
  const file = join(folder, 'sysbench.cnf');
  const common = [
    `--config-file=${file}`,
    `--mysql-host=${login.host}`,
    `--mysql-port=${login.port}`,
    `--mysql-user=${login.user}`,
    `--mysql-db=${login.database}`,
    `--mysql-ssl=${login.ssl === undefined ? 'off' : 'on'}`,
    '--tables=4',
  ];
  try {
    await writeFile(file, `mysql-password=${login.password}\n`);
    if (login.ssl !== undefined) await linkCertificates(login, folder);
    return (await promisify(execFile)('sysbench', [...common, ...args], { signal, cwd: folder }))
      .stdout;
  } catch (error) {
    if (error.code === 'ENOENT') throw new Error('sysbench is not installed', { cause: error });
    throw new Error(`sysbench failed: ${error.stdout?.slice(-500)}${error.stderr}`);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** For TLS, sysbench needs a client certificate under fixed names. It gets that of the local server. */
async function linkCertificates(login: Login, folder: string): Promise<void> {
  const connection = await mysql.createConnection(login);
  const [[files]] = await connection
    .query('SELECT @@ssl_ca AS cacert, @@ssl_cert AS `client-cert`, @@ssl_key AS `client-key`')
    .finally(() => connection.destroy());
  for (const [name, path] of Object.entries(files))
    await symlink(path, join(folder, `${name}.pem`));
}

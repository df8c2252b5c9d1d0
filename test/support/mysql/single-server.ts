/** One real mysqld that the `radondb` command takes for the primary of a local cluster, "demo". */
import assert from 'node:assert/strict';
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFile, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { clientCnf } from '@radondb/api';
import type { MysqlInstallation } from '@radondb/binaries';
import { clusterLayout, openDataFolder } from '@radondb/local-runtime';
import { openMysqldSandbox } from './mysqld-sandbox.ts';

export const CLI = [
  '--conditions=@radondb/source',
  fileURLToPath(new URL('../../../cli/src/main.ts', import.meta.url)),
];

/** The settings of a new cluster that matter to a dump. */
const CLUSTER_SETTINGS = [
  'log-bin-trust-function-creators=ON',
  'disabled-storage-engines=MyISAM,MRG_MYISAM,ARCHIVE,CSV,MEMORY',
];

export type SingleServer = Awaited<ReturnType<typeof openSingleServer>>;

export async function openSingleServer(
  installation: MysqlInstallation,
  myCnf: string[] = [],
  replicas: string[] = [],
) {
  const sandbox = await openMysqldSandbox(installation, { myCnf: [...CLUSTER_SETTINGS, ...myCnf] });
  const [member, ...others] = await sandbox.cluster(['demo-0', ...replicas]);
  const { application } = sandbox.credentials;
  const { port } = member.config.listen.mysql;
  const data = join(sandbox.directory, 'data');
  const files = clusterLayout(await openDataFolder(data), 'demo');
  await mkdir(files.members, { recursive: true });
  for (const replica of others) await replica.server.sql.open(true);
  const readPort = (others[0] ?? member).config.listen.mysql.port;
  const ports = { primary: port, replicas: readPort, members: { 'demo-0': port } };
  await writeFile(files.stateFile, JSON.stringify({ format: 2, members: ['demo-0'], ports }));
  await writeFile(files.credentialsFile, JSON.stringify(application));
  await copyFile(member.config.tls.caFile, files.caFile);
  const login = { ...application, host: '127.0.0.1', port, caFile: files.caFile };
  await writeFile(files.clientFile, clientCnf(login), { mode: 0o600 });
  const client = await member.client(application.user, application.password);
  const start = (...args: string[]) => spawn(process.execPath, [...CLI, ...args, '--data', data]);
  return {
    directory: sandbox.directory,
    data,
    member,
    replicas: others,
    credentials: sandbox.credentials,
    login,
    clientFile: files.clientFile,
    start,
    radondb: (args: string[], input?: string | Buffer) => finish(start(...args), input ?? ''),
    /** Runs mysql or mysqldump with the generated client file. */
    stock: (program: 'mysql' | 'mysqldump', args: string[], input?: string | Buffer) => {
      const command = installation[program];
      assert.ok(command, `${program} is not installed beside mysqld`);
      const all = [...command.args, `--defaults-file=${files.clientFile}`, ...args];
      return finish(spawn(command.file, all), input ?? '');
    },
    /** As the application account. Each row is an array. */
    sql: async (sql: string) => (await client.query({ sql, rowsAsArray: true }))[0] as unknown[][],
    close: () => sandbox.close(),
  };
}

/** Waits for a process and collects its output. Without `input`, standard input stays open. */
export async function finish(child: ChildProcessWithoutNullStreams, input?: string | Buffer) {
  const chunks: Buffer[] = [];
  let err = '';
  child.stdout.on('data', (chunk) => chunks.push(chunk));
  child.stderr.on('data', (chunk) => {
    err += chunk;
  });
  child.stdin.on('error', () => {});
  if (input !== undefined) child.stdin.end(input);
  const [code] = await once(child, 'close');
  const bytes = Buffer.concat(chunks);
  return { code, bytes, out: bytes.toString(), err };
}

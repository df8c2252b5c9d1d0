/** A mysqld that runs on another directory than the member's data, for a clone or a load. */
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { wholeNumber } from '@radondb/api/my-cnf';
import { FEW_THREADS, type MysqldProcess, runServer, stopServer } from '@radondb/mysql/server';
import type { AgentConfig, AgentCredentials } from '../../../config/agent-config.ts';
import { containerLimits } from '../../../config/container-limits.ts';
import { removeInitFile, withInitStatements } from '../accounts/init-file.ts';
import { passwordResetStatements } from '../accounts/password-reset.ts';
import { type MysqldLayout, SOCKET_FILE } from '../layout.ts';
import type { MysqldSqlAdapter } from '../sql/mysqld-sql.ts';
import { startArgs } from './server-args.ts';

const MIB = 1024 ** 2;
/** How long a start may go without progress. */
const START_MS = 600_000;
const DEFAULT_POOL_BYTES = 128 * MIB;
/** The memory of the agent and two servers, without their buffer pools. */
const OVERHEAD_BYTES = 1_280 * MIB;

export interface ServerContext {
  readonly config: AgentConfig;
  readonly credentials: AgentCredentials;
  readonly layout: MysqldLayout;
  readonly signal: AbortSignal;
  /** Without a socket, it connects to whichever server listens on the admin port. */
  readonly connection: (dataFolder: string, socketPath?: string) => MysqldSqlAdapter;
  /** They override the member's settings. */
  readonly args?: readonly string[];
}

/**
 * Gives `work` a context whose servers can run beside the member's mysqld. They have no port, a
 * small buffer pool, and their own error log, because the member's is parsed after each recovery.
 */
export async function isolated<Context extends ServerContext, T>(
  context: Context,
  work: (context: Context) => Promise<T>,
): Promise<T> {
  const { layout, config } = context;
  // The path of a socket is limited to 107 bytes, so it cannot be below the data.
  const folder = await mkdtemp(path.join(tmpdir(), 'radondb-'));
  const socket = path.join(folder, SOCKET_FILE);
  try {
    await rm(layout.cloneLog, { force: true });
    return await work({
      ...context,
      layout: { ...layout, log: layout.cloneLog },
      connection: (dataFolder: string) => context.connection(dataFolder, socket),
      args: [
        '--skip-networking',
        `--socket=${socket}`,
        `--tmpdir=${folder}`,
        `--log-error=${layout.cloneLog}`,
        `--innodb-buffer-pool-size=${(await poolBytes(config)).isolated}`,
        '--innodb-buffer-pool-instances=1',
        ...FEW_THREADS,
        '--innodb-buffer-pool-load-at-startup=OFF',
        '--innodb-buffer-pool-dump-at-shutdown=OFF',
      ],
    });
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Whether the container's memory limit allows the member's mysqld beside an isolated server. */
export async function hasMemoryForTwoServers(config: AgentConfig): Promise<boolean> {
  const { memoryBytes } = containerLimits();
  if (memoryBytes === undefined) return true;
  const pools = await poolBytes(config);
  return pools.member + pools.isolated + OVERHEAD_BYTES <= memoryBytes;
}

async function poolBytes(config: AgentConfig): Promise<{ member: number; isolated: number }> {
  // mysqld itself reports a my.cnf that it cannot read.
  const myCnf = await readFile(config.mysqld.configFile, 'utf8').catch(() => '');
  const size = [...myCnf.matchAll(/^(?:loose_)?innodb_buffer_pool_size *= *(\S+)/gm)].at(-1)?.[1];
  const member = Number(wholeNumber(size ?? '') ?? DEFAULT_POOL_BYTES);
  const eighth = Math.max(DEFAULT_POOL_BYTES, Math.floor(member / 8));
  return { member, isolated: Math.min(member, eighth) };
}

/** Runs a server on a data directory for the duration of `work`. */
export async function withServer<T>(
  context: ServerContext,
  server: {
    readonly folder: string;
    readonly mode: 'closed' | 'scratch';
    readonly end: 'kill' | 'stop';
    readonly args?: readonly string[];
    /** They run before the first login, outside the binlog. */
    readonly statements?: readonly string[];
    readonly patienceMs?: number;
  },
  work: (sql: MysqldSqlAdapter, pid: number) => Promise<T>,
): Promise<T> {
  const { config, layout, signal } = context;
  const { folder, mode, args = [], statements = [], patienceMs = START_MS } = server;
  // The data can be older than the passwords, as that of a snapshot or an interrupted load.
  const all = await withInitStatements(
    [...startArgs(config, folder, mode), ...(context.args ?? []), ...args],
    [...statements, ...passwordResetStatements(context.credentials)],
    `${folder}.sql`,
  );
  const sql = context.connection(folder);
  let child: MysqldProcess | null = null;
  const onAbort = (): void => child?.signal('SIGKILL');
  signal.addEventListener('abort', onAbort, { once: true });
  try {
    child = await runServer({
      config,
      args: all,
      logFile: layout.log,
      deadlineMs: patienceMs,
      signal,
      connect: async (deadlineMs) => await sql.connect(deadlineMs),
    });
    await removeInitFile(all);
    signal.throwIfAborted();
    const result = await work(sql, child.pid);
    if (server.end === 'kill') return result;
    await sql.disconnectBeforeShutdown();
    const exit = await stopServer(child, { signal });
    if (exit.code === 0) return result;
    throw new Error(`mysqld did not shut down cleanly (${exit.signal ?? `code ${exit.code}`})`);
  } finally {
    signal.removeEventListener('abort', onAbort);
    await sql.close();
    child?.signal('SIGKILL');
    await child?.exited;
  }
}

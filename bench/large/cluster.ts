/** A local cluster with the production settings, in which each member has its own disk and boot ID. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { ADMIN_PORT } from '@radondb/api';
import { connectRuntime, dataFolderLayout, type RuntimeClient } from '@radondb/local-runtime';
import { MysqlConnection } from '@radondb/mysql/checker';
import { type LogRecord, parseAgentLog } from '../../test/chaos/agent-log.ts';
import { processesOf } from '../../test/chaos/process-check.ts';
import { runCommand } from '../../test/chaos/run-command.ts';
import { agentPassword } from '../../test/support/cluster/agent-login.ts';
import { Profile } from '../../test/support/cluster/profile.ts';
import type { Status } from '../../test/support/cluster/radondb-command.ts';
import { eventually } from '../../test/support/wait.ts';
import type { Login } from '../../test/support/workloads/steady-writer.ts';
import { Disk, run } from './disk.ts';

export const MEMBERS = ['demo-0', 'demo-1', 'demo-2'];
const RADONDB = join(import.meta.dirname, '../../bin/radondb');
const PROFILE = new Profile({ settings: 'production' });

export interface ClusterOptions {
  readonly folder: string;
  readonly poolMiB: number;
  /** For each wait and command. */
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

export class Cluster {
  readonly data: string;
  readonly disks: Readonly<Record<string, Disk>>;
  readonly hosts: Record<string, string> = {};
  login: Login;
  runtime: RuntimeClient;
  readonly #options: ClusterOptions;
  #password = '';

  constructor(options: ClusterOptions) {
    this.#options = options;
    this.data = this.#path('data');
    const diskOf = (name: string) =>
      new Disk(this.#path(`${name}.img`), join(this.data, 'clusters/demo/members', name));
    this.disks = Object.fromEntries(MEMBERS.map((name) => [name, diskOf(name)]));
    assert.ok(processesOf(this.data).length === 0, `A cluster is still running in ${this.data}`);
  }

  async attach(): Promise<void> {
    const flags = ['-shared', '-fPIC', '-Wall', `-DFOLDER="${this.#options.folder}"`];
    await run('cc', ...flags, '-o', this.#path('node.so'), join(import.meta.dirname, 'node.c'));
    for (const name of MEMBERS) this.powerOn(name);
    if (!existsSync(this.#path('demo-0.img'))) {
      // A data folder must be empty at its first start, so the members move to their disks later.
      await this.start();
      await this.radondb('down');
      for (const name of MEMBERS) {
        const log = join(this.disks[name].folder, 'logs/agent.log');
        rmSync(log);
        symlinkSync(this.#path(`agents/${name}.log`), log);
      }
    }
    mkdirSync(this.#path('agents'), { recursive: true });
    for (const name of MEMBERS) {
      writeFileSync(this.#path(`agents/${name}.log`), '');
      await this.disks[name].attach();
    }
  }

  async start(): Promise<void> {
    const { poolMiB } = this.#options;
    const memory = `${Math.max(2 * poolMiB, 4096)}Mi`;
    const config = { innodb_buffer_pool_size: `${poolMiB}M` };
    const mysql = { config, resources: { requests: { memory }, limits: { memory } } };
    const spec = PROFILE.spec({ replicas: MEMBERS.length, mysql });
    const file = this.#path('cluster.json');
    const metadata = { name: 'demo' };
    writeFileSync(
      file,
      JSON.stringify({ apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', metadata, spec }),
    );
    await this.operate('up', '--detach', '--file', file);
    this.runtime = await connectRuntime(dataFolderLayout(this.data));
    const { host, port, user, password, database } = JSON.parse(
      await this.radondb('credentials', 'demo', '--format', 'json'),
    );
    this.login = { host, port, user, password, database, ...PROFILE.client };
    this.#password = agentPassword(this, MEMBERS[0]);
    for (const { name, local } of (await this.status()).members)
      this.hosts[name] = local.mysqlAddress.split(':')[0];
  }

  async close(): Promise<void> {
    try {
      if (processesOf(this.data).length > 0) await this.radondb('down');
    } finally {
      this.#kill(processesOf(this.data));
      await Promise.all(Object.values(this.disks).map((disk) => disk.detach()));
    }
  }

  async radondb(...args: string[]): Promise<string> {
    const { timeoutMs, signal } = this.#options;
    const { code, stdout, stderr } = await runCommand(RADONDB, args, {
      env: {
        ...process.env,
        RADONDB_DATA: this.data,
        RADONDB_LOCAL_BACKUPS: 'off',
        LD_PRELOAD: this.#path('node.so'),
      },
      deadlineMs: timeoutMs + 10_000,
      signal,
    });
    assert.ok(code === 0, `radondb ${args.join(' ')} failed: ${(stdout + stderr).slice(-600)}`);
    return stdout;
  }

  /** Runs a command that waits for its result. */
  async operate(...args: string[]): Promise<void> {
    await this.radondb(...args, '--timeout', `${this.#options.timeoutMs}ms`);
  }

  async status(): Promise<Status> {
    return (await this.runtime.clusters())[0].status;
  }

  async until(what: string, look: () => unknown): Promise<void> {
    const { timeoutMs, signal } = this.#options;
    await eventually(what, () => signal.aborted || look(), { withinMs: timeoutMs, everyMs: 250 });
    signal.throwIfAborted();
  }

  /** With the agent's account, which also reaches a server in offline_mode. */
  async connect(name: string, statementMs: number): Promise<MysqlConnection> {
    const login = {
      host: this.hosts[name],
      port: ADMIN_PORT,
      user: 'radondb_agent',
      password: this.#password,
    };
    return await MysqlConnection.open(
      { ...login, ...PROFILE.client },
      { connectMs: 10_000, statementMs },
    );
  }

  async query(name: string, sql: string): ReturnType<MysqlConnection['rows']> {
    this.#options.signal.throwIfAborted();
    const connection = await this.connect(name, this.#options.timeoutMs);
    return await connection.rows(sql).finally(() => connection.close());
  }

  limit(rate: number): void {
    for (const disk of Object.values(this.disks)) disk.limit(rate);
  }

  log(name: string, sinceUnixMs: number): readonly LogRecord[] {
    return parseAgentLog(readFileSync(this.#path(`agents/${name}.log`), 'utf8'), sinceUnixMs);
  }

  crash(name: string): void {
    this.#kill(this.#processes(name).filter(({ words }) => words.includes('--datadir=')));
  }

  async powerOff(name: string): Promise<void> {
    rmSync(this.#path(`${name}.boot`));
    this.#kill(this.#processes(name));
    await this.disks[name].losePower();
  }

  /** Returns the boot ID, which is new if the node was off. */
  powerOn(name: string): string {
    const file = this.#path(`${name}.boot`);
    if (!existsSync(file)) {
      writeFileSync(`${file}.new`, randomUUID());
      renameSync(`${file}.new`, file);
    }
    return readFileSync(file, 'utf8');
  }

  #processes(name: string): ReturnType<typeof processesOf> {
    return processesOf(this.data).filter(({ words }) => words.includes(`/${name}/`));
  }

  #kill(processes: readonly { pid: number }[]): void {
    for (const { pid } of processes) {
      try {
        process.kill(pid, 'SIGKILL');
      } catch (error) {
        if (error.code !== 'ESRCH') throw error;
      }
    }
  }

  #path(name: string): string {
    return join(this.#options.folder, name);
  }
}

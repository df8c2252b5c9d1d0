/** The command `radondb` on a data folder of its own, as a test uses it. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { containsGtids, type MysqlCluster, parseGtidSet } from '@radondb/api';
import { runCli } from '../../../cli/test/run-cli.ts';
import { keepLogs } from '../../chaos/save-logs.ts';
import { CleanUpGuard } from '../machine/clean-up-guard.ts';
import { waiting } from '../wait.ts';
import type { Login } from '../workloads/steady-writer.ts';
import { Profile, type ProfileOptions } from './profile.ts';

const MAIN = fileURLToPath(new URL('../../../cli/src/main.ts', import.meta.url));
const SOURCE = '--conditions=@radondb/source';
const COMMAND_MS = 240_000;

export interface Ended {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

export type Status = NonNullable<MysqlCluster['status']>;

function outputOf(args: readonly string[], { code, out, err }: Ended): string {
  assert.equal(code, 0, `radondb ${args.join(' ')}: ${out}${err}`);
  return out;
}

/** One cluster called demo below one temporary folder. */
export class DemoCluster {
  readonly folder = mkdtempSync(join(tmpdir(), 'radondb-test-'));
  readonly data = join(this.folder, 'data');
  /** The entry point that commands run; another version's may be put here. */
  main = MAIN;
  readonly profile: Profile;
  readonly #env: NodeJS.ProcessEnv;
  readonly #guard: CleanUpGuard;

  /** @param env beside that of this process; RADONDB_LOCAL_BACKUPS: 'on' or 'manual' adds backups */
  constructor(env: NodeJS.ProcessEnv = {}, profile: ProfileOptions = {}) {
    this.profile = new Profile(profile);
    this.#env = {
      ...process.env,
      RADONDB_MYSQL_SOURCES: 'none',
      RADONDB_DATA: this.data,
      RADONDB_LOCAL_BACKUPS: 'off',
      ...env,
    };
    const down = [process.execPath, SOURCE, MAIN, 'down', '--delete'];
    this.#guard = new CleanUpGuard(this.folder, down, this.#env);
  }

  /** For variables that depend on `folder`. They apply to later commands. */
  setEnv(env: NodeJS.ProcessEnv): void {
    Object.assign(this.#env, env);
  }

  /** Runs a command in a process of its own. */
  async run(...given: string[]): Promise<Ended> {
    const { args, env } =
      given[0] === 'up'
        ? await this.profile.up(given, this.#env, this.folder)
        : { args: given, env: this.#env };
    return await new Promise((resolve) => {
      execFile(
        process.execPath,
        [SOURCE, this.main, ...args],
        { env, timeout: COMMAND_MS },
        (error, out, err) => {
          const code = error === null ? 0 : typeof error.code === 'number' ? error.code : -1;
          resolve({ code, out, err });
        },
      );
    });
  }

  /** Standard output of a command that must end with 0. */
  async ok(...args: string[]): Promise<string> {
    return outputOf(args, await this.run(...args));
  }

  /** Runs a command in this process, which leaves the processors to the cluster. Another version needs its own. */
  async inProcess(...args: string[]): Promise<Ended> {
    return this.main === MAIN ? await runCli(args, this.#env) : await this.run(...args);
  }

  /** Like `ok`, but in this process. Use it for anything that is polled. */
  async read(...args: string[]): Promise<string> {
    return outputOf(args, await this.inProcess(...args));
  }

  async status(cluster = 'demo'): Promise<Status> {
    return JSON.parse(await this.read('status', cluster, '-o', 'json')).status;
  }

  /** The application account at the write endpoint, with TLS if the profile requires it. */
  async login(cluster = 'demo'): Promise<Login> {
    const printed = await this.read('credentials', cluster, '--format', 'json');
    const { host, port, user, password, database } = JSON.parse(printed);
    return { host, port, user, password, database, ...this.profile.client };
  }

  async member(name: string) {
    const found = (await this.status()).members?.find((m) => m.name === name);
    assert.ok(found?.local !== undefined, `no member ${name}`);
    return { ...found, local: found.local };
  }

  /** The next status that names a primary. A status names none while mysqld is paused for a lease. */
  async statusWithPrimary(): Promise<Status> {
    return await this.eventually('the status names a primary', async () => {
      const status = await this.status();
      return status.primary !== undefined && status;
    });
  }

  async primary() {
    return await this.member((await this.statusWithPrimary()).primary);
  }

  /** Names of the members that are not primary, in order. */
  async replicas(): Promise<readonly string[]> {
    const { primary, members } = await this.statusWithPrimary();
    return (members ?? []).map((m) => m.name).filter((name) => name !== primary);
  }

  async sql(text: string, ...options: string[]): Promise<string> {
    return (
      await this.ok('mysql', 'demo', ...options, '--', '--skip-column-names', '-e', text)
    ).trim();
  }

  /** Until all members are there and have executed the same. */
  async whole(deadlineMs = 120_000): Promise<void> {
    await this.eventually(
      'all members, equal',
      async () => {
        const { readyMembers, replicas, members } = await this.status();
        const sets = new Set(
          (members ?? []).map((m) => String(parseGtidSet(m.gtidExecuted ?? ''))),
        );
        return readyMembers === `${replicas}/${replicas}` && sets.size === 1;
      },
      deadlineMs,
    );
  }

  /** Replaces `whole` beside a writer, because the members report at different moments. */
  async caughtUp(deadlineMs = 120_000): Promise<void> {
    const executed = parseGtidSet((await this.sql('SELECT @@gtid_executed')).replaceAll('\\n', ''));
    const hasAll = (it) => containsGtids(parseGtidSet(it.gtidExecuted ?? ''), executed);
    const isCaughtUp = async () => {
      const { readyMembers, replicas, members } = await this.status();
      return readyMembers === `${replicas}/${replicas}` && members.every(hasAll);
    };
    await this.eventually('all members have caught up', isCaughtUp, deadlineMs);
  }

  readonly eventually = waiting({
    everyMs: 200,
    explain: async () => (await this.inProcess('status')).out,
  });

  async close(): Promise<void> {
    await keepLogs(this.folder);
    await this.run('down', '--delete');
    rmSync(this.folder, { recursive: true, force: true });
    this.#guard.dismiss();
  }
}

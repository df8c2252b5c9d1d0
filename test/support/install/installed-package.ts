/** The package as a user installs it: an empty prefix, an empty home and the host's own Node. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { basename, delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { userCacheDir } from '@radondb/binaries/cache';
import { CleanUpGuard } from '../machine/clean-up-guard.ts';

export const ROOT = fileURLToPath(new URL('../../../', import.meta.url));

export class Installation {
  readonly folder = mkdtempSync(join(tmpdir(), 'radondb-install-'));
  readonly #home = join(this.folder, 'home');
  readonly #prefix = join(this.folder, 'prefix');
  readonly #logs = join(this.folder, 'npm-logs');
  readonly env: NodeJS.ProcessEnv;
  readonly #guard: CleanUpGuard;

  constructor() {
    const inherited = Object.entries(process.env).filter(
      ([name]) =>
        !/^(npm_|XDG_|NODE$|NODE_(OPTIONS|COMPILE_CACHE|TEST)|RADONDB_(?!MYSQLD$))/i.test(name),
    );
    const path = (process.env['PATH'] ?? '').split(delimiter);
    const hostPath = path.filter((it) => !it.includes('node_modules'));
    this.env = {
      ...Object.fromEntries(inherited),
      HOME: this.#home,
      RADONDB_MYSQL_SOURCES: 'none',
      PATH: [join(this.#prefix, 'bin'), ...hostPath].join(delimiter),
      npm_config_prefix: this.#prefix,
      npm_config_logs_dir: this.#logs,
      npm_config_logs_max: '100',
      npm_config_audit: 'false',
      npm_config_update_notifier: 'false',
      // The registry of this machine, and its download cache.
      npm_config_userconfig: process.env['npm_config_userconfig'] ?? join(homedir(), '.npmrc'),
      npm_config_cache: process.env['npm_config_cache'] ?? join(homedir(), '.npm'),
      npm_config_prefer_offline: 'true',
    };
    // Only the MySQL download is shared, because it takes minutes and has tests of its own.
    const [shared, own] = [userCacheDir(process.env), userCacheDir(this.env)];
    mkdirSync(own, { recursive: true });
    for (const name of existsSync(shared) ? readdirSync(shared) : [])
      if (/^(mysql|series)-/.test(name)) symlinkSync(join(shared, name), join(own, name));
    const down = [join(this.#prefix, 'bin/radondb'), 'down', '--delete'];
    this.#guard = new CleanUpGuard(this.folder, down, this.env);
  }

  /** Standard output of a command that must succeed. */
  async run(command: readonly string[], cwd = '/'): Promise<string> {
    const [file = '', ...args] = command;
    const options = { cwd, env: this.env, timeout: 600_000 };
    return (await promisify(execFile)(file, args, options)).stdout;
  }

  /** What a fresh clone has, with uncommitted changes and without node_modules. */
  async copySources(): Promise<string> {
    const copy = join(this.folder, 'sources');
    const files = await this.run(['git', 'ls-files', '-zco', '--exclude-standard'], ROOT);
    for (const file of files.split('\0').filter((it) => it && existsSync(join(ROOT, it)))) {
      mkdirSync(join(copy, file.slice(0, -basename(file).length)), { recursive: true });
      copyFileSync(join(ROOT, file), join(copy, file));
    }
    return copy;
  }

  assertNothingOfOursWasFetched(): void {
    const logs = readdirSync(this.#logs).map((it) => readFileSync(join(this.#logs, it), 'utf8'));
    const requests = logs.flatMap((log) => log.match(/^\d+ http .*https?:\/\/.*$/gm) ?? []);
    assert.ok(
      requests.some((it) => it.includes('mysql2')),
      'the logs list the requests',
    );
    assert.deepEqual(
      requests.filter((it) => /radondb/i.test(it)),
      [],
    );
  }

  /** Starts the default cluster from the root directory and runs the hint that it prints. */
  async assertClusterStarts(): Promise<void> {
    const output = await this.run(['radondb', 'up', '--detach']);
    assert.doesNotMatch(output, /npm/);
    const connect = /^\s*Connect\s+(radondb mysql demo)$/m.exec(output)?.[1];
    assert.ok(connect, output);
    const sql = 'CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (42); SELECT id FROM t';
    assert.equal(await this.run([...connect.split(' '), '--', '-N', '-e', sql]), '42\n');
    const { status } = JSON.parse(await this.run(['radondb', 'status', 'demo', '-o', 'json']));
    assert.equal(status.conditions.find(({ type }) => type === 'Ready').status, 'True');
    const kubeconfig = /--kubeconfig (\S+)/.exec(output)![1];
    const plugin = await this.run(['kubectl-radondb', 'status', '--kubeconfig', kubeconfig]);
    assert.match(plugin, /demo/);
    assert.match(await this.run(['kubectl_complete-radondb', 'swi']), /^switchover/);
  }

  async close(): Promise<void> {
    await this.run(['radondb', 'down', '--delete']).catch(() => {});
    rmSync(this.folder, { recursive: true, force: true });
    this.#guard.dismiss();
  }
}

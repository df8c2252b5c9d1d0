/** What the rows share: one cluster with the production settings, its bucket, and the programs. */
import assert from 'node:assert/strict';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { MysqlInstallation } from '@radondb/binaries';
import { startMinio } from '../../test/support/backup/minio.ts';
import { createKeys, findArchived } from '../../test/support/backup/restore-demo.ts';
import { adminOf } from '../../test/support/cluster/agent-login.ts';
import { connectMysql } from '../../test/support/cluster/profile.ts';
import { DemoCluster } from '../../test/support/cluster/radondb-command.ts';
import type { Connection } from '../../test/support/mysql/mysql2.ts';
import { Site } from '../../test/support/sites/site.ts';
import type * as Inputs from './inputs.ts';
import { type CommandUsage, Meter, run, type Usage } from './measure.ts';

export interface Trial {
  ours(): Promise<Usage>;
  plain?(): Promise<Usage>;
}

export interface Row {
  readonly name: string;
  /** The usual size. */
  readonly size: number;
  readonly isStreaming?: boolean;
  /** It runs without the shared cluster. */
  readonly isAlone?: boolean;
  /** @param cleanUp is disposed of after the last pair */
  prepare(bench: Bench, size: number, cleanUp: AsyncDisposableStack): Promise<Trial>;
}

const RADONDB = join(import.meta.dirname, '../../bin/radondb');

/** Resolves to the rows of the last statement. */
async function runAndEnd(session: Connection, statements: readonly string[]) {
  let rows = [];
  try {
    for (const sql of statements) [rows] = await session.query({ sql, rowsAsArray: true });
  } finally {
    await session.end();
  }
  return rows;
}

export class Bench implements AsyncDisposable {
  readonly meter = new Meter();
  readonly inputs: typeof Inputs;
  readonly installation: MysqlInstallation;
  site!: Site;
  readonly #folder = mkdtempDisposableSync(join(tmpdir(), 'radondb-scale-'));
  /** For a script, a manifest or a dump. */
  readonly file = join(this.#folder.path, 'input');
  #running: AsyncDisposableStack | null = null;
  #backups = 0;
  #marks = 0;

  constructor(inputs: typeof Inputs, installation: MysqlInstallation) {
    this.inputs = inputs;
    this.installation = installation;
  }

  get demo(): DemoCluster {
    return this.site.runtime;
  }

  /** Starts the cluster if necessary, and leaves it with the empty database `bench`. */
  async reset(): Promise<void> {
    if (this.#running === null) await this.#start();
    const names = await this.sql(["SHOW DATABASES LIKE 'bench%'"], 'information_schema');
    const drops = names.map(([name]) => `DROP DATABASE \`${name}\``);
    await this.sql([...drops, 'CREATE DATABASE bench'], 'information_schema');
  }

  async #start(): Promise<void> {
    const running = new AsyncDisposableStack();
    this.#running = running;
    const minio = running.adopt(await startMinio(), (it) => it.stop());
    const runtime = running.adopt(new DemoCluster({}, { settings: 'production' }), (it) =>
      it.close(),
    );
    this.meter.folders.push(runtime.folder);
    const store = { s3: { ...minio.settings.s3, credentialsSecret: 'keys' } };
    const spec = { replicas: 1, backup: { automatic: false, store } };
    this.site = new Site('demo', { runtime, spec });
    await this.site.up();
    await createKeys(runtime, minio);
    await this.archived('information_schema');
    // The first command builds the bundle that later ones run.
    await this.radondb(['status']);
  }

  async stop(): Promise<void> {
    await this.#running?.disposeAsync();
    this.#running = null;
  }

  /** As the application, in one session. */
  async sql(statements: readonly string[], database = 'bench', login?: object) {
    const session = await connectMysql({ ...(login ?? (await this.demo.login())), database });
    return await runAndEnd(session, statements);
  }

  /** With all privileges. */
  async administer(statements: readonly string[]) {
    const { name, local } = await this.demo.member(String((await this.demo.status()).primary));
    const session = await adminOf(this.demo, name, local.mysqlAddress);
    return await runAndEnd(session, statements);
  }

  /** Waits until the archive has everything, so that the archiver is idle during a measurement. */
  async archived(database = 'bench'): Promise<void> {
    this.#marks += 1;
    const mark = `DROP DATABASE IF EXISTS mark_${this.#marks}_`;
    await this.sql([mark], database);
    await this.demo.eventually('the archive', () =>
      findArchived(this.demo, mark).catch(() => null),
    );
  }

  /** A new name for a Backup. */
  nextBackup(): string {
    this.#backups += 1;
    return `backup-${this.#backups}`;
  }

  /** @param script gets the command as `"$@"`, and may redirect it */
  radondb(args: readonly string[], script = '"$@"'): Promise<CommandUsage> {
    return run(script, [RADONDB, ...args, '--data', this.demo.data]);
  }

  /** A program of MySQL, as a list of arguments. */
  program(name: 'mysql' | 'mysqldump' | 'mysqlbinlog'): string[] {
    const command = this.installation[name];
    assert.ok(command, `${name} is not installed beside mysqld`);
    return [command.file, ...command.args];
  }

  /** Runs mysql or mysqldump as the application. */
  client(name: 'mysql' | 'mysqldump', args: readonly string[], script = '"$@"') {
    const defaults = `--defaults-file=${join(this.demo.data, 'clusters/demo/client.cnf')}`;
    return run(script, [...this.program(name), defaults, ...args]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    this.#folder.remove();
  }
}

/** A cluster with the production settings and many tables, and a DBA's home folder for it. */
import assert from 'node:assert/strict';
import { copyFile, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ADMINISTRATOR, Batch } from '../../../../regression/batch.ts';
import { connectMysql } from '../../../../support/cluster/profile.ts';
import { addressOf } from '../../../../support/migration/migration-demo.ts';
import { shell, succeeded } from '../applications/guide.ts';

export const TABLES = 5_000;
const COMMAND_MS = 1_800_000;
/** As after a quiet day, every reader of the catalog finds the statistics expired. */
const CONFIG = { information_schema_stats_expiry: 10 };

export class Day extends Batch {
  readonly home = join(this.demo.folder, 'home');
  login;
  /** The addresses of the read endpoint and of one replica. */
  reads;
  replica;

  constructor() {
    super(CONFIG);
  }

  async begin(installation): Promise<void> {
    await this.start(3, false);
    this.login = { ...(await this.demo.login()), ...ADMINISTRATOR };
    this.reads = addressOf({ mysqlAddress: (await this.demo.status()).endpoints.replicas });
    this.replica = addressOf((await this.demo.member((await this.demo.replicas())[0])).local);
    await this.#furnish(installation.mysqldump);
    await this.sql('CREATE DATABASE shop', 'CREATE DATABASE many');
    this.login.database = 'shop';
    await Promise.all([0, 1, 2, 3].map((part) => this.sql(...tablesOf(part, 4))));
  }

  connect(where = {}) {
    return connectMysql({ ...this.login, ...where }).then((it) => it.on('error', () => {}));
  }

  /** Runs the statements in one session. @returns the rows of the last */
  async sql(...statements: string[]) {
    const session = await this.connect();
    let rows = [];
    try {
      for (const statement of statements) [rows] = await session.query(statement);
    } finally {
      session.destroy();
    }
    return rows;
  }

  async replicated(): Promise<void> {
    for (const name of await this.demo.replicas())
      await this.caughtUp(await this.loginOf('demo', name));
  }

  /** Runs a script in the home folder, and requires that its output matches. */
  async run(script: string, expected: RegExp, env = {}): Promise<void> {
    const own = { HOME: this.home, PATH: `${this.home}/bin:${process.env['PATH']}` };
    const output = succeeded(await shell(script, this.home, { ...own, ...env }, COMMAND_MS));
    assert.match(output, expected);
  }

  async #furnish(mysqldump): Promise<void> {
    await mkdir(join(this.home, 'bin'), { recursive: true });
    const words = [mysqldump.file, ...mysqldump.args];
    for (const name of ['mysql', 'mysqladmin', 'mysqlcheck', 'mysqldump']) {
      const command = words.map((it) => `'${it.replace(/mysqldump$/, name)}'`).join(' ');
      await writeFile(join(this.home, 'bin', name), `#!/bin/sh\nexec ${command} "$@"\n`, {
        mode: 0o755,
      });
    }
    const printed = await this.demo.read('credentials', 'demo', '--format', 'mycnf');
    const ca = /^ssl-ca ?= ?"?([^"\n]+)/m.exec(printed);
    assert.ok(ca, printed);
    await copyFile(ca[1], join(this.home, 'ca.crt'));
    const { host, port, user, password } = this.login;
    const client = { host, port, user, password, 'ssl-ca': join(this.home, 'ca.crt') };
    const lines = Object.entries(client).map(([key, value]) => `${key}=${value}\n`);
    // mysqltuner sends commands of the client, which that of 9.7 refuses by default.
    await writeFile(join(this.home, '.my.cnf'), `[client]\n${lines.join('')}[mysql]\ncommands\n`);
  }
}

function tablesOf(part: number, parts: number): string[] {
  return Array.from(
    { length: TABLES / parts },
    (_, n) => `CREATE TABLE many.t${n * parts + part} (id BIGINT AUTO_INCREMENT PRIMARY KEY,
      owner INT NOT NULL, name VARCHAR(80), created DATETIME, KEY (owner, created), KEY (name))`,
  );
}

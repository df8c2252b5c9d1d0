/** A plain MySQL server of any series, with an account that has only the documented privileges. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { MysqlInstallation } from '@radondb/binaries';
import { connectMysql } from '../cluster/profile.ts';
import { freePorts } from '../machine/ports.ts';
import mysql from '../mysql/mysql2.ts';
import { eventually } from '../mysql/mysqld-sandbox.ts';

const run = promisify(execFile);

export const MIGRATOR = { user: 'migrator', password: `it's a "secret" \\` };
export const SHOP_USER = { user: 'shop', password: 'shop-password', database: 'shop' };

const PRIVILEGES =
  'SELECT, SHOW VIEW, TRIGGER, EVENT, LOCK TABLES, PROCESS, REPLICATION SLAVE, REPLICATION CLIENT';

export const SHOP = `CREATE DATABASE shop;
  CREATE TABLE shop.items (id INT PRIMARY KEY, price FLOAT, name VARCHAR(200), details JSON);
  CREATE TABLE shop.digits (d INT PRIMARY KEY);
  INSERT INTO shop.digits VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
  INSERT INTO shop.items SELECT n, n / 7, REPEAT('é', 100), JSON_OBJECT('n', n) FROM (SELECT
    a.d + b.d * 10 + c.d * 100 + e.d * 1000 AS n
    FROM shop.digits a, shop.digits b, shop.digits c, shop.digits e) numbers;
  CREATE TABLE shop.steady (n INT PRIMARY KEY);
  CREATE TRIGGER shop.pace BEFORE INSERT ON shop.steady FOR EACH ROW SET @slept = SLEEP(0.02);
  CREATE VIEW shop.cheap AS SELECT id FROM shop.items WHERE price < 1;
  CREATE USER shop IDENTIFIED BY '${SHOP_USER.password}';
  GRANT ALL ON shop.* TO shop`;

export class SourceServer {
  readonly host: string;
  port = 0;
  /** Whether a start applies what SET PERSIST has saved, which --no-defaults prevents. */
  loadsPersisted = false;
  readonly #installation: MysqlInstallation;
  readonly #folder: string;
  #child: ChildProcess | null = null;

  /** @param folder must exist, and is the caller's to remove */
  constructor(installation: MysqlInstallation, folder: string, host = '127.0.0.1') {
    this.host = host;
    this.#installation = installation;
    this.#folder = folder;
  }

  /** Self-signed, for its address. */
  get caFile(): string {
    return join(this.#folder, 'source.crt');
  }

  /** @param more options of mysqld; pass them to a later `start` again */
  async create(...more: string[]): Promise<void> {
    [this.port] = await freePorts(1);
    const subject = ['-subj', `/CN=${this.host}`, '-addext', `subjectAltName=IP:${this.host}`];
    const files = ['-keyout', join(this.#folder, 'source.key'), '-out', this.caFile];
    await run('openssl', ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', ...subject, ...files]);
    const fixed = more.filter((it) => it.startsWith('--lower-case'));
    await run(this.#installation.mysqld.file, [...this.#args(), ...fixed, '--initialize-insecure']);
    await this.start(...more);
    await this.sql(`CREATE USER migrator IDENTIFIED BY ${mysql.escape(MIGRATOR.password)};
      GRANT ${PRIVILEGES} ON *.* TO migrator; ${SHOP}`);
  }

  async start(...more: string[]): Promise<void> {
    const args = [
      `--port=${this.port}`,
      `--bind-address=${this.host}`,
      `--socket=${join(this.#folder, 'source.sock')}`,
      `--ssl-cert=${this.caFile}`,
      `--ssl-key=${join(this.#folder, 'source.key')}`,
      '--loose-mysqlx=0',
      '--server-id=7',
      '--log-bin=binlog',
      '--gtid-mode=ON',
      '--enforce-gtid-consistency=ON',
    ];
    this.#child = spawn(this.#installation.mysqld.file, [...this.#args(), ...args, ...more], {
      stdio: 'ignore',
    });
    const answers = () => this.sql('SELECT 1').then(Boolean, () => false);
    await eventually('the source starts', answers, 120_000).catch(async (error) => {
      throw new Error(`${error}\n${await readFile(join(this.#folder, 'source.log'), 'utf8')}`);
    });
  }

  async kill(): Promise<void> {
    const child = this.#child;
    this.#child = null;
    if (child?.kill('SIGKILL')) await once(child, 'exit');
  }

  /** As root. */
  async sql(text: string) {
    const socketPath = join(this.#folder, 'source.sock');
    return await query({ socketPath, user: 'root' }, text);
  }

  #args(): string[] {
    return [
      ...this.#installation.mysqld.args,
      this.loadsPersisted ? '--defaults-file=/dev/null' : '--no-defaults',
      ...this.#installation.serverArgs,
      ...(process.getuid?.() === 0 ? ['--user=root'] : []),
      `--datadir=${join(this.#folder, 'source')}`,
      `--log-error=${join(this.#folder, 'source.log')}`,
      '--innodb-buffer-pool-size=32M',
      '--character-set-server=utf8mb4',
    ];
  }
}

/** Runs statements on a connection of their own. */
export async function query(login: object, text: string) {
  const connection = await connectMysql({ ...login, multipleStatements: true });
  connection.on('error', () => {});
  try {
    return (await connection.query(text))[0];
  } finally {
    connection.destroy();
  }
}

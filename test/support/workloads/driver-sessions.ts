/** Real drivers that run short transactions over verified TLS, and neither retry nor reconnect. */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, mkdtempSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { DRIVERS, JAVA, program } from '../../../bench/drivers/clients.ts';
import { debianPrograms } from '../machine/cached-programs.ts';
import mysql, { type Connection } from '../mysql/mysql2.ts';
import { eventually } from '../wait.ts';

const SOURCES = join(import.meta.dirname, '../../../bench/drivers');
const PHP = program('php', join(SOURCES, 'php/writer.php'));
const PER_REQUEST = 'PDO, a connection for each transaction';
const READER = 'mysql2 on the read endpoint';
/** Nothing but the test would notice a doubled row. */
const TABLE = 'CREATE TABLE w (id INT AUTO_INCREMENT PRIMARY KEY INVISIBLE, client INT, n INT)';

type Programs = Record<string, ReturnType<typeof program>>;

/** It needs `buildJava`. */
export const CONNECTOR_J: Programs = { 'Connector/J': DRIVERS['Connector/J'].start };

/** They need `build`. */
export async function allPrograms(): Promise<Programs> {
  const root = await debianPrograms(['ruby-activerecord', 'ruby-mysql2', 'ruby'], /ruby/);
  const paths = (pattern: string) => globSync(join(root, 'usr', pattern)).join(':');
  return {
    ...CONNECTOR_J,
    PyMySQL: DRIVERS.PyMySQL.start,
    Go: DRIVERS['go-sql-driver'].start,
    PDO: PHP,
    [PER_REQUEST]: PHP,
    ActiveRecord: program(
      'env',
      `LD_LIBRARY_PATH=${paths('lib/*-linux-gnu')}`,
      `RUBYLIB=${paths('lib/ruby/vendor_ruby')}:${paths('{lib,lib/*-linux-gnu}/ruby/{,vendor_ruby/}[0-9]*')}`,
      `GEM_PATH=${paths('{{share,lib/*-linux-gnu}/rubygems-integration,lib/ruby/gems}/*')}`,
      join(root, 'usr/bin/ruby'),
      join(SOURCES, 'ruby/writer.rb'),
    ),
  };
}

/** Decodes the output of `kubectl get secret -o json`. */
export function secretOf(json: string): Record<string, string> {
  const entries = Object.entries<string>(JSON.parse(json).data);
  return Object.fromEntries(entries.map(([key, value]) => [key, atob(value)]));
}

export class DriverSessions {
  readonly #secret: Record<string, string>;
  readonly #address: string;
  readonly #files: { readonly caFile: string; readonly trustStore: string };
  readonly #env: NodeJS.ProcessEnv;
  readonly #clients: { name: string; done: number; errors: Map<string, string> }[] = [];
  readonly #connections: Connection[] = [];
  readonly #stop = new AbortController();

  /**
   * @param secret the connection Secret of an account that has the schema `app`
   * @param address what the Secret's host resolves to, for mysql2 and Connector/J
   */
  constructor(secret: Record<string, string>, parentFolder: string, address = secret['host']) {
    const folder = mkdtempSync(join(parentFolder, 'drivers-'));
    const [caFile, trustStore, hosts] = ['ca.crt', 'ca.p12', 'hosts'].map((it) => join(folder, it));
    writeFileSync(caFile, secret['ca.crt']);
    writeFileSync(hosts, `${address} ${secret['host']}\n`);
    const store = ['-keystore', trustStore, '-storepass', 'changeit'];
    execFileSync('keytool', ['-importcert', '-noprompt', '-file', caFile, ...store], {
      stdio: 'pipe',
    });
    this.#secret = secret;
    this.#address = address;
    this.#files = { caFile, trustStore };
    this.#env = {
      DB_HOST: secret['host'],
      JDBC_URL: secret['jdbc-url'],
      JDK_JAVA_OPTIONS: `-Djdk.net.hosts.file=${hosts}`,
    };
  }

  /** A mysql2 connection that lasts until `close`. */
  async connect(port = Number(this.#secret['port']), host = this.#address): Promise<Connection> {
    const connection = await mysql.createConnection({
      uri: this.#secret['uri'],
      stream: connect({ host, port, noDelay: true }),
      ssl: { ca: this.#secret['ca.crt'], verifyIdentity: true },
      rowsAsArray: true,
    });
    this.#connections.push(connection);
    return connection.on('error', () => {});
  }

  /** Starts the programs, and a writer and a reader that use mysql2. */
  async start(programs: Programs, readPort: number): Promise<void> {
    const writer = await this.connect();
    await writer.query(TABLE);
    const reader = await this.connect(readPort);
    await eventually('the table is replicated', () => reader.query('TABLE w'), {
      retry: (error) => error.code === 'ER_NO_SUCH_TABLE',
    });
    void this.#repeat('mysql2', async (id, n) => {
      await writer.beginTransaction();
      await writer.execute('INSERT INTO w VALUES (?, ?)', [id, n]);
      await writer.commit();
    });
    void this.#repeat(READER, async (_id, n) => {
      const [rows] = await reader.execute('SELECT ? + 0, COUNT(*) FROM w', [n]);
      assert.equal(Number(rows[0][0]), n);
    });
    const { port, username: user, password } = this.#secret;
    const run = { ...this.#files, env: this.#env, signal: this.#stop.signal, report: this.#report };
    for (const [name, start] of Object.entries(programs)) {
      const settings = name === PER_REQUEST ? 'requests' : 'transactions';
      start([{ id: this.#add(name), settings, port: Number(port), user, password }], run);
    }
    await this.progress('at the start');
  }

  /** Waits for five more transactions of each client. @throws with the errors of all, if any has one */
  async progress(when: string): Promise<void> {
    const goals = this.#clients.map(({ done }) => done + 5);
    await eventually(
      `every driver works ${when}`,
      () => this.#clients.every(({ done, errors }, id) => done >= goals[id] || errors.size > 0),
      { explain: () => this.summary() },
    );
    const hasFailed = this.#clients.some(({ errors }) => errors.size > 0);
    assert.ok(!hasFailed, `Drivers have seen errors ${when}:\n${this.summary()}`);
  }

  /** Stops the clients, and checks that each acknowledged row is there once. */
  async finish(): Promise<void> {
    await this.progress('at the end');
    this.#stop.abort();
    const connection = await this.connect();
    for (const [id, { name, done }] of this.#clients.entries()) {
      if (name === READER) continue;
      const [rows] = await connection.query('SELECT n FROM w WHERE client = ? ORDER BY n', [id]);
      // A client may have committed more than it had reported when it was stopped.
      const expected = Array.from({ length: Math.max(done, rows.length) }, (_, at) => at + 1);
      assert.deepEqual({ [name]: rows.flat() }, { [name]: expected });
    }
  }

  /** Connector/J's query timeouts must cancel the right queries in sessions opened before `event`. */
  async assertCancelsAfter(port: number, event: () => Promise<void>): Promise<void> {
    const { host, database, username, password } = this.#secret;
    const env = {
      ...process.env,
      ...this.#env,
      JDBC_URL: `jdbc:mysql://${host}:${port}/${database}`,
      TRUST_STORE: this.#files.trustStore,
      DB_USER: username,
      DB_PASSWORD: password,
    };
    const child = spawn('java', [...JAVA, 'Cancel'], {
      env,
      stdio: ['pipe', 'pipe', 'inherit'],
      timeout: 300_000,
    });
    const closed = once(child, 'close');
    let output = '';
    child.stdout.on('data', (text) => (output += text));
    try {
      await Promise.race([once(child.stdout, 'data'), closed]);
      await event();
      child.stdin.end();
      await closed;
    } finally {
      child.kill();
    }
    assert.deepEqual(output.trim().split('\n'), [
      'ready',
      'cancelled, slept, slept, slept',
      'slept, cancelled, slept, slept',
      'slept, slept, cancelled, slept',
      'slept, slept, slept, cancelled',
    ]);
  }

  /** Each client's count and its first errors. */
  summary(): string {
    const lines = this.#clients.flatMap(({ name, done, errors }) => [
      `${name}: ${done} succeeded`,
      ...[...errors].slice(0, 5).map(([text, firstAt]) => `    ${firstAt} ${text}`),
    ]);
    return lines.join('\n');
  }

  close(): void {
    this.#stop.abort();
    for (const connection of this.#connections) connection.destroy();
  }

  #add(name: string): number {
    return this.#clients.push({ name, done: 0, errors: new Map() }) - 1;
  }

  readonly #report = (id: number, outcome: string, text: string): void => {
    const client = this.#clients[id];
    if (client === undefined || this.#stop.signal.aborted) return;
    if (outcome === 'ok') client.done += 1;
    else if (!client.errors.has(text)) client.errors.set(text, new Date().toISOString());
  };

  async #repeat(name: string, work: (id: number, n: number) => Promise<void>): Promise<void> {
    const id = this.#add(name);
    for (let n = 1; !this.#stop.signal.aborted; n += 1) {
      await work(id, n).then(
        () => this.#report(id, 'ok', ''),
        (error) => this.#report(id, 'error', `${error.code ?? error.name} ${error.message}`),
      );
      // Faster than the programs, so that a move usually meets a statement.
      await sleep(20);
    }
  }
}

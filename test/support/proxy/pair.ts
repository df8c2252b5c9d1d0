/** Two real servers behind proxies, with a route that the test controls. Only the first is writable. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { parseInspectSessionsAnswer, parseLocateSessionAnswer } from '@radondb/api/agent-protocol';
import { createProxy, RouteTable } from '@radondb/proxy';
import { SessionQueries } from '../../../agent/src/ha/proxy/server-queries.ts';
import mysql from '../mysql/mysql2.ts';
import { eventually, NEVER, openMysqldSandbox } from '../mysql/mysqld-sandbox.ts';

/** Like a MysqlUser, it may use one schema and cannot read performance_schema. */
export const LIMITED = { user: 'limited', password: 'pä ss\'"\\' };

export async function ask(client, expression) {
  const [rows] = await client.query(`SELECT ${expression} AS value LIMIT 1`);
  return rows[0]?.value;
}

export function terminationFor(members) {
  const { caFile, certFile, keyFile } = members[0].config.tls;
  const [ca, cert, key] = [caFile, certFile, keyFile].map((file) => readFileSync(file));
  const material = { ca, cert, key };
  const agents = new Map(members.map(({ name, server }) => [name, new SessionQueries(server)]));
  return {
    tls: () => material,
    serverName: 'member',
    inspect: async (to, ids) =>
      parseInspectSessionsAnswer(await agents.get(to).inspect(ids, NEVER)),
    locate: async (to, id) => parseLocateSessionAnswer(await agents.get(to).locate(id, NEVER)),
  };
}

export class ProxiedPair {
  routes = new RouteTable();
  /** The index of the member that the route names as the primary. */
  at = 0;
  #epoch = 1;
  #proxies = [];
  #clients = [];
  #refusals = [];

  async open(installation, myCnf = []) {
    this.sandbox = await openMysqldSandbox(installation, { myCnf });
    this.members = await this.sandbox.cluster(['a', 'b']);
    const { agent, application } = this.sandbox.credentials;
    this.application = application;
    this.admins = await Promise.all(
      this.members.map((it) => it.client(agent.user, agent.password)),
    );
    this.termination = terminationFor(this.members);
    await this.members[1].server.sql.allowReadOnlyClients();
    await this.sql(
      'CREATE TABLE shop.t (id INT AUTO_INCREMENT PRIMARY KEY, v INT)',
      'INSERT INTO shop.t (v) VALUES (1), (2)',
      `CREATE USER limited IDENTIFIED BY ${mysql.escape(LIMITED.password)}`,
      'GRANT ALL ON shop.* TO limited',
    );
    this.route();
  }

  /** Runs statements as an administrator, and waits until both servers have them. */
  async sql(...statements) {
    for (const statement of statements) await this.admins[0].query(statement);
    const { executed } = await this.members[0].server.sql.content();
    await this.members[1].server.sql.waitExecuted(executed, { deadlineMs: 20_000, signal: NEVER });
  }

  async proxy(options = {}) {
    const { user, password } = this.application;
    const proxy = createProxy({
      ...{ listen: { host: '127.0.0.1', port: 0 }, kind: 'primary', routes: this.routes },
      log: { debug: ({ message }) => this.#refusals.push(message), info() {}, warn() {} },
      accounts: {
        passwordOf: async (name) => (name === user ? password : null),
        authority: async () => String(this.termination.tls().ca),
      },
      ...options,
    });
    this.#proxies.push(proxy);
    return Object.assign(proxy, await proxy.start());
  }

  /** `ended` resolves with the error of an idle connection that is closed. */
  async connect({ host, port }, options) {
    const client = await mysql.createConnection({ host, port, database: 'shop', ...options });
    const ended = new Promise((resolve) => client.on('error', resolve));
    const late = () => delay(30_000, null, { ref: false }).then(() => assert.fail('it is open'));
    Object.defineProperty(client, 'ended', { get: () => Promise.race([ended, late()]) });
    this.#clients.push(client);
    // An unencrypted session is marked after its login, and `switchOver` waits only for marked ones.
    await client.ping();
    return client;
  }

  target(index) {
    const { name, config } = this.members[index];
    return { member: name, ...config.listen.mysql };
  }

  route(fields = {}) {
    const primary = this.target(this.at);
    this.routes.set({ epoch: this.#epoch, open: true, primary, replicas: [], ...fields });
  }

  async proxied(index = this.at) {
    return (await this.members[index].server.sql.proxiedSessions(5_000)).all;
  }

  /** Announces the switchover, waits for the sessions to leave, and then for them to arrive. */
  async switchOver() {
    this.route({ handsOver: true });
    await eventually('all sessions have left', async () => (await this.proxied()) === 0);
    this.failOver();
    await eventually('all have arrived', () => this.#proxies.every((it) => !it.counters().waiting));
  }

  failOver() {
    this.#epoch += 1;
    this.at = 1 - this.at;
    this.route({ open: false, primary: null });
    this.route();
  }

  /**
   * Closes all clients and proxies, and makes the writable server the primary again.
   * @param test if it has failed, it reports why the proxies closed sessions
   */
  async reset(test) {
    for (const message of this.#refusals.splice(0))
      if (test?.passed === false) process.stderr.write(`${test.name}: ${message}\n`);
    for (const client of this.#clients.splice(0)) client.destroy();
    await Promise.all(this.#proxies.splice(0).map((it) => it.close()));
    this.at = 1;
    this.failOver();
    for (const index of [0, 1])
      await eventually('no session is left', async () => (await this.proxied(index)) === 0);
  }
}

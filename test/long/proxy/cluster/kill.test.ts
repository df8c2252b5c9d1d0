/** Cancels through the proxies of a real cluster, whose agents locate the sessions. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { after, before, describe, it } from 'node:test';
import { MEMBER_PORTS } from '@radondb/api';
import type { Connection, ConnectionOptions } from 'mysql2/promise';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import mysql from '../../../support/mysql/mysql2.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { ask } from '../../../support/proxy/pair.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;

describe('KILL in a cluster with the proxy', { skip }, () => {
  let demo: DemoCluster;
  let login: ConnectionOptions;
  let hosts: string[];
  const sessions: Connection[] = [];

  async function open(options) {
    const session = await mysql.createConnection({ ...login, ssl: undefined, ...options });
    sessions.push(session.on('error', () => {}));
    return session;
  }

  async function untilSleeping(): Promise<void> {
    const direct = await Promise.all(
      hosts.map((host) =>
        open({ host, port: MEMBER_PORTS.mysql, ssl: { rejectUnauthorized: false } }),
      ),
    );
    const count =
      "(SELECT COUNT(*) FROM information_schema.processlist WHERE STATE = 'User sleep')";
    await demo.eventually('it sleeps', async () =>
      (await Promise.all(direct.map((it) => ask(it, count)))).includes(1),
    );
  }

  before(async () => {
    demo = new DemoCluster(
      { RADONDB_LOCAL_BACKUPS: 'manual' },
      { settings: 'production', allowsPlaintext: true },
    );
    await demo.ok('up', '--detach', '--timeout', '220s');
    await demo.whole();
    login = await demo.login();
    hosts = (await demo.status()).members.map(({ local }) => local.mysqlAddress.split(':')[0]);
  });
  after(async () => {
    for (const session of sessions) session.destroy();
    await demo?.close();
  });

  it("cancels an unencrypted query through any member's proxy", async () => {
    const port = MEMBER_PORTS.primaryProxy;
    const client = await open({ host: hosts[0], port });
    for (const host of hosts) {
      const result = ask(client, 'SLEEP(120)');
      await untilSleeping();
      await (await open({ host, port })).query(`KILL QUERY ${client.threadId}`);
      assert.equal(await result, 1);
    }
  });

  it('cancels with Ctrl-C in the mysql client, whose second connection reaches the other replica', async (t) => {
    const [, port] = (await demo.status()).endpoints.replicas.split(':');
    const program = found.installation.mysql;
    const args = ['--no-defaults', '-h', login.host, '-P', port, '-u', login.user, '-N'];
    const env = { ...process.env, MYSQL_PWD: login.password };
    const client = spawn(program.file, [...program.args, ...args, '-e', 'SELECT SLEEP(120)'], {
      env,
    });
    t.after(() => client.kill('SIGKILL'));
    let output = '';
    for (const stream of [client.stdout, client.stderr])
      stream.on('data', (chunk) => {
        output += chunk;
      });
    await untilSleeping();
    client.kill('SIGINT');
    await once(client, 'close');
    assert.match(output, /^1$/m);
  });
});

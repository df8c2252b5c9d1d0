/** Sessions that leave ahead of a switchover, and statements that are prepared again after one. */
import assert from 'node:assert/strict';
import { after, afterEach, before, beforeEach, describe, it } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { eventually, findRealMysqld } from '../../support/mysql/mysqld-sandbox.ts';
import { ask, LIMITED, ProxiedPair } from '../../support/proxy/pair.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;
const pair = new ProxiedPair();
let proxy = null;
let inspection = null;

const aClient = (options = {}) =>
  pair.connect(proxy, { ...LIMITED, ssl: { ca: pair.termination.tls().ca }, ...options });
const run = async (statement) => (await statement.execute([]))[0][0].value;
const rowsWith = (v) => ask(pair.admins[0], `(SELECT COUNT(*) FROM shop.t WHERE v = ${v})`);
const haveLeft = (n) => eventually('sessions have left', () => proxy.counters().waiting >= n);

/** Announces a switchover, and blocks the inspection until the returned function is called. */
async function blockInspection() {
  const [begun, latch] = [Promise.withResolvers(), Promise.withResolvers()];
  inspection = () => {
    begun.resolve();
    return latch.promise;
  };
  pair.route({ idleSessionsLeave: true });
  await begun.promise;
  return latch.resolve;
}

function preparedStatements() {
  it('discards an execution whose client disconnects during the preparation', async () => {
    const client = await aClient();
    const insert = await client.prepare('INSERT INTO t (v) VALUES (791)');
    await pair.switchOver();
    await pair.switchOver();
    await pair.admins[0].query('LOCK TABLES shop.t WRITE');
    // Only an exclusive lock, or a request for one, blocks a preparation.
    const ddl = (await aClient()).query('RENAME TABLE t TO u, u TO t');
    await delay(300);
    insert.execute([]).catch(() => {});
    await delay(300);
    client.destroy();
    await delay(1_500);
    await pair.admins[0].query('UNLOCK TABLES');
    await ddl;
    await eventually('it has ended', async () => (await pair.proxied()) === 1);
    assert.equal(await rowsWith(791), 0);
  });

  it('closes a session whose prepared statement reads a user variable', async () => {
    const [client, other] = [await aClient(), await aClient()];
    await other.prepare("SET @a = CONCAT('a@example.com', @@port, ?)");
    await client.query('SET @a = 1.5');
    const statement = await client.prepare('SELECT @a + 0 AS value');
    const check = async () => {
      await client.query('SET @a = 1');
      await run(statement);
      await client.query('SET @a = 2.5');
      assert.equal(Number(await run(statement)), 2.5);
    };
    await check();
    await pair.switchOver();
    await assert.rejects(check(), /closed/);
    assert.equal(proxy.counters().unmoved.PreparedStatement, 1);
    await other.ping();
  });

  it('does not answer SHOW ERRORS after its own statements have cleared the error', async () => {
    await pair.sql('CREATE TABLE shop.gone (id INT PRIMARY KEY)');
    const client = await aClient();
    const statement = await client.prepare('SELECT * FROM gone');
    await pair.switchOver();
    await client.query("SET sql_mode = ''");
    await pair.sql('DROP TABLE shop.gone');
    await assert.rejects(run(statement), { errno: 1146 });
    const errors = client.query('SHOW ERRORS').then(([rows]) => assert.fail(`${rows.length} rows`));
    await assert.rejects(errors, /last statement is unknown/);
  });
}

function idleSessions() {
  it('discards a statement whose client disconnects during the inspection', async () => {
    const client = await aClient();
    await client.query('CREATE TEMPORARY TABLE mine (id INT)');
    const resume = await blockInspection();
    client.query('INSERT INTO t (v) VALUES (792)').catch(() => {});
    await delay(100);
    client.destroy();
    await delay(300);
    resume();
    await eventually('it has ended', async () => (await pair.proxied()) === 0);
    assert.equal(await rowsWith(792), 0);
  });

  it('refuses to kill the former ID of a session that has no server', async () => {
    const direct = (index) =>
      pair.connect(pair.target(index), { ...LIMITED, ssl: { ca: pair.termination.tls().ca } });
    let bystander = await direct(1);
    while ((await direct(0)).threadId < bystander.threadId + 5);
    const id = await ask(await aClient(), 'CONNECTION_ID()');
    pair.route({ idleSessionsLeave: true });
    await haveLeft(1);
    while (bystander.threadId < id) bystander = await direct(1);
    pair.at = 1;
    pair.route({ idleSessionsLeave: true });
    await assert.rejects((await aClient()).query(`KILL ${id}`), { errno: 1094 });
    await bystander.ping();
  });

  it('keeps a session on its server if the switchover is withdrawn', async () => {
    const client = await aClient();
    const id = await ask(client, 'CONNECTION_ID()');
    const resume = await blockInspection();
    pair.route();
    resume();
    await delay(300);
    assert.equal(await ask(client, 'CONNECTION_ID()'), id);
  });

  it('lets a session leave again after it was used', async () => {
    const client = await aClient();
    pair.route({ idleSessionsLeave: true });
    await haveLeft(1);
    await client.ping();
    await haveLeft(1);
  });

  it('closes sessions that have left when it shuts down', async () => {
    const client = await aClient();
    pair.route({ idleSessionsLeave: true });
    await haveLeft(1);
    await proxy.drain(1_000);
    assert.equal(proxy.counters().waiting, 0);
    await client.ended;
  });

  it('limits the memory for the user variables of all sessions', async () => {
    for (let i = 0; i < 270; i += 1) await (await aClient()).query("SET @a = REPEAT('x', 65000)");
    pair.route({ idleSessionsLeave: true });
    await haveLeft(258);
    await delay(1_000);
    assert.equal(proxy.counters().active, 12);
    pair.route();
    await eventually('all have returned', () => proxy.counters().active === 270);
    pair.route({ idleSessionsLeave: true });
    await haveLeft(258);
  });
}

describe('a proxy that moves sessions', { skip }, () => {
  before(async () => {
    await pair.open(found.installation);
    await pair.sql('SET GLOBAL max_connections = 500');
  });
  after(() => pair.sandbox?.close());
  beforeEach(async () => {
    inspection = null;
    const inspect = async (member, ids) => {
      await inspection?.();
      return await pair.termination.inspect(member, ids);
    };
    const by = { ...pair.termination, inspect };
    proxy = await pair.proxy({ termination: () => by, idleMs: 0 });
  });
  afterEach((t) => pair.reset(t));
  preparedStatements();
  idleSessions();
});

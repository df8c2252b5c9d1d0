/** Reads through each kind of endpoint, while replicas lag and while the primary changes. */
import assert from 'node:assert/strict';
import { after, afterEach, before, beforeEach, describe, it } from 'node:test';
import { MEMBER_PORTS } from '@radondb/api';
import { adminOf } from '../../../support/cluster/agent-login.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { addressOf, conditionOf, holds, Site, say, until } from '../../../support/sites/site.ts';
import { eventually } from '../../../support/wait.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;
const MAX_LAG_MS = 4_000;
/** A pod stays ready this long after its agent has stopped reporting so. */
const PROBES_MS = 4_000;

let site: Site;
let login: object;
/** The proxy terminates TLS, the agent's port passes it through, and the Service leads to mysqld. */
let endpoints: Record<'proxy' | 'agent' | 'service', object>;
let primary = '';
let replicas: string[] = [];
const [addresses, names, opened] = [new Map(), new Map(), []];

const ask = async (client, what) => (await client.query(`SELECT ${what} AS it`))[0][0].it;
const whereIs = async (client) => names.get(await ask(client, '@@server_id'));
const soon = (what, look) =>
  eventually(what, look, { withinMs: 60_000, everyMs: 250, explain: () => site.status() });
const lagOf = async (name) => (await site.runtime.member(name)).lagMs;
const write = (sql) => site.session((it) => it.rows(sql));

async function open(endpoint) {
  const client = await connectMysql({ ...login, ...endpoint }).catch((error) =>
    assert.fail(`Cannot connect to ${endpoint.host}:${endpoint.port}: ${error}`),
  );
  opened.push(client.on('error', () => {}));
  return client;
}

async function admin(name) {
  const client = await adminOf(site.runtime, name, addresses.get(name));
  opened.push(client);
  return client;
}

/** The members that new connections reach. Any failed connection fails the test. */
async function reached(through = Object.values(endpoints)) {
  const seen = new Set();
  for (const endpoint of [...through, ...through]) {
    const client = await open(endpoint);
    seen.add(await whereIs(client));
    client.destroy();
  }
  return [...seen].sort().join();
}

async function sessionsOn(name) {
  const clients = [];
  for (const endpoint of Object.values(endpoints))
    await soon(`a session is on ${name}`, async () => {
      const client = await open(endpoint);
      return (await whereIs(client)) === name && clients.push(client);
    });
  return clients;
}

/** Holds up the applier at a change of that table, as a long replay does. */
async function stall(name, table = 't') {
  const client = await admin(name);
  await client.query(`LOCK TABLES app.${table} READ`);
  return () => client.destroy();
}

async function lagIsReported(members) {
  await site.waitFor('the lag is reported', (cluster) => {
    const { reason, message } = conditionOf(cluster, 'ReplicationHealthy');
    return reason === 'ReplicaLagging' && message.includes(members.join(', '));
  });
}

async function useFallback(readFallback) {
  await site.change({ ha: { readFallback } });
  await site.waitFor('the setting is applied', (cluster) => holds(cluster, 'ConfigApplied'));
}

function duringLag() {
  it('a running query finishes on a lagging replica', async () => {
    const [slow, other] = replicas;
    const clients = await sessionsOn(slow);
    const latch = await admin(slow);
    await latch.query("DO GET_LOCK('latch', 0)");
    const queries = Promise.all(
      clients.map((it) => ask(it, "GET_LOCK('latch', 120) + RELEASE_LOCK('latch')").catch(String)),
    );
    await stall(slow);
    await write('INSERT INTO app.t VALUES ()');
    await soon('it lags', async () => (await lagOf(slow)) > MAX_LAG_MS + PROBES_MS);
    await soon('it gets no new clients', async () => (await reached()) === other);
    latch.destroy();
    assert.deepEqual(await queries, [2, 2, 2]);
    assert.equal(await whereIs(clients[0]), other);
    await assert.rejects(whereIs(clients[1]), { code: 'ECONNRESET' });
  });

  it('the primary serves while all replicas lag, and the sessions return', async () => {
    const releases = await Promise.all(replicas.map((name) => stall(name)));
    await write('INSERT INTO app.t VALUES ()');
    await soon('only the primary serves', async () => (await reached()) === primary);
    await lagIsReported(replicas);
    const [movable, opaque] = await sessionsOn(primary);
    for (const release of releases) release();
    const beganAtMs = performance.now();
    await Promise.all([
      soon('new clients reach replicas', async () => (await reached()) === replicas.join()),
      soon('the session has moved', async () => (await whereIs(movable)) !== primary),
      soon('the other is closed', async () => !(await whereIs(opaque).catch(() => null))),
    ]);
    say(`The readers returned after ${Math.round(performance.now() - beganAtMs)} ms`);
  });

  it('the freshest replica serves instead, unless it is fenced', async () => {
    await useFallback('replica');
    const [older, fresher] = replicas;
    const clients = await sessionsOn(fresher);
    await stall(older, 't');
    await stall(fresher, 'u');
    for (const table of ['t', 'u']) await write(`INSERT INTO app.${table} VALUES ()`);
    await soon('only the freshest serves', async () => {
      const members = await reached();
      assert.ok(!members.includes(primary));
      return members === fresher && (await lagOf(fresher)) > MAX_LAG_MS + 2 * PROBES_MS;
    });
    await lagIsReported(replicas);
    for (const client of clients) assert.equal(await whereIs(client), fresher);
    await site.command('fence', 'demo', fresher);
    await until('the other serves', async () => (await reached()) === older, 60_000);
    await site.command('unfence', 'demo', fresher);
    await useFallback('primary');
  });
}

function duringElections() {
  it('sessions stay on a replica that takes no part in a switchover', async () => {
    const [target, bystander] = replicas;
    const [moving, busy] = await sessionsOn(target);
    const report = ask(busy, 'SLEEP(600)').catch(() => 'closed');
    const clients = await sessionsOn(bystander);
    for (const client of clients) await client.query('SET @id = CONNECTION_ID()');
    say(await site.command('switchover', 'demo', '--to', target));
    await site.whole();
    for (const client of clients) assert.equal(await ask(client, '@id = CONNECTION_ID()'), 1);
    assert.deepEqual([await whereIs(moving), await report], [bystander, 'closed']);
  });

  it('the replica that is not promoted serves through a long election', async (t) => {
    const sessions = new Map();
    for (const name of replicas) sessions.set(name, await sessionsOn(name));
    const admins = await Promise.all(replicas.map(admin));
    const lost = await site.runtime.member(primary);
    // Like an ALTER, a row lock keeps the appliers busy, but for exactly as long as the test needs.
    await write('INSERT INTO app.t VALUES ()');
    await site.runtime.whole();
    for (const it of admins)
      for (const sql of ['BEGIN', 'SELECT * FROM app.t FOR SHARE']) await it.query(sql);
    await write('DELETE FROM app.t');
    // With its agent, the former primary would start again and be elected.
    site.signal(lost, 'agent', 'SIGSTOP');
    t.after(() => site.signal(lost, 'agent', 'SIGCONT'));
    site.signal(lost, 'mysqld', 'SIGKILL');
    const offline = () => Promise.all(admins.map((it) => ask(it, '@@offline_mode')));
    await soon('one is elected', async () => (await offline()).includes(1));
    const at = (await offline()).indexOf(0);
    const bystander = replicas[at];
    const { host } = addressOf(addresses.get(bystander));
    const proxies = [endpoints.proxy, { host, port: MEMBER_PORTS.replicasProxy }];
    const [proxied, , direct] = sessions.get(bystander);
    await soon('the election has outlasted maxLag', async () => {
      assert.equal(await reached(proxies), bystander);
      for (const client of [proxied, direct]) assert.equal(await whereIs(client), bystander);
      return (await lagOf(bystander)) > MAX_LAG_MS + PROBES_MS;
    });
    const inService = async () => (await reached([endpoints.service])) === bystander;
    await until('the Service leads to it', inService, 60_000);
    assert.equal(await ask(admins[1 - at], '@@super_read_only'), 1);
    await direct.query('LOCK TABLES app.u READ');
    admins[1 - at].destroy();
    await write('INSERT INTO app.u VALUES ()');
  });
}

describe('reads stay available', { skip }, () => {
  before(async () => {
    const runtime = new DemoCluster({}, { settings: 'production' });
    site = new Site('demo', { runtime, spec: { ha: { maxLag: `${MAX_LAG_MS}ms` } } });
    await site.up();
    await write('CREATE DATABASE IF NOT EXISTS app');
    for (const table of ['t', 'u'])
      await write(`CREATE TABLE app.${table} (id SERIAL PRIMARY KEY)`);
    login = await runtime.login();
    for (const { name, local } of (await site.whole()).members) {
      addresses.set(name, local.mysqlAddress);
      names.set(await ask(await admin(name), '@@server_id'), name);
    }
  });
  beforeEach(async () => {
    await site.runtime.whole();
    const status = await site.status();
    primary = status.primary;
    replicas = [...addresses.keys()].filter((name) => name !== primary);
    endpoints = {
      proxy: addressOf(status.endpoints.replicas),
      agent: { ...addressOf(addresses.get(primary)), port: MEMBER_PORTS.replicasProxy },
      service: { host: (await site.get('services/demo-replicas')).spec.clusterIP, port: 3306 },
    };
    for (const endpoint of Object.values(endpoints))
      await until('both replicas serve', async () => {
        const clients = await Promise.all(Array.from({ length: 6 }, () => open(endpoint)));
        const seen = new Set(await Promise.all(clients.map(whereIs)));
        for (const client of clients) client.destroy();
        return [...seen].sort().join() === replicas.join();
      });
  });
  afterEach(() => {
    for (const client of opened.splice(0)) client.destroy();
  });
  after(() => site.runtime.close());
  duringLag();
  duringElections();
});

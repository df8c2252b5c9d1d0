/** The production sample with IPv6 only and another cluster domain. It needs RADONDB_NODES_IPV6=1. */
import assert from 'node:assert/strict';
import { connect, isIPv6 } from 'node:net';
import { CLUSTER_DOMAIN, IS_IPV6 } from '../nodes/places.ts';
import { createConnection } from '../support/mysql/mysql2.ts';
import { SteadyWriter } from '../support/workloads/steady-writer.ts';
import { runOnNodes, until } from './production-sample.ts';
import { say } from './progress.ts';

assert.ok(IS_IPV6, 'Set RADONDB_NODES_IPV6=1');
const WAIT = ['--timeout', '600s'];

/** A client that verifies the full name of a Service, and the address that MySQL sees of it. */
async function checkServices(shop) {
  for (const service of ['proxy', 'any', 'primary', 'replicas']) {
    const login = await shop.login(`shop-${service}`);
    assert.ok(isIPv6(login.host), login.host);
    const host = `shop-${service}.shop.svc.${CLUSTER_DOMAIN}`;
    const stream = () => connect(3306, login.host);
    const verifying = { ...login, host, stream, ssl: { ...login.ssl, verifyIdentity: true } };
    const [{ user }] = await shop.sql(verifying, 'SELECT USER() AS user');
    say(`${host} accepts ${user}`);
  }
  const reading = { ...(await shop.login()), port: 3307 };
  assert.deepEqual(await shop.sql(reading, 'SELECT @@super_read_only AS a'), [{ a: 1 }]);
}

/** The second host includes the proxies but not the client. Other accounts must still get through. */
async function checkHosts(shop) {
  const { data } = await until('the account has a Secret', () => shop.get('secret', 'shop-mysql'));
  const account = { user: atob(data.username), password: atob(data.password), database: 'shop' };
  const login = { ...(await shop.login()), ...account };
  for (const [host, outcome] of [
    ['fd%', 'accepted'],
    ['fd44:%', 'ER_ACCESS_DENIED_ERROR'],
  ]) {
    const patch = JSON.stringify({ spec: { hosts: [host] } });
    await shop.kubectl(['patch', 'myu', 'shop', '--type=merge', '-p', patch]);
    const logIn = async () => (await createConnection(login)).end().then(() => 'accepted');
    await until(`with the host ${host}, a login is ${outcome}`, async () => {
      assert.equal(await logIn().catch((error) => error.code), outcome);
      return true;
    });
  }
  for (const service of ['shop-proxy', 'shop-any']) {
    const other = await shop.login(service);
    say(JSON.stringify(await shop.sql(other, 'SELECT USER() AS user')));
    await assert.rejects(createConnection({ ...other, ...account }), { errno: 1045 });
  }
}

async function failOver(shop, writers) {
  const { primary } = await shop.status();
  const { node: name } = (await shop.pods()).find((it) => it.name === primary);
  const node = shop.nodes.nodes.find(({ place }) => place.name === name);
  await node.cutOff();
  await until('another member is the primary', async () => {
    const now = (await shop.status()).primary;
    return now !== undefined && now !== primary;
  });
  await node.connectAgain();
  for (const writer of writers) await writer.writes(20);
  await shop.condition('Ready');
}

await runOnNodes({ nodes: 3, withinMs: 1_700_000 }, async (shop) => {
  await shop.apply();
  for (const type of ['Ready', 'ProxyReady', 'Archiving']) await shop.condition(type);
  for (const { status } of (await shop.get('pods')).items)
    assert.ok((status.podIPs ?? []).every(({ ip }) => isIPv6(ip)));
  await checkServices(shop);
  await checkHosts(shop);
  const logins = [await shop.login(), await shop.login('shop-any')];
  await shop.sql(logins[0], 'CREATE TABLE IF NOT EXISTS steady (n INT PRIMARY KEY)');
  const writers = logins.map(
    (login, index) =>
      new SteadyWriter({
        connect: () => createConnection(login),
        first: index * 1e6,
        pauseMs: 100,
      }),
  );
  await failOver(shop, writers);
  const { primary, members } = await shop.status();
  const replica = members.find(({ name }) => name !== primary).name;
  say(await shop.radondb('rebuild', 'shop', replica, ...WAIT));
  say(await shop.radondb('backup', 'create', 'shop', ...WAIT));
  say(await shop.radondb('top', 'shop', '--since', '10m', '--limit', '1'));
  for (const writer of writers) await writer.writes(20);
  for (const writer of writers) await writer.stop();
  const stoppedMs = Date.now();
  await until('the archive has every write', async () =>
    (await shop.status()).recoverable.some(({ to }) => Date.parse(to) > stoppedMs),
  );
  say(
    await shop.radondb(
      'restore',
      'shop',
      '--into',
      'copy',
      '--replicas',
      '1',
      '--no-backup',
      ...WAIT,
    ),
  );
  for (const login of [logins[0], await shop.login('copy-primary', 'copy')]) {
    const rows = await shop.sql(login, 'SELECT n FROM steady');
    for (const writer of writers) writer.assertStored(rows, login.host);
    say(`${login.host} has all ${rows.length} rows`);
  }
});

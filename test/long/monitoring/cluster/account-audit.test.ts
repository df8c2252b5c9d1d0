/** Audited accounts in local clusters. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { MYSQL_CLUSTERS } from '@radondb/kube/resources';
import { declaredObjects } from '../../../support/cluster/declared-objects.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import mysql from '../../../support/mysql/mysql2.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { TwoSites } from '../../../support/sites/two-sites.ts';

const skip = (await findRealMysqld()).reason ?? false;
const password = 'A-password-1';

async function query(address: string, login: object, sql: string) {
  const [host, port] = address.split(':');
  const ssl = { rejectUnauthorized: false };
  const session = await mysql.createConnection({ host, port, ssl, ...login });
  const [rows] = await session.query(sql).finally(() => session.destroy());
  return rows;
}

/** Tries to log in all the time, to run a statement at the first possible moment. */
async function firstStatement(
  runtime: DemoCluster,
  cluster: string,
  member,
  marker: string,
  user = 'eager',
) {
  const run = () => query(member.local.mysqlAddress, { user, password }, `DO '${marker}'`);
  await runtime.eventually(`a login on ${member.name}`, run, { retry: true, everyMs: 20 });
  await recorded(
    runtime,
    cluster,
    (it) => it.member === member.name && it.statement?.includes(marker),
  );
}

const recorded = (runtime: DemoCluster, cluster: string, matches) =>
  runtime.eventually('an audit record', async () => {
    const text = await runtime.ok('logs', cluster, '--type', 'audit', '-o', 'json', '-n', '9999');
    return text
      .split('\n')
      .filter(Boolean)
      .map((line) => JSON.parse(line))
      .find(matches);
  });

async function untilNobodyLogs(runtime: DemoCluster, cluster: string): Promise<void> {
  const { user, password: own } = await runtime.login(cluster);
  for (const { name, local } of (await runtime.status(cluster)).members) {
    const look = () => query(local.mysqlAddress, { user, password: own }, 'SELECT @@general_log g');
    const isOff = async () => (await look())[0].g === 0;
    await runtime.eventually(`${name} to stop logging`, isOff, { retry: true, withinMs: 120_000 });
  }
}

it('every member records an account from its first statement', { skip }, async (t) => {
  const demo = new DemoCluster();
  t.after(() => demo.close());
  await demo.ok('up', '--detach', '--timeout', '300s');
  await demo.whole();
  const own = declaredObjects(demo);
  const { members, primary } = await demo.status();
  const [ready] = await Promise.all([
    own.user('eager', password, { audit: 'WithValues' }),
    ...members.map((it) => firstStatement(demo, 'demo', it, 'first')),
  ]);
  assert.equal(ready.status, 'True', ready.message);

  await t.test('logs and top name the person', async () => {
    const groups = [{ name: 'system:masters', schemas: ['app'], privileges: ['SELECT'] }];
    await own.patch(MYSQL_CLUSTERS, 'demo', { spec: { accounts: { personal: { groups } } } });
    const session = demo.run('mysql', 'demo', '--personal', '--', '-e', 'DO SLEEP(200)');
    const { person, connectionId } = await recorded(
      demo,
      'demo',
      (it) => it.statement === 'DO SLEEP(?)',
    );
    assert.match(await demo.ok('logs', 'demo', '--type', 'audit'), new RegExp(`person=${person} `));
    for (const member of [[], [primary]])
      assert.match(
        await demo.ok('top', 'demo', ...member),
        new RegExp(`^${connectionId} +${person} .*SLEEP`, 'm'),
      );
    await demo.ok('kill-session', 'demo', primary, String(connectionId));
    await session;
  });

  await t.test('also after a crash of the primary and its agent', async () => {
    const old = await demo.member(primary);
    process.kill(old.local.agentPid, 'SIGKILL');
    await demo.eventually('a failover', async () => (await demo.status()).primary !== primary);
    await Promise.all(members.map((it) => firstStatement(demo, 'demo', it, 'second')));
  });

  await t.test('and on a member that was cloned', async () => {
    await demo.whole();
    await demo.ok('rebuild', 'demo', primary);
    await firstStatement(demo, 'demo', await demo.member(primary), 'third');
  });

  await own.deleteUser('eager');
  await untilNobodyLogs(demo, 'demo');
  const { conditions } = await demo.status();
  assert.notEqual(conditions.find(({ type }) => type === 'TaskFailing')?.status, 'True');
});

it('a standby records an account from its first statement', { skip }, async (t) => {
  const sites = new TwoSites(false);
  t.after(() => sites.close());
  await sites.start({ east: 1, west: 1 });
  const { runtime, clusterName } = sites.standby;
  const own = declaredObjects(sites.active.runtime, { cluster: sites.active.clusterName });
  const [member] = (await runtime.status(clusterName)).members;
  await Promise.all([
    own.user('eager', password, { audit: 'WithValues' }),
    firstStatement(runtime, clusterName, member, 'first'),
  ]);
  await own.deleteUser('eager');
  await untilNobodyLogs(runtime, clusterName);

  await t.test('also if it was cut off when the account was created', async () => {
    sites.cutLink();
    const ready = await own.user('late', password, { audit: 'WithValues' });
    assert.equal(ready.status, 'True', ready.message);
    const first = firstStatement(runtime, clusterName, member, 'second', 'late');
    sites.mendLink();
    await first;
  });
});

/** go-mysql and a replica follow changes of primary with the settings of the guide. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { parseGtidSet } from '@radondb/api/gtid';
import { consume } from '../../../support/binlog/binlog-consumer.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { whyNoControlPlane } from '../../../support/kube/find.ts';
import { serverOfSeries } from '../../../support/mysql/mysql-series.ts';
import { steadyWriter } from '../../../support/workloads/steady-writer.ts';
import { startGoMysql, startReplica, workplace } from './change-data-capture/clients.ts';
import { endpointLogin, writeManifests } from './change-data-capture/endpoint.ts';
import { whyNoClients } from './change-data-capture/programs.ts';

const { installation, skip: noServer } = await serverOfSeries('9.7');
const skip = noServer || (await whyNoClients()) || (await whyNoControlPlane());

test('consumers get every row through switchovers and a crash', { skip }, async (t) => {
  const demo = new DemoCluster();
  let [go, replica, writer] = Array.of();
  t.after(async () => {
    await Promise.all([go, replica, writer].map((it) => it?.stop()));
    await demo.close();
  });
  const change = (spec) => (spec.binlog.singleConsumerAccounts = ['migrator']);
  await demo.ok('up', '--detach', '-f', await writeManifests(demo.folder, change, 'app'));
  const placeOf = async (user: string) =>
    workplace(join(demo.folder, user), await endpointLogin(demo, user), installation, 'app');
  const executed = () => demo.sql("SELECT REPLACE(@@gtid_executed, '\\n', '')");
  const idsOf = async (user: string) =>
    ((await demo.status()).binlogConsumers ?? [])
      .filter((it) => it.user === user)
      .map((it) => it.serverId)
      .join();

  const place = await placeOf('cdc');
  go = await startGoMysql(place, await executed());
  replica = await startReplica(place);
  await replica.sql('CREATE DATABASE only_on_the_replica');

  // Maxwell learns the tables in this way, and stops at a row of any other table.
  const { ca, ...maxwell } = await endpointLogin(demo, 'maxwell');
  const session = await connectMysql({ ...maxwell, ssl: { ca } });
  const [tables] = await session
    .query("SELECT TABLE_NAME FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'radondb'")
    .finally(() => session.destroy());
  assert.deepEqual(tables, [{ TABLE_NAME: 'epoch' }]);

  const changing = await endpointLogin(demo, 'migrator');
  for (const serverId of [21, 22, 23]) {
    const login = { ...changing, tls: { mode: 'VerifyCA', ca: changing.ca } };
    const has = parseGtidSet(await executed());
    assert.equal(await (await consume(login, { serverId, has, stopsAtEnd: true })).ended, null);
  }
  await demo.eventually('one consumer', async () => (await idsOf('migrator')) === '23');

  writer = await steadyWriter(await demo.login());
  async function delivered() {
    await writer.writes(20);
    const last = writer.acknowledged.at(-1);
    await go.until(`row ${last}`, (it) => it.table === 'steady' && it.after.n === last);
  }
  const switchover = () => demo.ok('switchover', 'demo');
  const crash = async () => process.kill((await demo.primary()).local.mysqldPid, 'SIGKILL');
  for (const step of [switchover, switchover, crash]) {
    await step();
    await delivered();
    await demo.eventually('all members', async () => (await demo.status()).readyMembers === '3/3');
  }
  await writer.close();
  await demo.sql('INSERT INTO steady VALUES (-1)');
  await go.until('the last row', (it) => it.after.n === -1);
  writer.assertStored(go.changes.filter((it) => it.table === 'steady').map((it) => it.after));
  await replica.until(await executed());
  t.diagnostic(`${writer.acknowledged.length} rows`);
});

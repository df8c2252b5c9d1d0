/** What a cluster does for the consumers that it knows: status, retention, and their return after a clone. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { countGtids, parseGtidSet, subtractGtids } from '@radondb/api/gtid';
import { MYSQL_CLUSTERS, MYSQL_USERS } from '@radondb/kube/resources';
import {
  binlogUser,
  untilBinlogEndpointListens,
  upWithBinlogEndpoint,
} from '../../../support/binlog/binlog-cluster.ts';
import { consume } from '../../../support/binlog/binlog-consumer.ts';
import { declaredObjects } from '../../../support/cluster/declared-objects.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
/** Each statement fills a binlog file; together they exceed 1% of 1 GiB. */
const LARGE_WRITES = "INSERT INTO t (b) VALUES (REPEAT('x', 2000000));".repeat(9);

test('a cluster looks after its consumers', { skip: found.reason ?? false }, async (t) => {
  const demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
  t.after(() => demo.close());
  await upWithBinlogEndpoint(demo, {
    replicas: 3,
    storage: { size: '1Gi' },
    binlog: { maxVolumePercent: 1 },
    mysql: { config: { max_binlog_size: '1M' } },
    tls: { mode: 'required' },
  });
  const account = await binlogUser(demo);
  const login = { ...account, tls: { mode: 'VerifyIdentity', ca: account.ca } };
  const objects = declaredObjects(demo);
  const gtids = async (name) =>
    parseGtidSet((await demo.sql(`SELECT @@GLOBAL.gtid_${name}`)).replaceAll('\\n', ''));
  const listed = async () => (await demo.status()).binlogConsumers?.[0];
  const binlogsOf = (member) =>
    readdirSync(join(demo.data, 'clusters/demo/members', member, 'mysql')).filter((it) =>
      /^binlog\.\d+$/.test(it),
    );
  const metrics = async () => {
    let primary: string | undefined;
    await demo.eventually('a primary', async () => (primary = (await demo.status()).primary));
    const { local } = await demo.member(primary);
    return await (await fetch(`http://${local.mysqlAddress.split(':')[0]}:9104/metrics`)).text();
  };
  const catchUp = async (has, serverId) => {
    const all = await gtids('executed');
    const consumer = await consume(login, { has, serverId });
    await consumer.reaches(all, 60_000);
    assert.equal(consumer.order.length, countGtids(subtractGtids(consumer.position(), has)));
    await consumer.close();
  };
  let position = await gtids('executed');

  await t.test('a consumer that keeps up is listed without lag', async () => {
    await untilBinlogEndpointListens(demo);
    const consumer = await consume(login, { has: await gtids('executed') });
    await demo.sql('CREATE TABLE t (id INT PRIMARY KEY AUTO_INCREMENT, b LONGBLOB)');
    await consumer.reaches(await gtids('executed'));
    await demo.eventually('it is listed', async () => (await listed())?.connected === true);
    await sleep(4_000);
    assert.match(await metrics(), /consumer_lag_seconds\{user="cdc",server_id="7".*\} 0\n/);
    position = consumer.position();
    await consumer.close();
  });

  await t.test('every member keeps what it needs while it is away, and its lag grows', async () => {
    await sleep(6_000);
    await demo.sql(LARGE_WRITES);
    await demo.eventually('the condition', async () =>
      (await demo.status()).conditions.some(({ message }) =>
        /needed by the consumer cdc \(server ID 7\)/.test(message),
      ),
    );
    await sleep(4_000);
    for (const member of ['demo-0', 'demo-1', 'demo-2']) assert.ok(binlogsOf(member).length > 9);
    await demo.eventually('the metric counts what it lacks', async () => {
      const behind = countGtids(subtractGtids(await gtids('executed'), position));
      return /consumer_transactions_behind\{.*\} (\d+)/.exec(await metrics())?.[1] === `${behind}`;
    });
    assert.match(await metrics(), /consumer_lag_seconds\{.*\} [1-9]/);
  });

  await t.test('it resumes at a cloned primary, from another member', async () => {
    const [cloned] = await demo.replicas();
    await demo.ok('rebuild', 'demo', cloned);
    await demo.whole();
    await demo.ok('switchover', 'demo', '--to', cloned);
    await demo.eventually('the new primary knows it', async () =>
      /consumer_connected\{.*\} 0\n/.test(await metrics()),
    );
    await untilBinlogEndpointListens(demo);
    assert.ok(countGtids(subtractGtids(await gtids('purged'), position)) >= 9);
    await catchUp(position, 7);
  });

  await t.test('without the entitlement it is forgotten, and the members purge', async () => {
    await objects.patch(MYSQL_USERS, 'cdc', { spec: { binlogAccess: false } });
    await demo.eventually('it is forgotten', async () => (await listed()) === undefined);
    for (const member of await demo.replicas())
      await demo.eventually('a purge', async () => binlogsOf(member).length < 9);
  });

  await t.test('the archive then supplies what no member has', async () => {
    await objects.patch(MYSQL_USERS, 'cdc', { spec: { binlogAccess: true } });
    await demo.eventually('the entitlement', () =>
      catchUp(position, 8).then(
        () => true,
        (error) => {
          assert.match(error.message, /spec\.binlogAccess/);
          return false;
        },
      ),
    );
  });

  await t.test('switching the endpoint off ends its streams and its metrics', async () => {
    const consumer = await consume(login, { has: await gtids('executed') });
    const { epoch } = await demo.status();
    await objects.patch(MYSQL_CLUSTERS, 'demo', { spec: { binlog: { endpoint: false } } });
    assert.notEqual(await consumer.ended, null);
    await demo.eventually(
      'no metrics',
      async () => !/radondb_binlog_(endpoint|consumer)/.test(await metrics()),
    );
    assert.equal((await demo.status()).epoch, epoch);
  });
});

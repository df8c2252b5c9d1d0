/** The metric on which RadonDBReplicaLags fires for a delayed reader. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { adminOf } from '../../../support/cluster/agent-login.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { steadyWriter } from '../../../support/workloads/steady-writer.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;

const READER = 'demo-reader-0';
const MANIFEST = `{apiVersion: radondb.com/v1, kind: MysqlCluster, metadata: {name: demo},
  spec: {replicas: 1, readers: {replicas: 1, delay: 10s}}}`;

test('a delayed reader reports only the lag beyond its delay as excess', { skip }, async (t) => {
  const demo = new DemoCluster();
  t.after(() => demo.close());
  const file = join(demo.folder, 'delayed.yaml');
  await writeFile(file, MANIFEST);
  await demo.ok('up', '--detach', '-f', file, '--timeout', '180s');
  const { mysqlAddress } = (await demo.member(READER)).local;
  const seconds = async (name: string) => {
    const text = await (await fetch(`http://${mysqlAddress.split(':')[0]}:9104/metrics`)).text();
    return Number(text.match(new RegExp(`^radondb_replica_${name}_seconds (.+)$`, 'm'))?.[1]);
  };
  const writer = await steadyWriter(await demo.login());
  t.after(() => writer.close());
  await demo.eventually('it is behind on purpose', async () => (await seconds('lag')) > 8);
  assert.ok((await seconds('excess_lag')) < 5);

  const admin = await adminOf(demo, READER, mysqlAddress);
  t.after(() => admin.destroy());
  await admin.query('FLUSH TABLES WITH READ LOCK');
  await demo.eventually('it falls behind', async () => (await seconds('excess_lag')) > 8);
  await writer.stop();
  await admin.query('UNLOCK TABLES');
  await demo.eventually('it catches up', async () => (await seconds('excess_lag')) === 0, 120_000);
});

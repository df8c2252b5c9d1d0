/** With two voters, commits depend on the only replica, so it is rebuilt only beside a third. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { steadyWriter } from '../../../support/workloads/steady-writer.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;

const MANIFEST =
  '{apiVersion: radondb.com/v1, kind: MysqlCluster, metadata: {name: demo}, spec: {replicas: 2}}';
/** MySQL bug 102586. */
const STOP_APPLIER = `USE app;
  CREATE TABLE basket (id INT PRIMARY KEY);
  CREATE TABLE line (id INT PRIMARY KEY, basket INT,
    FOREIGN KEY (basket) REFERENCES basket (id) ON DELETE CASCADE);
  INSERT INTO basket VALUES (1), (2);
  INSERT INTO line VALUES (10, 1), (11, 1), (20, 2);
  DELETE b, l FROM basket b STRAIGHT_JOIN line l ON l.basket = b.id WHERE b.id = 1`;

test('the advice for stopped replication in a cluster of two repairs it', { skip }, async (t) => {
  const demo = new DemoCluster();
  t.after(() => demo.close());
  const file = join(demo.folder, 'two.yaml');
  await writeFile(file, MANIFEST);
  await demo.ok('up', '--detach', '-f', file, '--timeout', '180s');
  const [replica] = await demo.replicas();
  const writer = await steadyWriter(await demo.login());
  t.after(() => writer.close());
  await demo.sql(STOP_APPLIER);
  const conditions = await demo.eventually('the replica waits for its rebuild', async () => {
    const { conditions } = await demo.status();
    return conditions.some(({ reason }) => reason === 'ApplierStands') && conditions;
  });
  for (const type of ['Ready', 'ReplicationHealthy', 'DataSound'])
    assert.match(conditions.find((it) => it.type === type).message, /set spec\.replicas to 3/);
  assert.match((await demo.run('status', 'demo')).out, /set spec\.replicas to 3/);

  await demo.ok('scale', 'demo', '3', '--timeout', '230s');
  await demo.ok('scale', 'demo', '2', '--timeout', '230s');

  await writer.stop();
  await demo.whole();
  await demo.ok('switchover', 'demo', '--to', replica);
  assert.equal(await demo.sql('SELECT id FROM app.line'), '20');
  writer.assertStored(await demo.sql('SELECT n FROM app.steady'));
});

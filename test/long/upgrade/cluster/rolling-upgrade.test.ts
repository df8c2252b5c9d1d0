/** The usual upgrade: first the operator, and then the members of the last release, under writes. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LAST_RELEASE, releasedRoot } from '../../../compatibility/released.ts';
import { CLUSTER, releasedCluster } from '../../../compatibility/released-cluster.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { steadyWriter } from '../../../support/workloads/steady-writer.ts';

const skip = (await findRealMysqld()).reason ?? false;

test('a rolling restart from the last release loses no write', { skip }, async (t) => {
  const demo = new DemoCluster();
  t.after(() => demo.close());
  const cluster = releasedCluster(demo);
  async function setOnline(percent: number): Promise<void> {
    await cluster.change({ mysql: { config: { innodb_old_blocks_pct: percent } } });
    await demo.eventually(
      'the setting is applied',
      async () => (await cluster.conditionOf(CLUSTER, 'ConfigApplied')) === 'True AllCurrent',
    );
    assert.equal(await demo.sql('SELECT @@innodb_old_blocks_pct'), String(percent));
  }
  cluster.use(await releasedRoot(LAST_RELEASE));
  await demo.ok('up', '--detach', '--timeout', '220s');
  const writer = await steadyWriter(await demo.login());
  t.after(() => writer.close());
  const earlier = await cluster.agents();
  await setOnline(40);

  await cluster.upgradeOperator();
  await cluster.installAgent();
  await setOnline(41);
  await writer.writes(250);
  assert.deepEqual(await cluster.agents(), earlier);

  await cluster.restart();
  const restarted = await cluster.agents();
  await setOnline(42);
  await writer.writes(50);
  assert.deepEqual(await cluster.agents(), restarted);
  await cluster.assertNothingLost(writer);
});

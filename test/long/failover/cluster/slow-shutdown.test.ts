/** Planned stops of a real cluster whose mysqld needs a long time to shut down. */
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { holdShutdown } from '../../../support/faults/slow-shutdown.ts';

async function start(t: TestContext, spec: object) {
  const demo = new DemoCluster({}, { settings: 'production' });
  t.after(() => demo.close());
  const file = join(demo.folder, 'cluster.yaml');
  const head = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', metadata: { name: 'demo' } };
  await writeFile(file, JSON.stringify({ ...head, spec }));
  await demo.ok('up', '--detach', '--timeout', '220s', '--file', file);
  const [name] = await demo.replicas();
  const { dataDir } = (await demo.member(name)).local;
  return {
    demo,
    name,
    async restart(holdMs: number) {
      const { local } = await demo.member(name);
      const held = holdShutdown(local, holdMs);
      process.kill(local.agentPid, 'SIGTERM');
      return await held;
    },
    record: () => readFile(join(dataDir, 'agent/member.json'), 'utf8'),
    async warning() {
      await demo.whole();
      return (await demo.status()).conditions.find(({ type }) => type === 'UncleanShutdown');
    },
  };
}

test('a shutdown may use the grace period, and a kill at its end is reported', async (t) => {
  const pod = { terminationGracePeriodSeconds: 50 };
  const { demo, name, restart, record, warning } = await start(t, { pod });
  assert.equal(await restart(26_000), 'survived');
  assert.equal(await warning(), undefined);

  assert.equal(await restart(60_000), 'killed');
  const isSynced = async () => (await record()).includes('"stoppedAndSynced":true');
  await demo.eventually('the synced relay log', isSynced);
  assert.equal((await demo.eventually('the warning', warning)).reason, 'MysqldKilled');
  assert.match(await demo.ok('status', 'demo'), /terminationGracePeriodSeconds/);

  const held = holdShutdown((await demo.member(name)).local, 70_000);
  const { code, err } = await demo.run('down');
  assert.deepEqual([code, await held], [0, 'survived']);
  assert.match(err, /Still stopping/);
  await demo.ok('up', '--detach', '--timeout', '220s');
  await demo.eventually('no warning', async () => (await warning()) === undefined);
});

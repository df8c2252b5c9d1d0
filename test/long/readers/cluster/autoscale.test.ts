/** The targets `connections` and `cpu` on real servers. `activeSessions` runs in test/e2e. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { kubectlOf } from '../../../support/cluster/demo-kubectl.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();

describe('readers that follow the load', { skip: 'reason' in found && found.reason }, () => {
  let demo: DemoCluster;
  before(async () => {
    demo = new DemoCluster();
    await demo.ok('up', '--detach', '--timeout', '180s');
  });
  after(async () => await demo?.close());

  const scaleBy = async (maxReplicas, target) => {
    const autoscale = { maxReplicas, target, scaleOutDelay: '5s' };
    const patch = JSON.stringify({ spec: { readers: { autoscale } } });
    await (await kubectlOf(demo))('patch', 'myc', 'demo', '--type=merge', '-p', patch);
  };
  const state = async () => (await demo.status()).autoscale;
  const connectToReplica = async (t) => {
    const { user, password } = await demo.login();
    const { local } = await demo.member((await demo.replicas())[0]);
    const [host, port] = local.mysqlAddress.split(':');
    const session = await connectMysql({ host, port: Number(port), user, password });
    t.after(() => session.destroy());
    return session.on('error', () => {});
  };
  const scalesTo = (count) =>
    demo.eventually(`${count} readers`, async () => (await state())?.readers === count, 180_000);

  it('adds a reader for idle connections', async (t) => {
    await scaleBy(1, { connections: 3 });
    await demo.eventually('a load of 0', async () => (await state())?.loadPercent === 0);
    assert.equal((await state()).readers, 0);
    for (let count = 0; count < 8; count += 1) await connectToReplica(t);
    await scalesTo(1);
  });

  it('adds a reader for a statement that keeps a processor busy', async (t) => {
    await scaleBy(2, { connections: null, cpu: '100m' });
    const session = await connectToReplica(t);
    session.query("SELECT BENCHMARK(1e10, SHA2('a', 512))").catch(() => {});
    await scalesTo(2);
    const kubectl = await kubectlOf(demo);
    assert.match(
      await kubectl('get', 'events', '-o', 'json'),
      /Scaling from 1 to 2 readers: the load is \d+% of target.cpu/,
    );
  });
});

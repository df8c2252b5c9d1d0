/** No part of 0.4.0 knows `asOf`, and none may read the present bucket instead. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { resolveSource } from '@radondb/kube/clusters';
import { BACKUPS, MYSQL_CLUSTERS, RESTORES } from '@radondb/kube/resources';
import { agentOf, withAgent } from '../../../../cli/src/kube/agent.ts';
import { createRestoring } from '../../../../cli/src/restore/create.ts';
import { sendStage } from '../../../../controller/src/kinds/cluster/restore/stage.ts';
import { enableVersioning } from '../../../../lib/backup/test/backups/versioning.ts';
import { FIFTH_RELEASE, releasedRoot } from '../../../compatibility/released.ts';
import { startMinio, withoutMinio } from '../../../support/backup/minio.ts';
import { startOnBucket, withApi } from '../../../support/backup/restore-demo.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : withoutMinio;

describe('--as-of against the operator of 0.4.0', { skip }, () => {
  let [demo, minio, root, current, asOf] = Array.of();
  const namesOf = (resource) =>
    withApi(demo, (client, call) => client.list(resource, { namespace: 'default' }, call)).then(
      ({ items }) => items.map((it) => it.metadata.name),
    );
  const key = { namespace: 'default', name: 'demo' };
  const getDemo = () => withApi(demo, (client, call) => client.get(MYSQL_CLUSTERS, key, call));
  const patch = (spec) =>
    withApi(demo, (client, call) =>
      client.patch(MYSQL_CLUSTERS, key, { type: 'merge', value: { spec } }, call),
    );
  const aRestore = (clusterId) => ({
    apiVersion: 'radondb.com/v1',
    kind: 'Restore',
    metadata: { ...key, name: 'r' },
    spec: { clusterRef: { name: 'demo' }, clusterId, from: { cluster: { name: 'demo' }, asOf } },
  });
  async function restore(...args) {
    const released = demo.main;
    demo.main = current;
    return await demo.run('restore', 'demo', ...args).finally(() => {
      demo.main = released;
    });
  }
  async function assertRefused(pattern, ...args) {
    const objects = () => Promise.all([MYSQL_CLUSTERS, RESTORES].map(namesOf));
    const earlier = await objects();
    const { code, out, err } = await restore(...args, '--as-of', asOf);
    assert.equal(code, 1, out + err);
    assert.match(err, pattern);
    assert.deepEqual(await objects(), earlier);
  }

  before(async () => {
    minio = await startMinio();
    await enableVersioning(minio);
    demo = new DemoCluster();
    root = await releasedRoot(FIFTH_RELEASE);
    [current, demo.main] = [demo.main, join(root, 'cli/src/main.ts')];
    await startOnBucket(demo, minio);
    asOf = new Date().toISOString();
  });
  after(() => Promise.all([demo?.close(), minio?.stop()]));

  it('is refused by a member that can read the present bucket', async () => {
    const { code, err } = await restore('--dry-run');
    assert.equal(code, 0, err);
    for (const mode of [['--dry-run'], ['--into', 'saved'], ['--in-place', '--yes']])
      await assertRefused(/Restart the members/, ...mode);
  });

  it('is refused by a member that a newer controller asks to restore', async () => {
    // The released controller would discard a restore that it has not asked for.
    await patch({ paused: true });
    await demo.eventually('the pause', async () => {
      const { metadata, status } = await getDemo();
      return status.observedGeneration === metadata.generation;
    });
    const cluster = await getDemo();
    const { clusterId } = cluster.status;
    const source = resolveSource({ cluster: { name: 'demo' }, asOf }, cluster, () => cluster);
    const order = { id: 'r', clusterId, namespace: 'default', source, to: { end: 'archive' } };
    const mysqlVersion = cluster.spec.mysql.version;
    const report = await withApi(demo, async (client, { signal }, access) =>
      withAgent(access, await agentOf(access, cluster, 'demo-0'), async (members, target) => {
        await sendStage({ client, members }, target, { ...order, mysqlVersion }, signal);
        return await demo.eventually('the end of the restore', async () => {
          const { restore: it } = await members.status(target, { signal, timeoutMs: 20_000 });
          return it?.state !== 'running' && it;
        });
      }),
    );
    assert.equal(report.state, 'failed');
    assert.match(report.failure.message, /Restart the members/);
  });

  it('is refused by the webhook and the controller if only the CRDs are upgraded', async () => {
    const { validateRestore } = await import(join(root, 'api/src/validate/index.ts'));
    const { clusterId } = (await getDemo()).status;
    const { problems } = validateRestore(aRestore(clusterId));
    assert.deepEqual(
      problems.map(({ field }) => field),
      ['spec.from.asOf'],
    );
  });

  it('is refused for the CRDs when no member is there to ask', async () => {
    const { clusterId } = (await getDemo()).status;
    await assert.rejects(
      withApi(demo, (_client, _call, access) =>
        createRestoring(access, RESTORES, aRestore(clusterId)),
      ),
      /does not support --as-of/,
    );
    const [backup] = await namesOf(BACKUPS);
    await patch({ paused: false });
    await withApi(demo, (client, call) => client.delete(MYSQL_CLUSTERS, key, call));
    await demo.eventually('the deletion', async () => (await namesOf(MYSQL_CLUSTERS)).length === 0);
    await assertRefused(/does not support --as-of/, '--into', 'saved', '--backup', backup);
  });
});

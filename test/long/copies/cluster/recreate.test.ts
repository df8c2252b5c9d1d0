/** A local cluster is deleted and created again, with and without its claims. */
import assert from 'node:assert/strict';
import { existsSync, lstatSync } from 'node:fs';
import { cp, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { MYSQL_CLUSTERS, PERSISTENT_VOLUME_CLAIMS, PODS } from '@radondb/kube/resources';
import { withAccess } from '../../../../cli/src/kube/with-access.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();

describe('a cluster that is created again', { skip: 'reason' in found && found.reason }, () => {
  let demo: DemoCluster;
  let manifest: object;
  /** The folder of the member's volume, and a copy of it from before the first deletion. */
  let volume: string;
  let saved: string;
  const api = (work) =>
    withAccess({ env: {}, terminal: null }, { data: demo.data, requestTimeout: 20_000 }, (it) =>
      work(it.client, it.call),
    );
  const remove = (resource, name) =>
    api((client, call) => client.delete(resource, { namespace: 'default', name }, call));
  const all = (resource) =>
    api(async (client, call) => (await client.list(resource, {}, call)).items);
  const create = () =>
    api((client, call) =>
      client.create(MYSQL_CLUSTERS, manifest, { ...call, fieldManager: 'test' }),
    );
  const reports = async (type, reason = '') => {
    let condition = null;
    const holds = async () => {
      const conditions = (await all(MYSQL_CLUSTERS))[0].status?.conditions ?? [];
      condition = conditions.find((it) => it.type === type);
      return condition?.status === 'True' && condition.reason.includes(reason);
    };
    await demo.eventually(type, holds, 180_000);
    return condition.message;
  };
  const deleteCluster = async () => {
    await remove(MYSQL_CLUSTERS, 'demo');
    await demo.eventually('no pod', async () => (await all(PODS)).length === 0);
  };

  before(async () => {
    demo = new DemoCluster();
    [volume, saved] = [join(demo.data, 'clusters/demo/members/demo-0'), join(demo.folder, 'saved')];
    manifest = {
      ...{ apiVersion: 'radondb.com/v1', kind: 'MysqlCluster' },
      metadata: { namespace: 'default', name: 'demo' },
      spec: { replicas: 1, mysql: { version: found.installation.version.slice(0, 3) } },
    };
    const file = join(demo.folder, 'cluster.yaml');
    await writeFile(file, JSON.stringify(manifest));
    await demo.ok('up', '--detach', '--timeout', '180s', '--file', file);
    await demo.sql('CREATE TABLE t (id INT PRIMARY KEY)');
  });
  after(() => demo?.close());

  it('has its data if the claim was kept', async () => {
    await deleteCluster();
    await cp(volume, saved, { recursive: true, filter: (it) => !lstatSync(it).isSocket() });
    await create();
    await reports('Ready');
    assert.equal(await demo.sql('SHOW TABLES'), 't');
  });

  it('reports a folder that an earlier release left behind, and does not delete it', async () => {
    await deleteCluster();
    await remove(PERSISTENT_VOLUME_CLAIMS, 'data-demo-0');
    await demo.eventually(
      'no claim',
      async () => (await all(PERSISTENT_VOLUME_CLAIMS)).length === 0,
    );
    assert.equal(existsSync(volume), false);
    await rename(saved, volume);
    await create();
    assert.match(
      await reports('Stalled', 'MemberFailed'),
      /demo-0 cannot start: .* belongs to demo-0 of cluster .* delete the claim data-demo-0/,
    );
    assert.ok(existsSync(join(volume, 'mysql/app/t.ibd')));
  });

  it('starts empty once the claim is deleted', async () => {
    await remove(PERSISTENT_VOLUME_CLAIMS, 'data-demo-0');
    await remove(PODS, 'demo-0');
    await reports('Ready');
    assert.equal(await demo.sql('SHOW TABLES'), '');
  });
});

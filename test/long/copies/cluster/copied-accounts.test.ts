/** Copies the namespace `default` of a local cluster to `staging`, with its volume. */
import assert from 'node:assert/strict';
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import * as kinds from '@radondb/kube/resources';
import { declaredObjects } from '../../../support/cluster/declared-objects.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found && found.reason;
const { MYSQL_CLUSTERS, MYSQL_DATABASES, MYSQL_USERS, SECRETS } = kinds;

test('a copied namespace has its own Secrets, accounts and databases', { skip }, async (t) => {
  const demo = new DemoCluster();
  t.after(() => demo.close());
  const file = join(demo.folder, 'cluster.yaml');
  const head = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', metadata: { name: 'demo' } };
  writeFileSync(file, JSON.stringify({ ...head, spec: { replicas: 1 } }));
  await demo.ok('up', '--detach', '-f', file, '--timeout', '220s');
  const namespace = 'staging';
  const [original, copy] = [declaredObjects(demo), declaredObjects(demo, { namespace })];
  const clusterRef = { name: 'demo' };
  const grants = [{ schema: 'blog', privileges: ['ALL'] }];
  await original.database('blog', { clusterRef });
  await original.generatedUser('web', { clusterRef, grants });
  await original.generatedUser('dba', { clusterRef, administrator: true });
  await original.generatedUser('explicit', { grants });
  const users = ['web', 'dba', 'explicit'];
  await demo.ok('scale', 'demo', '0');

  const volumes = (cluster: string) => join(demo.data, 'clusters', cluster, 'members');
  cpSync(volumes('demo'), volumes('staging~demo'), { recursive: true });
  const space = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } };
  await copy.create(kinds.NAMESPACES, space);
  for (const [resource, names] of [
    [kinds.PERSISTENT_VOLUME_CLAIMS, ['data-demo-0']],
    [SECRETS, ['internal', 'credentials', 'tls', 'ca'].map((it) => `demo-${it}`)],
    [SECRETS, users.map((it) => `${it}-mysql`)],
    [MYSQL_CLUSTERS, ['demo']],
    [MYSQL_DATABASES, ['blog']],
    [MYSQL_USERS, users],
  ] as const)
    for (const name of names) {
      const { status: _status, ...object } = await original.find(resource, name);
      const { labels, annotations, finalizers } = object.metadata;
      const metadata = { name, namespace, labels, annotations, finalizers };
      await copy.create(resource, { ...object, metadata });
    }
  const text = async (objects, name, key) => atob((await objects.find(SECRETS, name)).data[key]);
  await demo.eventually(
    'its own host, before any member runs',
    async () => (await text(copy, 'demo-credentials', 'host')) === 'demo-primary.staging.svc',
  );
  await demo.ok('scale', 'demo', '1', '-n', namespace, '--timeout', '220s');

  assert.equal((await copy.settled(MYSQL_DATABASES, 'blog')).reason, 'InForce');
  assert.equal((await copy.settled(MYSQL_USERS, 'explicit')).reason, 'RefersToOriginal');
  await copy.deleteUser('explicit');
  await copy.generatedUser('explicit', { clusterRef, grants });
  for (const user of users) {
    assert.equal((await copy.settled(MYSQL_USERS, user)).reason, 'InForce');
    const of = (objects, key) => text(objects, `${user}-mysql`, key);
    assert.equal(await of(copy, 'password'), await of(original, 'password'));
    const ssl = { ca: await of(copy, 'ca.crt') };
    const connection = await connectMysql({ uri: await of(copy, 'uri'), ssl });
    await connection
      .query(`CREATE TABLE blog.${user} (id INT PRIMARY KEY)`)
      .finally(() => connection.destroy());
  }
});

/** `radondb up -f` on a data folder that is running. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';

const demo = new DemoCluster();
const object = (kind, name, spec) => ({
  apiVersion: 'radondb.com/v1',
  kind,
  metadata: { name },
  spec,
});
const cluster = (spec = {}, name = 'demo') =>
  object('MysqlCluster', name, { replicas: 1, ...spec });
const clusterRef = { name: 'demo' };
const database = object('MysqlDatabase', 'shop', { clusterRef });
const mysql = { config: { max_connections: 77, innodb_read_io_threads: 3 } };
const maintenance = {
  schedule: `0 ${(new Date().getUTCHours() + 12) % 24} * * *`,
  duration: '1h',
};

function up(...objects) {
  const file = join(demo.folder, 'file.yaml');
  writeFileSync(file, objects.map((it) => JSON.stringify(it)).join('\n---\n'));
  return ['up', '-f', file, '--timeout', '120s'];
}

before(() => demo.ok(...up(cluster()), '--detach'));
after(() => demo.close());

test('it returns when a new database and the settings, including a static one, are in effect', async () => {
  assert.match(await demo.ok(...up(cluster({ mysql }), database)), /MysqlDatabase\/shop: Ready/);
  assert.equal(
    await demo.sql('USE shop; SELECT @@max_connections, @@innodb_read_io_threads'),
    '77\t3',
  );
});

test('it skips an unchanged cluster, but applies a new label', async () => {
  assert.match(await demo.ok(...up(cluster({ mysql })), '--detach'), /demo: unchanged/);
  await demo.ok(
    ...up({ ...cluster({ mysql }), metadata: { name: 'demo', labels: { team: 'a' } } }),
  );
  const { metadata } = JSON.parse(await demo.read('status', 'demo', '-o', 'json'));
  assert.equal(metadata.labels.team, 'a');
});

test('it refuses what a start refuses, and never applies the sample', async () => {
  const { code, err } = await demo.run(...up(cluster({}, 'other')));
  assert.equal(code, 2);
  assert.match(err, /holds the cluster demo, which the file does not name/);
  assert.equal((await demo.run(...up(cluster()), '--kube')).code, 7);
  for (const detach of [[], ['--detach']])
    assert.equal((await demo.inProcess('up', ...detach)).code, 3);
  assert.equal(await demo.sql('SELECT @@max_connections'), '77');
});

test('a timeout names the object and the cause', async () => {
  const user = object('MysqlUser', 'shop', { clusterRef, passwordSecretRef: { name: 'absent' } });
  const { code, err } = await demo.run(...up(cluster({ mysql }), user), '--timeout', '8s');
  assert.equal(code, 1, err);
  assert.match(err, /MysqlUser\/shop timed out: .*absent/);
});

test('it does not wait for a paused cluster or a maintenance window', async () => {
  assert.match(await demo.ok(...up(cluster({ mysql, paused: true }), database)), /\(Asked\)/);
  assert.match(await demo.ok(...up(cluster({ maintenance }))), /WaitingForWindow/);
});

test('it leaves a hibernated cluster alone, and adds another', async () => {
  await demo.ok('scale', 'demo', '0');
  const out = await demo.ok(...up(cluster({ maintenance }), cluster({}, 'other'), database));
  assert.match(out, /Hibernated.*other: Ready/s);
  assert.match(await demo.ok('mysql', 'other', '--', '-e', 'SELECT 6 * 7'), /42/);
});

test('a new label does not undo a change to the spec, and can be removed with the next one', async () => {
  const apply = async (spec, labels) => {
    await demo.ok(
      ...up({ ...cluster(spec), metadata: { name: 'demo', labels } }, cluster({}, 'other')),
    );
    const stored = JSON.parse((await demo.inProcess('status', 'demo', '-o', 'json')).out);
    return [stored.spec.replicas, stored.metadata.labels?.team];
  };
  assert.deepEqual(await apply({ maintenance }, { team: 'b' }), [0, 'b']);
  assert.deepEqual(await apply({ paused: true }, {}), [1, undefined]);
});

/** Runs the commands that the status prints after `NAME-internal` was edited or lost. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { MYSQL_CLUSTERS, PODS, SECRETS } from '@radondb/kube/resources';
import { declaredObjects } from '../../../support/cluster/declared-objects.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const WITHIN_MS = 220_000;

describe('the internal passwords', { skip: 'reason' in found && found.reason }, () => {
  let demo: DemoCluster;
  let objects: ReturnType<typeof declaredObjects>;
  let row = 0;
  const up = () => demo.ok('up', '--detach', '-f', manifest(), '--timeout', '220s');
  const manifest = () => join(demo.folder, 'cluster.yaml');

  async function followAdvice(): Promise<void> {
    const commands = await demo.eventually(
      'advice',
      async () =>
        /demo-internal .* run: (radondb [\w &/-]+\w)/.exec(
          (await demo.inProcess('status')).out,
        )?.[1],
      WITHIN_MS,
    );
    for (const command of commands.split(' && ')) await demo.ok(...command.split(' ').slice(1));
  }
  async function assertWrites(): Promise<void> {
    row += 1;
    await demo.whole(WITHIN_MS);
    const count = await demo.sql(`INSERT INTO app.t VALUES (${row}); SELECT COUNT(*) FROM app.t`);
    assert.equal(count, String(row));
    await demo.whole();
  }

  before(async () => {
    demo = new DemoCluster();
    objects = declaredObjects(demo);
    const head = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', metadata: { name: 'demo' } };
    writeFileSync(manifest(), JSON.stringify({ ...head, spec: { replicas: 2 } }));
    await up();
    await demo.sql('CREATE TABLE app.t (id INT PRIMARY KEY)');
    await assertWrites();
  });
  after(() => demo?.close());

  it('are not reset while members run', async () => {
    assert.match((await demo.run('reset-passwords', 'demo')).err, /has running members/);
  });

  it('are replaced after a bad edit', async () => {
    await objects.patch(SECRETS, 'demo-internal', { data: { replication: '' } });
    await followAdvice();
    await assertWrites();
  });

  it('are not needed to open the volumes', async () => {
    await objects.delete(MYSQL_CLUSTERS, 'demo');
    for (const pod of ['demo-0', 'demo-1'])
      await demo.eventually('no pod', async () => !(await objects.find(PODS, pod)), WITHIN_MS);
    for (const name of ['internal', 'credentials', 'tls', 'ca'])
      await objects.delete(SECRETS, `demo-${name}`);
    await Promise.all([up(), followAdvice()]);
    await assertWrites();
  });
});

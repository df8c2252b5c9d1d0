/** A server that takes writes is copied, followed and verified, and the cluster then replaces it. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, it } from 'node:test';
import { MYSQL_DATABASES, MYSQL_USERS } from '@radondb/kube/resources';
import { exported, lose } from '../../../support/kube/returned.ts';
import { clusterOf, MigrationDemo } from '../../../support/migration/migration-demo.ts';
import {
  MIGRATOR,
  query,
  SHOP_USER,
  SourceServer,
} from '../../../support/migration/migration-source.ts';
import { serverOfSeries } from '../../../support/mysql/mysql-series.ts';
import { addressOf, Site } from '../../../support/sites/site.ts';
import { type SteadyWriter, steadyWriter } from '../../../support/workloads/steady-writer.ts';

const { installation, skip } = await serverOfSeries('9.7');

it('migrates a running server and loses no write', { skip }, async (t) => {
  const demo = new MigrationDemo();
  const source = new SourceServer(installation, demo.folder);
  let writer: SteadyWriter | undefined;
  after(async () => {
    await writer?.close();
    await source.kill();
    await demo.close();
  });
  await source.create();
  const { host, port } = source;
  writer = await steadyWriter({ host, port, ...SHOP_USER });

  const passwordFile = join(demo.folder, 'password');
  await writeFile(passwordFile, `${MIGRATOR.password}\n`);
  const account = ['--user', MIGRATOR.user, '--password-file', passwordFile];
  const checked = await demo.ok(
    'migrate',
    'check',
    '--host',
    host,
    '--port',
    `${port}`,
    ...account,
  );
  assert.match(checked, /The source can be migrated/);

  const migrate = { host, port, credentialsSecret: 'source', tls: 'VerifyIdentity' };
  await demo.begin(clusterOf('demo', { replicas: 1, bootstrap: { migrate } }));
  await demo.blocked('SourceSecretInvalid');
  await demo.sourceSecret(source.caFile);
  await demo.secret('reports', { password: 'declared-password' });
  const declare = (resource, name, spec) =>
    demo.apply(resource, {
      ...clusterOf(name, { clusterRef: { name: 'demo' }, ...spec }),
      kind: resource.kind,
    });
  await declare(MYSQL_DATABASES, 'shop', { name: 'shop' });
  const grants = [{ privileges: ['SELECT'], schema: 'shop' }];
  await declare(MYSQL_USERS, 'reports', {
    user: 'reports',
    grants,
    passwordSecretRef: { name: 'reports' },
  });
  await demo.ready();
  const waited = await demo.ok('migrate', 'status', 'demo', '--wait');
  assert.match(waited, /rows in 3 tables compared .*: all are equal/);
  const login = await demo.login();
  await assert.rejects(query(login, 'SELECT 1'), /is migrating and accepts no writes/);
  assert.match(
    JSON.stringify((await demo.get(MYSQL_USERS, 'reports')).status),
    /ClusterIsMigrating/,
  );

  // This gets a GTID that the source lacks.
  const lead = addressOf((await demo.member('demo-0')).local.mysqlAddress);
  await query({ ...lead, ...SHOP_USER }, 'ANALYZE TABLE absent');

  // These do not replicate. The cutover imports them, without the privilege that passes the fence.
  await source.sql(`CREATE USER late IDENTIFIED BY 'late-password'; GRANT SELECT, SUPER ON *.* TO late;
    CREATE USER reports IDENTIFIED BY 'old-password'`);

  const refused = await demo.run('migrate', 'cutover', 'demo', '--timeout', '4s');
  assert.equal(refused.code, 1);
  assert.match(refused.err, /the source still accepts writes.*the request is withdrawn/s);

  await source.sql('SET GLOBAL super_read_only=ON');
  const { acknowledged } = await writer.stop();
  assert.match(await demo.ok('migrate', 'cutover', 'demo'), /The cluster accepts writes/);
  await demo.assertMigrated(source, acknowledged);
  t.diagnostic(`${acknowledged.length} acknowledged writes`);

  await query({ ...login, ...SHOP_USER }, 'INSERT INTO digits VALUES (10)');
  const granted = await query({ ...login, user: 'late', password: 'late-password' }, 'SHOW GRANTS');
  assert.match(JSON.stringify(granted), /GRANT SELECT ON/);
  assert.doesNotMatch(JSON.stringify(granted), /SUPER/);
  const isReady = async (resource, name) =>
    (await demo.get(resource, name)).status.conditions.some(
      ({ type, status }) => type === 'Ready' && status === 'True',
    );
  await demo.eventually(
    'the declared objects have taken over the migrated ones',
    async () => (await isReady(MYSQL_USERS, 'reports')) && (await isReady(MYSQL_DATABASES, 'shop')),
  );
  await query(
    { ...login, user: 'reports', password: 'declared-password' },
    'SELECT * FROM shop.cheap',
  );

  // Without its status, the cluster still knows that the migration is over.
  const site = new Site('demo', { runtime: demo });
  const saved = await site.cluster();
  await lose(site, saved);
  await demo.eventually('the pods are gone', async () => (await site.list('pods')).length === 0);
  await site.create(exported(saved));
  assert.deepEqual((await demo.ready()).migration.completed, saved.status.migration.completed);
  const shop = { ...(await demo.login()), ...SHOP_USER };
  await assert.rejects(query(shop, 'INSERT INTO digits VALUES (10)'), /Duplicate entry/);
});

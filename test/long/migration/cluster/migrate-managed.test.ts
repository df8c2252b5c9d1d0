/** Imitated managed services are migrated with the settings that the check prints. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { imitate, SERVICES } from '../../../support/migration/managed-sources.ts';
import { migrateCheck } from '../../../support/migration/migration-check.ts';
import { clusterOf, MigrationDemo } from '../../../support/migration/migration-demo.ts';
import { query, SHOP_USER, SourceServer } from '../../../support/migration/migration-source.ts';
import { serverOfSeries } from '../../../support/mysql/mysql-series.ts';
import { type SteadyWriter, steadyWriter } from '../../../support/workloads/steady-writer.ts';

const [old, next, newest] = await Promise.all(['8.0', '8.4', '9.7'].map(serverOfSeries));
const options = { skip: old.skip || next.skip || newest.skip };

const ANSWERS = `SELECT CAST(FROM_UNIXTIME(1700000000) AS CHAR) AS time, @@transaction_isolation,
  CAST(CAST('2024-00-00' AS DATE) AS CHAR) AS lax, @@sql_generate_invisible_primary_key`;

async function migration(t, service) {
  const demo = new MigrationDemo();
  const source = new SourceServer(old.installation, demo.folder);
  let provider: Awaited<ReturnType<typeof imitate>> | undefined;
  let writer: SteadyWriter | undefined;
  t.after(async () => {
    await writer?.close();
    await provider?.stop().catch(() => {});
    await source.kill();
    await demo.close();
  });
  provider = await imitate(source, service);
  await provider.prepare();
  const { host, port } = source;
  const application = { host, port, ...SHOP_USER, ssl: { rejectUnauthorized: false } };
  return {
    demo,
    source,
    pasted: async () => (await migrateCheck(source, demo.folder)).pasted,
    async begin(mysql: object) {
      writer = await steadyWriter(application);
      const migrate = { host, port, credentialsSecret: 'source' };
      await demo.begin(clusterOf('demo', { replicas: 1, mysql, bootstrap: { migrate } }));
      await demo.sourceSecret();
    },
    async cutOver() {
      await source.sql('SET GLOBAL read_only = ON');
      const { acknowledged } = await writer.stop();
      await demo.ok('migrate', 'cutover', 'demo', '--accept-read-only', '--timeout', '60s');
      await demo.assertMigrated(source, acknowledged);
      const login = { ...(await demo.login()), ...SHOP_USER };
      assert.deepEqual(await query(login, ANSWERS), await query(application, ANSWERS));
      await query(login, 'INSERT INTO digits VALUES (10)');
      return login;
    },
  };
}

it('Cloud SQL in another time zone is copied once the spec has the zone', options, async (t) => {
  const { demo, source, pasted, begin, cutOver } = await migration(t, SERVICES.cloudSql);
  await source.sql(
    "SET GLOBAL time_zone = '+08:00', GLOBAL transaction_isolation = 'READ-COMMITTED'",
  );
  await begin({});
  const { migration: blocked } = await demo.blocked('SourceCheckFailed');
  assert.match(blocked.message, /^TimeZoneDiffers: .*config: \{"default_time_zone":"\+08:00"\}$/);
  assert.match(blocked.warnings.join('\n'), /"transaction_isolation":"READ-COMMITTED"/);
  await demo.patch({ mysql: { config: await pasted() } });
  assert.doesNotMatch((await demo.ready()).migration.warnings.join(), /Differ/);
  const login = await cutOver();
  // Its privileges come from the provider's role.
  await query({ ...login, user: 'admin', password: 'admin-password' }, 'SELECT * FROM shop.digits');
});

it('RDS keeps its copy when the time zone is corrected late', options, async (t) => {
  const { demo, source, pasted, begin, cutOver } = await migration(t, SERVICES.rds);
  await begin({ version: '8.4', config: { ...(await pasted()), mysql_native_password: 'ON' } });
  const { verification, warnings } = (await demo.ready()).migration;
  // As for a copy that began before the time zone was checked.
  await source.sql("SET GLOBAL time_zone = '-03:00'");
  assert.match((await demo.blocked('SourceCheckFailed')).migration.message, /^TimeZoneDiffers/);
  await demo.patch({ mysql: { config: await pasted() } });
  // A new copy would have to be verified again.
  assert.deepEqual((await demo.ready()).migration.verification, verification);
  const [{ own }] = await query(await cutOver(), 'SELECT @@character_set_server AS own');
  assert.equal(/character_set_server/.test(warnings.join()), own !== 'utf8mb4', own);
});

it('Azure is migrated with its letter case and its generated keys', options, async (t) => {
  const { demo, source, pasted, begin, cutOver } = await migration(t, SERVICES.azure);
  await source.sql('CREATE TABLE shop.Keyless (a INT); INSERT INTO shop.Keyless VALUES (1)');
  await begin({ config: await pasted() });
  await demo.ready();
  const rows = await query(await cutOver(), 'SELECT my_row_id, a FROM shop.KEYLESS');
  assert.deepEqual(rows, [{ my_row_id: 1, a: 1 }]);
});

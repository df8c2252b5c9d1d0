/** After a cutover, the old source replicates from the cluster, as docs/guides/migrate.md says. */
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { it } from 'node:test';
import { MYSQL_USERS, SECRETS } from '@radondb/kube/resources';
import { clusterOf, MigrationDemo } from '../../../support/migration/migration-demo.ts';
import { query, SHOP_USER, SourceServer } from '../../../support/migration/migration-source.ts';
import { serverOfSeries } from '../../../support/mysql/mysql-series.ts';
import { type SteadyWriter, steadyWriter } from '../../../support/workloads/steady-writer.ts';

const guide = await readFile(
  new URL('../../../../docs/guides/migrate.md', import.meta.url),
  'utf8',
);
const [, STATEMENTS] = /## Replicate back to the source.*?```sql\n(.*?)```/s.exec(guide);
const ROWS = 'SELECT COUNT(*) AS n, SUM(n) AS sum, COUNT(note) AS notes FROM shop.steady';

for (const series of ['8.4', '8.0']) {
  const { installation, skip } = await serverOfSeries(series);
  await it(`${series}: the source follows the cluster, and takes over again`, {
    skip,
  }, async (t) => {
    const demo = new MigrationDemo();
    const source = new SourceServer(installation, demo.folder);
    let writer: SteadyWriter | undefined;
    t.after(async () => {
      await writer?.close();
      await source.kill();
      await demo.close();
    });
    await source.create();
    const migrate = { host: source.host, port: source.port, credentialsSecret: 'source' };
    await demo.begin(
      clusterOf('demo', { replicas: 1, binlog: { endpoint: true }, bootstrap: { migrate } }),
    );
    await demo.sourceSecret();
    // KILL_SESSION makes the agent create procedures in its own schema.
    const grants = [{ schema: '*', privileges: ['KILL_SESSION'] }];
    const spec = { clusterRef: { name: 'demo' }, binlogAccess: true, grants };
    await demo.apply(MYSQL_USERS, { ...clusterOf('wayback', spec), kind: 'MysqlUser' });
    await demo.ready();
    await source.sql('SET GLOBAL super_read_only=ON');
    await demo.timeCutOver();
    const shop = { ...(await demo.login()), ...SHOP_USER };
    writer = await steadyWriter(shop);

    const secret = () => demo.get(SECRETS, 'wayback-mysql').catch(() => null);
    await demo.eventually('the account', async () => Boolean(await secret()));
    const { data } = await secret();
    const caFile = join(demo.folder, 'cluster-ca.crt');
    await writeFile(caFile, Buffer.from(data['ca.crt'], 'base64'));
    const { host, port } = await demo.binlogEndpoint();
    await source.sql(
      STATEMENTS.replace("'shop-binlog.example.com'", `'${host}', SOURCE_PORT = ${port}`)
        .replace('/etc/mysql/cluster-ca.crt', caFile)
        .replace("'...'", `'${Buffer.from(data.password, 'base64')}'`),
    );
    const { epoch, primary } = await demo.ready();
    await demo.kill(primary, 'mysqldPid');
    await demo.until('a failover', (it) => it.epoch > epoch);
    await demo.ready();
    await writer.stop();
    await query(
      shop,
      "ALTER TABLE steady ADD note VARCHAR(9); INSERT INTO steady VALUES (-1, 'é')",
    );

    await demo.patch({ readOnly: true });
    await demo.readOnly('ReadOnlyInForce');
    const [{ gtids }] = await query(shop, 'SELECT @@GLOBAL.gtid_executed AS gtids');
    const [{ late }] = await source.sql(
      `SELECT WAIT_FOR_EXECUTED_GTID_SET('${gtids}', 60) AS late`,
    );
    assert.equal(late, 0, JSON.stringify(await source.sql('SHOW REPLICA STATUS')));
    assert.deepEqual(await source.sql(ROWS), await query(shop, ROWS));
    await demo.sourceGauges('writable 0, written 0');

    await source.sql('STOP REPLICA; RESET REPLICA ALL; SET GLOBAL read_only=OFF');
    // The watch has read the source after all of this, and has found no write.
    await demo.sourceInUse('SourceWritable');
    await query({ ...shop, host: source.host, port: source.port }, 'DELETE FROM steady');
  });
}

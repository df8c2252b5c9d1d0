/** Consumers of the binlog endpoint miss the rows that a cascade changes, so the status says where. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { MYSQL_CLUSTERS } from '@radondb/kube/resources';
import { withApi } from '../../../support/backup/restore-demo.ts';
import { upWithBinlogEndpoint } from '../../../support/binlog/binlog-cluster.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found && found.reason;

it('a condition names the tables with cascades while the endpoint is on', { skip }, async (t) => {
  const demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
  t.after(() => demo.close());
  await upWithBinlogEndpoint(demo);
  await demo.sql(`CREATE TABLE parent (id INT PRIMARY KEY);
    CREATE TABLE child (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES parent (id) ON DELETE CASCADE)`);
  const message = async () =>
    (await demo.status()).conditions.find(({ type }) => type === 'CascadesNotLogged')?.message;
  await demo.eventually('the cascade is reported', message);
  assert.match(await message(), /stale rows of app\.child\./);

  const value = { spec: { binlog: { endpoint: false } } };
  await withApi(demo, (client, call) =>
    client.patch(
      MYSQL_CLUSTERS,
      { namespace: 'default', name: 'demo' },
      { type: 'merge', value },
      call,
    ),
  );
  await demo.eventually('the condition is gone', async () => (await message()) === undefined);
});

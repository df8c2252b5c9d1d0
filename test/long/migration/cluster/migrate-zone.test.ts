/** An index on a virtual column survives a migration, and the upgrade note repairs one that has not. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { addressOf, clusterOf, MigrationDemo } from '../../../support/migration/migration-demo.ts';
import { query, SHOP_USER, SourceServer } from '../../../support/migration/migration-source.ts';
import { serverOfSeries } from '../../../support/mysql/mysql-series.ts';

const { installation, skip } = await serverOfSeries('9.7');
const CANDIDATES = `SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.STATISTICS s
  WHERE EXPRESSION IS NOT NULL OR EXISTS (SELECT 1 FROM information_schema.COLUMNS c
    WHERE (c.TABLE_SCHEMA, c.TABLE_NAME, c.COLUMN_NAME) = (s.TABLE_SCHEMA, s.TABLE_NAME, s.COLUMN_NAME)
      AND c.EXTRA LIKE 'VIRTUAL%')
  GROUP BY 1, 2`;

it('keeps an index on the date of a TIMESTAMP in a zone other than UTC', { skip }, async (t) => {
  const demo = new MigrationDemo();
  const source = new SourceServer(installation, demo.folder);
  t.after(async () => {
    await source.kill();
    await demo.close();
  });
  await source.create('--default-time-zone=+08:00');
  await source.sql(`USE shop;
    CREATE TABLE ticket (id INT PRIMARY KEY, at TIMESTAMP, day DATE AS (DATE(at)), KEY (day));
    INSERT INTO ticket (id, at) VALUES (1, '2024-03-01 02:00'), (2, '2024-03-01 14:00')`);
  const migrate = { host: source.host, port: source.port, credentialsSecret: 'source' };
  const mysql = { config: { default_time_zone: '+08:00' } };
  await demo.begin(clusterOf('demo', { replicas: 2, mysql, bootstrap: { migrate } }));
  await demo.sourceSecret();
  await demo.ready();
  await source.sql(`INSERT INTO shop.ticket (id, at) VALUES (3, '2024-03-01 03:00');
    SET GLOBAL super_read_only = ON`);
  await demo.ok('migrate', 'cutover', 'demo');
  const login = { ...(await demo.login()), ...SHOP_USER };
  const assertFound = async (hint: string, expected: number) => {
    await demo.whole();
    for (const { local } of (await demo.status()).members) {
      const count = `SELECT COUNT(*) AS n FROM ticket ${hint} WHERE day = '2024-03-01'`;
      const [{ n }] = await query({ ...login, ...addressOf(local) }, count);
      assert.equal(n, expected);
    }
  };
  await assertFound('FORCE INDEX (day)', 3);
  await demo.ok('verify', 'demo');

  // This is how earlier versions have loaded the rows.
  await query(
    login,
    `SET time_zone = '+00:00'; INSERT INTO ticket (id, at) VALUES (4, '2024-02-29 18:00')`,
  );
  await assertFound('FORCE INDEX (day)', 3);
  await assertFound('USE INDEX ()', 4);
  assert.deepEqual((await query(login, CANDIDATES)).map(Object.values), [['shop', 'ticket']]);
  const { code, err } = await demo.run('verify', 'demo');
  assert.equal(code, 1);
  assert.match(err, /Not compared: shop.ticket on demo-\d \(the index day does not match its rows/);
  await query(login, 'ALTER TABLE ticket FORCE, ALGORITHM=COPY');
  await assertFound('FORCE INDEX (day)', 4);
  await demo.ok('verify', 'demo');
});

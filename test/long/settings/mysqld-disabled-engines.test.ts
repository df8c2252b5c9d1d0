import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Sessions } from '@radondb/mysql/client';
import { TABLES_OF_DISABLED_ENGINES } from '@radondb/mysql/sql';
import { disabledEngines } from '../../../agent/src/features/table-checks/disabled-engines.ts';
import { startBareServer } from '../../support/mysql/bare-server.ts';
import { eventually, findRealMysqld } from '../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found && found.reason;

test('the agent names only tables of disabled engines, and opens none', { skip }, async (t) => {
  const options = [];
  const server = await startBareServer(found.installation, options);
  t.after(() => server.close());
  const engines = ['InnoDB', 'MyISAM', 'MEMORY', 'ARCHIVE', 'CSV', 'MERGE'];
  await server.sql(
    'CREATE DATABASE app',
    ...engines.map((it) => `CREATE TABLE app.${it.toLowerCase()} (i INT NOT NULL) ENGINE=${it}`),
    'CREATE VIEW app.v AS SELECT i FROM app.myisam',
    'FLUSH TABLES',
  );
  assert.deepEqual(await server.sql(TABLES_OF_DISABLED_ENGINES), []);

  await server.kill();
  options.push('--disabled-storage-engines=myisam, Heap,MERGE,CSV');
  await server.restart();
  const stop = new AbortController();
  const { tls: _tls, ...root } = server.root;
  const sql = new Sessions(root);
  let findings = [];
  const context = { sql, clock: { monotonicMs: () => 0 }, setFindings: (it) => (findings = it) };
  const running = disabledEngines.run(stop.signal, context);
  t.after(() => {
    stop.abort();
    sql.close();
    return running;
  });
  await eventually('the tables are reported', () => findings.length === 1);
  assert.equal(
    findings[0].message.split(': ')[1],
    'app.csv (CSV), app.memory (MEMORY), app.merge (MRG_MYISAM), app.myisam (MyISAM).',
  );
  assert.deepEqual(await server.sql('SHOW OPEN TABLES FROM app'), []);
  await server.sql('DROP DATABASE app');
  await eventually('the finding ends', () => findings.length === 0, 60_000);
});

/** docs/guides/table-engines.md, on a cluster whose restore by 0.5.0 has changed the engines. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { releasedRoot, SIXTH_RELEASE } from '../../../compatibility/released.ts';
import { findArchived, startWithBackup } from '../../../support/backup/restore-demo.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const ENGINES = ['ARCHIVE', 'CSV', 'MyISAM'];
const TABLES = ENGINES.map((engine) => `app.${engine.toLowerCase()}`);
const NAMED = /app\.archive \(ARCHIVE\), app\.csv \(CSV\), app\.myisam \(MyISAM\)/;

test('tables of disabled engines are named, and the guide repairs them on every member', {
  skip: found.reason ?? false,
}, async (t) => {
  const demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
  t.after(() => demo.close());
  const current = demo.main;
  demo.main = join(await releasedRoot(SIXTH_RELEASE), 'cli/src/main.ts');
  await startWithBackup(demo, { replicas: 1 });
  for (const [index, table] of TABLES.entries())
    await demo.sql(
      `CREATE TABLE ${table} (i INT NOT NULL) ENGINE=${ENGINES[index]}; INSERT INTO ${table} VALUES (1), (2)`,
    );
  await demo.sql('CREATE TABLE last_one (i INT PRIMARY KEY)');
  await findArchived(demo, 'last_one');
  await demo.ok('restore', 'demo', '--into', 'back', '--replicas', '2');

  demo.main = current;
  await demo.ok('down');
  await demo.ok('up', '--detach', '--timeout', '180s');
  const shows = (text: RegExp) =>
    demo.eventually(String(text), async () => text.test(await demo.read('status', 'back')));
  await shows(NAMED);
  await shows(/back-1: A clone .* only on back-0\. Do not run ALTER TABLE/);

  const file = join(demo.folder, 'tables.sql');
  await writeFile(file, await demo.ok('dump', 'back', ...TABLES));
  await demo.ok('import', 'back', file, '--overwrite');
  assert.match(await demo.ok('verify', 'back'), /No difference .*\(tables: 5, rows: 7\)/);
  await demo.eventually('no table is named', async () => !NAMED.test(await demo.read('status')));
});

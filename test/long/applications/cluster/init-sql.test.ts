import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const sql = `CREATE TABLE steps (id INT AUTO_INCREMENT PRIMARY KEY, step VARCHAR(10), author TEXT);
INSERT INTO steps (step, author) VALUES ('first', CURRENT_USER());
ALTER TABLE steps ADD INDEX (step);
INSERT INTO steps (step, author) VALUES ('second', CURRENT_USER());
DO SLEEP(20);
INSERT INTO steps (step, author) VALUES ('third', CURRENT_USER());`;

test('initSql runs exactly once, although its primary is killed', {
  skip: (await findRealMysqld()).reason ?? false,
}, async (t) => {
  const demo = new DemoCluster();
  t.after(() => demo.close());
  const file = join(demo.folder, 'demo.json');
  const metadata = { name: 'demo' };
  writeFileSync(
    file,
    JSON.stringify({
      apiVersion: 'radondb.com/v1',
      kind: 'MysqlCluster',
      metadata,
      spec: { initSql: { sql } },
    }),
  );
  const up = demo.run('up', '--detach', '--timeout', '220s', '-f', file);
  const condition = async (type) => {
    const status = await demo.status().catch(() => ({}));
    return status.conditions?.find((it) => it.type === type);
  };
  const isSleeping = async () => {
    const { out } = await demo.run('mysql', 'demo', '--', '-e', 'SHOW PROCESSLIST');
    return out.includes('DO SLEEP');
  };
  await demo.eventually('the script sleeps', isSleeping, 240_000);
  const { primary, epoch } = await demo.status();
  assert.equal((await condition('Ready')).status, 'False');
  process.kill((await demo.member(primary)).local.mysqldPid, 'SIGKILL');

  await demo.eventually(
    'Initialized',
    async () => (await condition('Initialized'))?.reason === 'InitSqlDone',
    180_000,
  );
  assert.ok((await demo.status()).epoch > epoch);
  assert.equal(
    await demo.sql('SELECT step, author FROM app.steps ORDER BY id'),
    'first\tapp@%\nsecond\tapp@%\nthird\tapp@%',
  );
  assert.equal((await demo.sql('SHOW INDEX FROM app.steps')).split('\n').length, 2);
  const { code, out, err } = await up;
  assert.equal(code, 0, out + err);
});

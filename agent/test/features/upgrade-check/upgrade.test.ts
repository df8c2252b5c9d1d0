import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { removedFunctionsIn, reservedWordsIn, splitProgram } from '@radondb/mysql/sql';
import * as fc from 'fast-check';
import { UpgradeChecks } from '../../../src/features/upgrade-check/checks.ts';
import { InstalledSeries } from '../../../src/ha/mysqld/installed-series.ts';
import { CheckedConfig } from '../../../src/ha/settings/checked-config.ts';

const codeOf = (text, mode = '') => splitProgram(text, mode).code;

test('calls of removed functions are found, and names that look like them are not', () => {
  assert.deepEqual(removedFunctionsIn('md5(`i`) or SHA (x) or `sha1` (?)'), [
    'MD5()',
    'SHA()',
    'SHA1()',
  ]);
  const names =
    'sha2(a,256), my_md5(a), `db`.`md5`(a), db.md5(a), `md5`, INSERT INTO md5 (a), KEY `sha` (a)';
  assert.deepEqual(removedFunctionsIn(names), []);
});

test('a newly reserved word is found only where it is an unquoted name', () => {
  assert.deepEqual(reservedWordsIn('SELECT external FROM Library'), ['EXTERNAL', 'LIBRARY']);
  const safe = 'SELECT `external`, t.external, @library, library_id, library.t GROUP BY CUBE (a)';
  assert.deepEqual(reservedWordsIn(safe), []);
});

test('comments are not code, but a version comment is', () => {
  const text = "/* md5(a) */ -- sha(a)\n# sha(a)\n SELECT 1--2, /*!80000 sha1(a) */ `it's`";
  assert.deepEqual(removedFunctionsIn(codeOf(text)), ['SHA1()']);
});

test('whatever a string literal contains, the code after it is still read', async () => {
  const pieces = fc.array(
    fc.constantFrom("'", '"', '`', '\\', '/*', '*/', '-- ', '#', '\n', 'md5('),
  );
  await fc.assert(
    fc.property(pieces, fc.boolean(), (parts, hasEscapes) => {
      const text = hasEscapes ? parts.join('').replaceAll('\\', '\\\\') : parts.join('');
      const program = `SELECT '${text.replaceAll("'", "''")}', sha1(a)`;
      const code = codeOf(program, hasEscapes ? '' : 'NO_BACKSLASH_ESCAPES');
      assert.deepEqual(removedFunctionsIn(code), ['SHA1()']);
    }),
    { seed: 27, numRuns: 300 },
  );
});

test('a result is reused for ten seconds, unless a fresh one is requested', async () => {
  let [nowMs, runs] = [0, 0];
  const checks = new UpgradeChecks({
    clock: { monotonicMs: () => nowMs },
    series: () => '8.4',
    withSession: async () => {
      runs += 1;
      return [{ severity: 'warning' }, { severity: 'error' }];
    },
  });
  const { check } = await checks.check({ to: '9.7' });
  assert.deepEqual(check.findings, [{ severity: 'error' }, { severity: 'warning' }]);
  await checks.check({ to: '9.7' });
  assert.equal(runs, 1);
  await checks.check({ to: '9.7', fresh: true });
  nowMs = 11_000;
  await checks.check({ to: '9.7' });
  assert.equal(runs, 3);
  await assert.rejects(checks.check({ to: '8.0' }), /no supported upgrade from MySQL 8\.4 to 8\.0/);
});

test('mysqld is not started on newer data, nor to upgrade data without being asked', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'series-'));
  t.after(() => rm(directory, { recursive: true }));
  await mkdir(join(directory, 'mysql'));
  const start = async (program, configured, ...history) => {
    const upgrade_history = history.map((version) => ({ version }));
    await writeFile(
      join(directory, 'mysql/mysql_upgrade_history'),
      JSON.stringify({ upgrade_history }),
    );
    const command = { file: 'sh', args: ['-c', `echo mysqld Ver ${program} for Linux`] };
    await new InstalledSeries({ directory, mysqld: { command } }, configured).mustBeStartable();
  };
  await start('9.7.4', '9.7', '8.4.2');
  await start('9.7.4', '8.4', '8.4.2', '9.7.4-2');
  await assert.rejects(
    start('9.7.4', '8.4', '8.4.2'),
    /contains MySQL 9\.7, but spec.mysql.version is 8\.4/,
  );
  await assert.rejects(start('8.4.2', '8.4', '8.4.2', '9.7.4-2'), /upgraded to MySQL 9\.7/);
});

test('a new series validates even unchanged settings before it opens the data', async () => {
  const config = { max_connections: 100 };
  const checked = new CheckedConfig({
    version: '9.7',
    wanted: config,
    lastGood: { version: '8.4', config },
    validate: async () => 'unknown variable',
  });
  await assert.rejects(
    checked.start(assert.fail),
    /MySQL 9\.7 rejects the settings.*unknown variable/s,
  );
});

/** The settings that `migrate check` prints make a real server answer as the source does. */
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { MEMBER_DEFAULTS } from '@radondb/api/my-cnf';
import { migrateCheck } from '../../support/migration/migration-check.ts';
import { SourceServer } from '../../support/migration/migration-source.ts';
import { startBareServer } from '../../support/mysql/bare-server.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';

async function createSource(t, installation, ...options: string[]) {
  const folder = await mkdtemp(join(tmpdir(), 'radondb-settings-'));
  const source = new SourceServer(installation, folder);
  t.after(async () => {
    await source.kill();
    await rm(folder, { recursive: true });
  });
  await source.create(...options);
  const address = { host: source.host, port: source.port, tls: 'Disabled' };
  return { source, check: (mysql?: object) => migrateCheck(address, folder, mysql) };
}

const aboutSettings = ({ reasons }) => reasons.filter((it) => /Settings|TimeZone|Case/.test(it));

for (const series of ['8.4', '9.7'] as const) {
  const { installation, skip } = await serverOfSeries(series);
  it(`the assumed defaults are those of MySQL ${series}`, { skip }, async (t) => {
    // A build can have another character set, so the agent asks its mysqld for that.
    const server = await startBareServer(installation, ['--character-set-server=utf8mb4']);
    t.after(() => server.close());
    const real = Object.fromEntries(await server.sql('SHOW GLOBAL VARIABLES'));
    const names = Object.keys(MEMBER_DEFAULTS);
    assert.deepEqual(Object.fromEntries(names.map((it) => [it, real[it]])), MEMBER_DEFAULTS);
  });
}

const [oldest, newest] = [await serverOfSeries('5.7'), await serverOfSeries('9.7')];

const UNUSUAL = [
  '--default-time-zone=+08:00',
  '--transaction-isolation=READ-COMMITTED',
  '--sql-mode=MYSQL40,PIPES_AS_CONCAT,NO_AUTO_CREATE_USER,NO_ENGINE_SUBSTITUTION',
  '--character-set-server=utf8',
  '--collation-server=utf8_unicode_ci',
  '--auto-increment-increment=10',
  '--auto-increment-offset=3',
  '--innodb-ft-min-token-size=2',
  '--div-precision-increment=8',
  '--group-concat-max-len=5',
  '--lc-time-names=de_DE',
  '--block-encryption-mode=aes-256-ecb',
  '--default-week-format=3',
  '--init-connect=SET @greeting = "a: b", @n = 1',
];
const APPLICATION = `CREATE DATABASE answers; USE answers;
  CREATE TABLE t (id SERIAL, seen TIMESTAMP, word VARCHAR(3), FULLTEXT (word));
  SET timestamp = 1700000000;
  INSERT INTO t (word) VALUES ('ß'), ('ab'), ('too long')`;
const ANSWERS = `SELECT CONCAT_WS(' ', NOW(), MAX(seen), MAX(id), 1 / 3, 'a' || 'b', NOT 1 BETWEEN -5 AND 5,
  GROUP_CONCAT(id), MONTHNAME('2024-03-01'), WEEK('2021-01-01'), HEX(AES_ENCRYPT('a', 'b')),
  SUM(word = 'ss'), (SELECT COUNT(*) FROM t WHERE MATCH (word) AGAINST ('ab' IN BOOLEAN MODE))) AS all_of_them FROM t`;

it('the pasted lines give MySQL 9.7 the answers of an unusual 5.7', {
  skip: oldest.skip || newest.skip,
}, async (t) => {
  const { source, check } = await createSource(t, oldest.installation, ...UNUSUAL);
  const first = await check();
  assert.equal(first.code, 1);
  assert.deepEqual(aboutSettings(first), [
    'error TimeZoneDiffers',
    'warning SettingsDiffer',
    'warning SettingsUnsupported',
  ]);
  assert.match(first.out, /cannot have these settings.*default_collation_for_utf8mb4.*MYSQL40/);
  assert.match(first.err, /check again with --file/);
  const config = first.pasted;
  assert.equal(config.transaction_isolation, 'READ-COMMITTED');
  const again = await check({ config });
  assert.deepEqual([again.code, aboutSettings(again)], [0, ['warning SettingsUnsupported']]);

  const options = Object.entries(config).map(([name, value]) => `--${name}=${value}`);
  const target = await startBareServer(newest.installation, options);
  t.after(() => target.close());
  const [[answers]] = await target.sql(...APPLICATION.split(';'), ANSWERS);
  const [{ all_of_them }] = (await source.sql(`${APPLICATION}; ${ANSWERS}`)).at(-1);
  assert.equal(answers, String(all_of_them));
});

it('a SYSTEM time zone is recognized by its offsets', { skip: newest.skip }, async (t) => {
  const before = process.env['TZ'];
  process.env['TZ'] = 'America/Chicago';
  const { source, check } = await createSource(t, newest.installation).finally(() => {
    if (before === undefined) delete process.env['TZ'];
    else process.env['TZ'] = before;
  });
  const first = await check();
  assert.match(first.out, /error TimeZoneDiffers: The source has the time zone SYSTEM \(C[SD]T,/);
  assert.deepEqual(first.pasted, { default_time_zone: 'America/Chicago' });
  assert.deepEqual(aboutSettings(await check({ config: first.pasted })), []);
  const chosen = await check({ config: { 'default-time-zone': '-06:00' } });
  assert.deepEqual([chosen.code, aboutSettings(chosen)], [0, ['warning TimeZoneDiffers']]);
  await source.sql("SET GLOBAL time_zone = '+00:00'");
  assert.deepEqual(aboutSettings(await check()), []);
});

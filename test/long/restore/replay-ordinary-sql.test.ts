/** Whatever a primary has committed can be replayed. RADONDB_MYSQLD selects the series. */
import assert from 'node:assert/strict';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { it } from 'node:test';
import { restorePointOf } from '@radondb/api';
import { writeRecord } from '@radondb/backup/backups';
import { readPlan, withRestoredData } from '@radondb/backup/restore';
import { MIN_REPLAY_BYTES } from '../../../lib/backup/src/restore/replay-size.ts';
import { openBackedUpServer } from '../../support/backup/backed-up-server.ts';
import { findRealMysqld, NEVER } from '../../support/mysql/mysqld-sandbox.ts';
import { contentOf, ordinarySql } from '../../support/workloads/ordinary-sql.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;
const SEED = Number(process.env['SQL_SEED'] ?? 1);
const STEPS = 60;
const AS_ADMINISTRATOR = { isAdministrator: true };
const config = {
  log_bin_trust_function_creators: 'ON',
  default_time_zone: '+08:00',
  character_set_server: 'latin1',
  thread_stack: '2M',
  innodb_default_row_format: 'COMPACT',
  innodb_ft_min_token_size: 2,
  ngram_token_size: 1,
  password_history: 2,
};

it(`replays ordinary SQL with the settings of the members (seed ${SEED})`, { skip }, async (t) => {
  const myCnf = Object.entries(config).map(([name, value]) => `${name} = ${value}`);
  const source = await openBackedUpServer(found.installation, { myCnf });
  t.after(() => source.sandbox.close());
  const { store, timeline, place } = source;
  const record = (settings) =>
    writeRecord(store, timeline, [
      'cluster',
      { spec: { mysql: { config: settings } }, recipients: [] },
    ]);
  await record(config);
  await source.backUp('first');
  for (const [index, step] of ordinarySql(SEED, AS_ADMINISTRATOR).take(STEPS).toArray().entries()) {
    await source.write('USE shop', ...step);
    if (index % 25 === 0) await source.write('FLUSH NO_WRITE_TO_BINLOG BINARY LOGS');
  }
  await source.archive();
  const read = async (session) => ({
    ...(await contentOf((sql) => session.rows(sql), 'shop', AS_ADMINISTRATOR)),
    settings: await session.rows('SELECT @@GLOBAL.time_zone, @@GLOBAL.thread_stack'),
  });
  const expected = await source.session(read);
  assert.ok(Object.keys(expected).length > STEPS);
  assert.ok(JSON.stringify(expected).includes('naïve 数据'), 'the sessions must speak UTF-8');
  const restore = async (work) => {
    const folder = join(await source.folder(), 'data');
    const plan = await readPlan(store, timeline, restorePointOf({}));
    const options = { place, folder, signal: NEVER, report: () => {} };
    return [await withRestoredData(store, plan, options, work), await readdir(folder)];
  };
  const [restored, files] = await restore(({ session }) => read(session));
  assert.deepEqual(restored, expected);
  assert.deepEqual(
    files.filter((name) => name.startsWith('binlog')),
    [],
  );

  // The members would have rejected this value, and kept their last good settings.
  await record({ default_time_zone: 'No/Where' });
  const [gtids] = await restore(async (server) => String(server.gtids));
  assert.equal(gtids, String(await source.executed()));
});

it('replays a GRANT from a session whose account was dropped', { skip }, async (t) => {
  const source = await openBackedUpServer(found.installation, {});
  t.after(() => source.sandbox.close());
  const { store, timeline, place } = source;
  await source.backUp('first');
  await source.write(
    "CREATE USER stale IDENTIFIED BY 'pw', x",
    'GRANT INSERT, DELETE ON *.* TO stale WITH GRANT OPTION',
    ...['mysql', 'radondb', 'sys'].map((it) => `REVOKE INSERT, DELETE ON ${it}.* FROM stale`),
  );
  const stale = await source.member.client('stale', 'pw');
  await source.write('DROP USER stale');
  await stale.query('GRANT INSERT ON *.* TO x');
  await source.write('CREATE USER stale', 'DROP USER stale');
  await stale.query('GRANT DELETE ON *.* TO x');
  await source.archive();
  const read = async (session) => [
    await session.rows('SHOW GRANTS FOR x'),
    await session.rows("SELECT 1 FROM mysql.user WHERE User = 'stale'"),
  ];
  const plan = await readPlan(store, timeline, restorePointOf({}));
  const folder = join(await source.folder(), 'data');
  const options = { place, folder, signal: NEVER, report: () => {} };
  const restored = await withRestoredData(store, plan, options, ({ session }) => read(session));
  assert.deepEqual(restored, await source.session(read));
});

it('replays large row events of narrow rows with the least memory', { skip }, async (t) => {
  const myCnf = ['binlog_row_event_max_size=1M', 'max_allowed_packet=4M'];
  const source = await openBackedUpServer(found.installation, { myCnf });
  t.after(() => source.sandbox.close());
  const { store, timeline, place } = source;
  await source.backUp('first');
  await source.write(
    'CREATE TABLE shop.t (n MEDIUMINT)',
    `INSERT INTO shop.t WITH RECURSIVE n (i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i < 529)
      SELECT a.i * 530 + b.i FROM n a, n b`,
    'UPDATE shop.t SET n = -n WHERE n % 2 = 0',
    'DELETE FROM shop.t WHERE n <> -2',
  );
  await source.archive();
  const plan = await readPlan(store, timeline, restorePointOf({}));
  const folder = join(await source.folder(), 'data');
  const serverMemory = async () => MIN_REPLAY_BYTES;
  const options = { place, folder, serverMemory, signal: NEVER, report: () => {} };
  const read = ({ session }) => session.rows('SELECT n FROM shop.t');
  const rows = await withRestoredData(store, plan, options, read);
  assert.deepEqual(
    rows.map(({ n }) => Number(n)),
    [-2],
  );
});

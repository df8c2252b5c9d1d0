/** A replay gives what a replica gives, under the settings of each transaction. */
import assert from 'node:assert/strict';
import { appendFile, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { it } from 'node:test';
import { restorePointOf } from '@radondb/api';
import { writeRecord } from '@radondb/backup/backups';
import { readPlan, withRestoredData } from '@radondb/backup/restore';
import {
  REPLAY_DEFAULTS,
  readRecordedSettings,
  readReplaySettings,
  withPrivateServer,
} from '@radondb/mysql/server';
import { openBackedUpServer } from '../../support/backup/backed-up-server.ts';
import {
  DEADLINE_MS,
  eventually,
  findRealMysqld,
  NEVER,
} from '../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;
const USE = { what: 'test', deadlineMs: DEADLINE_MS };
const WIDE_KEY = 'CREATE TABLE shop.wide (name VARCHAR(255) PRIMARY KEY) CHARSET utf8mb4';
const FORMATS = `SELECT TABLE_NAME, ROW_FORMAT FROM information_schema.TABLES
  WHERE TABLE_SCHEMA = 'shop' ORDER BY 1`;
const TICKETS = [
  'CREATE TABLE shop.other (i INT)',
  `CREATE TABLE shop.ticket (id INT PRIMARY KEY, at TIMESTAMP, day DATE AS (DATE(at)) STORED,
    KEY late ((HOUR(at))))`,
];
/** MySQL logs the time zone only if the first statement of the transaction uses it. */
const ticket = (id) => [
  'BEGIN',
  'INSERT INTO shop.other VALUES (1)',
  `INSERT INTO shop.ticket (id, at) VALUES (${id}, FROM_UNIXTIME(1709236800))`,
  'COMMIT',
];
const DAYS = [
  'SELECT id, CONCAT(day) AS day FROM shop.ticket ORDER BY id',
  ...[4, 15, 20].map(
    (it) => `SELECT id FROM shop.ticket FORCE INDEX (late) WHERE HOUR(at) = ${it}`,
  ),
];

async function open(t, myCnf: string[]) {
  const source = await openBackedUpServer(found.installation, { myCnf });
  t.after(() => source.sandbox.close());
  const { store, timeline, place, member } = source;
  const read = async (session, queries) => {
    const results = [];
    for (const query of queries) results.push(await session.rows(query));
    return results;
  };
  const restore = async (
    queries,
    { point = {}, folder = null, report = () => {}, signal = NEVER } = {},
  ) => {
    folder ??= join(await source.folder(), 'data');
    const plan = await readPlan(store, timeline, restorePointOf(point));
    const options = { place, folder, signal, report };
    return await withRestoredData(store, plan, options, async ({ session, assumed }) => ({
      rows: await read(session, queries),
      assumed,
    }));
  };
  return {
    ...source,
    restore,
    async assertRestored(queries, options = {}) {
      await source.archive();
      const rows = await source.session((session) => read(session, queries));
      assert.deepEqual(await restore(queries, options), { rows, assumed: undefined });
    },
    recordSpec: (config) =>
      writeRecord(store, timeline, ['cluster', { spec: { mysql: { config } }, recipients: [] }]),
    /** @param records false stands for an agent of 0.5.0 */
    async restartWith(line: string, records = true) {
      await member.server.kill();
      await appendFile(member.config.mysqld.configFile, `${line}\n`);
      await member.server.start(NEVER);
      await member.server.sql.allowWrites();
      if (records) await member.server.sql.barrier(2, DEADLINE_MS);
      await member.server.sql.open();
    },
  };
}

it('substitutes disabled engines and maintains routine privileges', { skip }, async (t) => {
  const source = await open(t, ['disabled_storage_engines = MyISAM,MEMORY']);
  await source.backUp('first');
  await source.write(
    "SET sql_mode = ''",
    'CREATE TABLE shop.plugin (name VARCHAR(500) PRIMARY KEY) ENGINE=MyISAM',
    'CREATE TABLE shop.cache (i INT) ENGINE=MEMORY',
    'INSERT INTO shop.cache VALUES (1)',
    "CREATE USER caller, author IDENTIFIED BY 'pw'",
    'GRANT CREATE ROUTINE ON shop.* TO author',
    'CREATE PROCEDURE shop.p() DO 1',
    'GRANT EXECUTE ON PROCEDURE shop.p TO caller',
    'DROP PROCEDURE shop.p',
  );
  await (await source.member.client('author', 'pw')).query('CREATE PROCEDURE shop.own() DO 1');
  const folder = join(await source.folder(), 'data');
  await source.assertRestored(
    [
      "SELECT ENGINE FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'shop'",
      'SELECT * FROM shop.cache',
      'SELECT User, Routine_name, Proc_priv FROM mysql.procs_priv ORDER BY 1, 2',
    ],
    { folder },
  );
  const users = (session) => session.rows('SELECT User, Host FROM mysql.user ORDER BY 1, 2');
  const start = { folder, settings: {}, hasBinlog: false, signal: NEVER };
  const left = await withPrivateServer(source.place, start, ({ sql }) => sql.use(USE, users));
  assert.deepEqual(left, await source.session(users));
});

it('admits nobody else to the server of a replay', { skip }, async (t) => {
  const source = await open(t, []);
  await source.backUp('first');
  const [[{ networking, x, socket }]] = (
    await source.restore([
      'SELECT @@skip_networking AS networking, @@port AS x, @@socket AS socket',
    ])
  ).rows;
  assert.deepEqual([networking, x], [1, 0]);
  await assert.rejects(readdir(join(socket, '..')), { code: 'ENOENT' });
});

for (const compression of ['OFF', 'ON']) {
  it(`follows each change of settings, with compression ${compression}`, { skip }, async (t) => {
    const source = await open(t, [
      'innodb_default_row_format = compact',
      'default_time_zone = +08:00',
      'password_history = 3',
      `binlog_transaction_compression = ${compression}`,
    ]);
    await source.backUp('first');
    await source.write(...TICKETS, ...ticket(1), "CREATE USER ann IDENTIFIED BY 'one'");
    const online = [{ name: 'innodb_default_row_format', value: null }];
    await source.member.server.sql.setGlobals(online);
    const middle = await source.write(WIDE_KEY);
    await source.restartWith('default_time_zone = America/New_York');
    await source.write(...ticket(2));
    t.after(() => delete process.env['TZ']);
    process.env['TZ'] = 'UTC+7';
    await source.restartWith('default_time_zone = SYSTEM');
    await source.write(...ticket(3));
    delete process.env['TZ'];
    await source.recordSpec({ default_time_zone: '+01:00' });
    const history = "SELECT Password FROM mysql.password_history WHERE User = 'ann'";
    const queries = [FORMATS, ...DAYS, history];
    await source.assertRestored(queries);

    const earlier = await source.restore([DAYS[0]], { point: { afterGtid: String(middle) } });
    assert.deepEqual(earlier.rows, [[{ id: 1, day: '2024-03-01' }]]);

    const [folder, stop] = [join(await source.folder(), 'data'), new AbortController()];
    let reports = 0;
    const report = ({ phase }) => phase === 'Replaying' && ++reports === 4 && stop.abort();
    await assert.rejects(source.restore([], { folder, report, signal: stop.signal }), /./);
    await source.assertRestored(queries, { folder });
  });
}

it('follows an online change without losing MEMORY tables', { skip }, async (t) => {
  const source = await open(t, []);
  const { sql } = source.member.server;
  const set = (name, kind, text) => sql.setGlobals([{ name, value: { kind, text } }]);
  await source.backUp('first');
  await source.write(
    'CREATE TABLE shop.cache (i INT) ENGINE=MEMORY',
    'INSERT INTO shop.cache VALUES (1)',
  );
  await set('sort_buffer_size', 'number', '524288');
  await source.write('UPDATE shop.cache SET i = 2');
  // As while a primary has no lease.
  await sql.shut(DEADLINE_MS);
  await set('innodb_default_row_format', 'text', 'compact');
  await sql.open();
  await eventually('the record', async () => {
    const recorded = await source.session(readRecordedSettings);
    return recorded.innodb_default_row_format === 'compact';
  });
  await source.write('CREATE TABLE shop.later (i INT)');
  await source.assertRestored([FORMATS, 'SELECT * FROM shop.cache']);
});

it('replays rows whose full-text document IDs must ascend', { skip }, async (t) => {
  const source = await open(t, []);
  await source.backUp('first');
  await source.write(
    'CREATE TABLE shop.doc (FTS_DOC_ID BIGINT UNSIGNED NOT NULL PRIMARY KEY, s TEXT, FULLTEXT (s))',
    ...Array.from({ length: 500 }, (_, at) => `INSERT INTO shop.doc VALUES (${at + 1}, 'word')`),
  );
  await source.assertRestored(["SELECT COUNT(*) FROM shop.doc WHERE MATCH (s) AGAINST ('word')"]);
});

it('restores an archive without recorded settings, and warns if they matter', {
  skip,
}, async (t) => {
  const source = await open(t, ['innodb_default_row_format = compact']);
  await source.write('DROP TABLE radondb.replay_settings');
  await source.backUp('first');
  const config = { innodb_default_row_format: 'COMPACT', disabled_storage_engines: '' };
  await source.recordSpec(config);
  await source.write('CREATE TABLE shop.narrow (i INT)');
  await source.assertRestored([FORMATS]);

  await source.restartWith('innodb_default_row_format = dynamic', false);
  await source.write(WIDE_KEY, "INSERT INTO shop.wide VALUES ('a')", ...TICKETS);
  await source.archive();
  const { rows, assumed } = await source.restore(['SELECT * FROM shop.wide']);
  assert.deepEqual(rows, [[{ name: 'a' }]]);
  assert.match(assumed, /assumed.*innodb_default_row_format=dynamic.*columns of shop\.ticket\.$/);
});

it("knows the server's defaults", { skip }, async (t) => {
  const source = await open(t, []);
  for (const [name, value] of Object.entries(await source.session(readReplaySettings)))
    assert.equal(value, REPLAY_DEFAULTS[name], name);
});

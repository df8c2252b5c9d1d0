/** A comparison outlives lost connections and lag, and continues an earlier one. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { compareServers } from '@radondb/mysql/rows';
import { type BareServer, startBareServer } from '../../support/mysql/bare-server.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';
import { NEVER } from '../../support/mysql/mysqld-sandbox.ts';

const { installation, skip } = await serverOfSeries('8.4');
const ROWS = 400;

describe('a comparison', { skip }, () => {
  let source: BareServer;
  let target: BareServer;
  let logins: Parameters<typeof compareServers>[0];
  const compare = (options = {}) =>
    compareServers(logins, { signal: NEVER, threads: 1, rangeBytes: 2_000, ...options });
  /** Runs `trouble` once, after the first table and before the second. */
  const disturbed = async (trouble, options) => {
    let done: Promise<unknown> | undefined;
    const onEqual = () => {
      done ??= trouble();
    };
    try {
      return await compare({ load: 0.2, onEqual, ...options });
    } finally {
      await done;
    }
  };

  before(async () => {
    source = await startBareServer(installation);
    target = await startBareServer(installation);
    logins = { source: await source.migrationAccount(), target: target.root };
    await target.follow(logins.source, await source.gtids());
    const rows = Array.from({ length: ROWS }, (_, id) => `(${id}, 0)`);
    await source.sql('CREATE DATABASE shop', 'USE shop');
    for (const name of ['a', 'b', 'c'])
      await source.sql(
        `CREATE TABLE ${name} (id INT PRIMARY KEY, n INT)`,
        `INSERT INTO ${name} VALUES ${rows}`,
        `ANALYZE TABLE ${name}`,
      );
  });
  after(() => Promise.all([source?.close(), target?.close()]));

  it('repeats only the range whose session was killed', async () => {
    const kill = async () => {
      const sessions = await source.sql(
        "SELECT ID FROM information_schema.PROCESSLIST WHERE USER = 'migration' AND COMMAND NOT LIKE 'Binlog%'",
      );
      await source.sql(...sessions.map(([id]) => `KILL ${id}`));
    };
    await assert.rejects(disturbed(kill, {}), { name: 'SqlError', errno: null });
    const { verdict, rows } = await disturbed(kill, { retrySeconds: 60 });
    assert.deepEqual({ verdict, rows }, { verdict: 'equal', rows: 3 * ROWS });
  });

  it('waits out a lag', async () => {
    const lag = async () => {
      await target.sql('STOP REPLICA SQL_THREAD');
      await source.sql(
        'UPDATE a, b, c SET a.n = a.n + 1, b.n = b.n + 1, c.n = c.n + 1 WHERE a.id = b.id AND b.id = c.id',
      );
      await sleep(4_000);
      await target.sql('START REPLICA SQL_THREAD');
    };
    const patience = { catchUpSeconds: 1, load: 0.05 };
    await assert.rejects(disturbed(lag, patience), { code: 'TARGET_BEHIND' });
    await compare({ only: [] });
    const { verdict, rows } = await disturbed(lag, { ...patience, retrySeconds: 60 });
    assert.deepEqual({ verdict, rows }, { verdict: 'equal', rows: 3 * ROWS });
  });

  it('pauses only while clients are at work', async () => {
    for (const server of [source, target])
      await server.sql(
        'SET sql_log_bin = 0',
        'CREATE USER radondb_reader',
        'GRANT SELECT ON *.* TO radondb_reader',
        'SET sql_log_bin = 1',
      );
    await compare({ only: [] });
    const [from, to] = [source, target].map(({ root }) => ({ ...root, user: 'radondb_reader' }));
    // At this load, a single pause would last for hours.
    const options = { threads: 1, rangeBytes: 100, load: 1e-6, usesIdleTime: true };
    const run = (signal, more = {}) =>
      compareServers({ source: from, target: to }, { ...options, signal, ...more });
    const pauses = (more = {}) =>
      assert.rejects(run(AbortSignal.timeout(3_000), more), { name: 'TimeoutError' });
    assert.equal((await run(AbortSignal.timeout(120_000))).verdict, 'equal');
    await pauses({ usesIdleTime: false });
    for (const server of [source, target]) {
      const client = await server.connect();
      let isDone = false;
      const reading = (async () => {
        while (!isDone) await client.query('SELECT * FROM shop.a WHERE id = 1');
      })();
      await pauses().finally(() => {
        isDone = true;
      });
      await reading;
    }
  });

  it('reads only the tables that an earlier run has not found equal', async () => {
    const plant = (table, by) =>
      target.sql('SET sql_log_bin = 0', `UPDATE shop.${table} SET n = n + ${by} WHERE id = 7`);
    const alreadyEqual = {};
    await plant('b', 1);
    const first = await compare({ onEqual: (it) => Object.assign(alreadyEqual, it) });
    assert.equal(first.verdict, 'different');
    assert.deepEqual(Object.values(alreadyEqual), [ROWS, ROWS]);
    await plant('a', 1);
    const names = async () => (await compare({ alreadyEqual })).differences.map((it) => it.name);
    assert.deepEqual(await names(), ['shop.b']);
    await plant('b', -1);
    const progress = [];
    const last = await compare({ alreadyEqual, onProgress: (it) => progress.push(it) });
    assert.deepEqual([last.verdict, last.tables, last.rows], ['equal', 3, 3 * ROWS]);
    assert.deepEqual([progress[0].tablesDone, progress[0].percent], [2, 66]);
  });
});

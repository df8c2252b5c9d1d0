/** The worker of `verify` on three servers: it compares them together, and continues its work. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { compareReplicas } from '@radondb/mysql/rows';
import { type Checkpoint, main } from '../../../agent/src/features/verify/verify.worker.ts';
import { type BareServer, startBareServer } from '../../support/mysql/bare-server.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';
import { NEVER } from '../../support/mysql/mysqld-sandbox.ts';

const { installation, skip } = await serverOfSeries('8.4');
/** A range has at most 20,000 rows. */
const LARGE = 45_000;
const ROWS = LARGE + 4;
const DIGITS = `(VALUES ${Array.from({ length: 10 }, (_, n) => `ROW(${n})`)})`;
const NUMBERS = `SELECT ROW_NUMBER() OVER () AS id FROM ${[...'abcde'].map((it) => `${DIGITS} ${it}`)} LIMIT ${LARGE}`;

describe('the comparison of members', { skip }, () => {
  const servers: Record<string, BareServer> = {};
  const everywhere = (...statements: string[]) =>
    Promise.all(Object.values(servers).map((it) => it.sql('SET sql_log_bin = 0', ...statements)));
  const server = (member: string) => ({ member, login: servers[member].root });
  const compare = (source = 'p', { send = (_message) => {}, ...input } = {}) => {
    const targets = Object.keys(servers).filter((it) => it !== source);
    const all = { source: server(source), targets: targets.map(server), load: 1, ...input };
    return main(all, { signal: NEVER, send });
  };
  const found = (results) =>
    results.flatMap(({ member, error, comparison }) =>
      error ? `${member} failed` : comparison.differences.map(({ name }) => `${member} ${name}`),
    );
  const plant = (t, member: string, table: string, id: number) => {
    const update = (by: number) =>
      servers[member].sql(
        'SET sql_log_bin = 0',
        `UPDATE shop.${table} SET n = n + ${by} WHERE id = ${id}`,
      );
    t.after(() => update(-1));
    return update(1);
  };
  /** Counts the statements with this text that each server runs during `work`. */
  const counting = async (pattern: string, work: () => Promise<unknown>) => {
    await everywhere(
      'TRUNCATE mysql.general_log',
      "SET GLOBAL log_output = 'TABLE', GLOBAL general_log = 1",
    );
    await work();
    const count = `SELECT COUNT(*) FROM mysql.general_log WHERE argument LIKE '${pattern}'`;
    return (await everywhere('SET GLOBAL general_log = 0', count)).map(([[n]]) => Number(n));
  };
  /** The checkpoint of a comparison that has compared the first range of shop.large. */
  const checkpointInLarge = async () => {
    const { origins } = await lastCheckpoint();
    const positions = [];
    const targets = [servers.a.root, servers.b.root];
    const options = { signal: NEVER, threads: 1, onPosition: (it) => positions.push(it) };
    await compareReplicas(servers.p.root, targets, options);
    return { origins, position: positions.find(({ table }) => table.endsWith('large')) };
  };
  const lastCheckpoint = async () => {
    let last: Checkpoint;
    await compare('p', {
      only: [],
      send: ({ checkpoint }) => {
        last = checkpoint;
      },
    });
    return last;
  };

  before(async () => {
    for (const name of ['p', 'a', 'b'])
      servers[name] = await startBareServer(installation, ['--plugin-load-add=mysql_clone.so']);
    await everywhere(
      'CREATE DATABASE shop',
      'USE shop',
      ...['early', 'first', 'large', 'z'].map(
        (it) => `CREATE TABLE ${it} (id INT PRIMARY KEY, n INT DEFAULT 0)`,
      ),
      'INSERT INTO early (id) VALUES (1)',
      'INSERT INTO first (id) VALUES (1), (2)',
      `INSERT INTO large (id) ${NUMBERS}`,
      'INSERT INTO z (id) VALUES (1)',
      'ANALYZE TABLE large',
    );
  });
  after(() => Promise.all(Object.values(servers).map((it) => it.close())));

  it('reads the source once for all replicas, and keeps comparing the equal ones', async (t) => {
    assert.deepEqual(await counting('SELECT COUNT(*), SUM(CAST%', () => compare()), [6, 6, 6]);
    assert.deepEqual(await counting('SHOW CREATE TABLE%', () => compare()), [4, 4, 4]);
    await plant(t, 'a', 'large', 1);
    await plant(t, 'b', 'large', LARGE);
    await plant(t, 'b', 'z', 1);
    assert.deepEqual(found(await compare()), ['a shop.large', 'b shop.large', 'b shop.z']);
  });

  it('continues within a table on another source, and repeats the tables that differed', async (t) => {
    await plant(t, 'a', 'early', 1);
    const checkpoint = await checkpointInLarge();
    await plant(t, 'p', 'first', 1);
    await plant(t, 'p', 'large', 20_000);
    const results = await compare('b', { checkpoint });
    assert.deepEqual(found(results), ['a shop.early']);
    assert.deepEqual(
      results.map(({ comparison }) => comparison.rows),
      [ROWS, ROWS],
    );
    await plant(t, 'p', 'large', 20_001);
    assert.deepEqual(found(await compare('b', { checkpoint })), ['p shop.large', 'a shop.early']);
  });

  it('starts again if a member is new or has other data, and a table if its key has changed', async (t) => {
    const { origins, position } = await checkpointInLarge();
    await plant(t, 'b', 'large', 1);
    const { a: _a, ...withoutA } = origins;
    for (const checkpoint of [
      { origins: { ...origins, a: '2020-01-01 00:00:00.000' }, position },
      { origins: withoutA, position },
      { origins, position: { ...position, key: '[]' } },
    ])
      assert.deepEqual(found(await compare('p', { checkpoint })), ['b shop.large']);
  });

  it('waits for a member that restarts, but not for one that was down from the start', async (t) => {
    const checkpoint = await checkpointInLarge();
    await plant(t, 'b', 'first', 1);
    await servers.a.kill();
    assert.deepEqual(found(await compare()), ['b shop.first', 'a failed']);
    const [results] = await Promise.all([compare('p', { checkpoint }), servers.a.restart()]);
    assert.deepEqual(found(results), []);
  });

  it('continues when a replica dies in the middle', async (t) => {
    const checkpoint = await checkpointInLarge();
    await plant(t, 'b', 'first', 1);
    let restarted: Promise<void> | undefined;
    const send = () => {
      restarted ??= servers.a.kill().then(() => servers.a.restart());
    };
    const results = await compare('p', { checkpoint, send });
    await restarted;
    assert.deepEqual(found(results), []);
    assert.equal(results[0].comparison.rows, ROWS);
  });

  it('marks a difference that is only in generated values, and finds another behind it', async (t) => {
    t.after(() => everywhere('DROP DATABASE zone', 'SET time_zone = DEFAULT'));
    await servers.a.sql("SET time_zone = '+05:17'");
    const columns = 'id INT PRIMARY KEY, n INT DEFAULT 0, at TIMESTAMP NULL';
    await everywhere(
      'CREATE DATABASE zone',
      `CREATE TABLE zone.indexed (${columns}, t TIME AS (TIME(at)), KEY (t))`,
      `CREATE TABLE zone.kept (${columns}, t TIME AS (TIME(at)) STORED)`,
      'INSERT INTO zone.indexed (id, at) VALUES (1, FROM_UNIXTIME(1e9))',
      'INSERT INTO zone.kept (id, at) SELECT id, IF(id IN (1, 20001), FROM_UNIXTIME(1e9), NULL) FROM shop.large',
    );
    const details = async () =>
      (await compare()).flatMap(({ member, comparison }) =>
        comparison.differences.map(
          (it) => `${member} ${it.name} ${it.generatedOnly}: ${it.detail}`,
        ),
      );
    const index = 'a zone.indexed true: the index t does not match its rows';
    assert.deepEqual(await details(), [
      index,
      'a zone.kept true: at least 1 row differs in generated columns',
    ]);
    await servers.a.sql(`UPDATE zone.kept SET n = 1 WHERE id = ${LARGE}`);
    assert.deepEqual(await details(), ['a zone.kept undefined: at least 1 row differs', index]);
  });

  it('needs two statements for a small table on a replica, and three on the source', async (t) => {
    const before = await counting('%shop%', () => compare());
    t.after(() => everywhere('DROP DATABASE shop2'));
    const tables = Array.from(
      { length: 20 },
      (_, n) => `CREATE TABLE shop2.t${n} (id INT PRIMARY KEY)`,
    );
    await everywhere('CREATE DATABASE shop2', ...tables);
    const counts = await counting('%shop%', () => compare());
    assert.deepEqual(
      counts.map((count, at) => (count - before[at]) / 20),
      [3, 2, 2],
    );
  });
});

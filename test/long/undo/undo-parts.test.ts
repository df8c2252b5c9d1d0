/** Undos that revert only parts of transactions, and those that finish them, on a real server. */
import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, it } from 'node:test';
import * as fc from 'fast-check';
import { openUndoServer } from '../../support/backup/undo-server.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';
import { testSeed } from '../../support/seed.ts';

const MERGE = { merge: true };
const SKIP = { merge: true, skipConflicts: true };
const ORIGINAL = '1,1,0 2,2,0 3,3,0';
const table = (...names: string[]) => names.map((name) => ({ schema: 'shop', name }));
const { installation, skip } = await serverOfSeries('9.7');

describe('partial undos', { skip }, () => {
  let server = null;
  const run = (...statements) => server.run(...statements);
  const atomically = (...statements) => run('BEGIN', ...statements, 'COMMIT');
  const rows = async (from = 't', columns = '*') =>
    (await server.sql.rows(`SELECT ${columns} FROM ${from}`)).map(String).toSorted().join(' ');
  const ends = async (outcome, what, options?, mode = 'apply') => {
    const result = await server.undo(what, { options, mode });
    assert.match(`${result.outcome}: ${result.cause}`, outcome, JSON.stringify(result));
    return result;
  };
  const undone = (what, options?) => ends(/^undone/, what, options);
  /** @returns the GTID of the undo */
  const gtidOfUndo = async (what, options?) =>
    (await server.logged(() => undone(what, options))).replace(/:\d+-/, ':');

  before(async () => {
    server = await openUndoServer(installation, ['innodb_native_foreign_keys=ON']);
  });
  beforeEach(() =>
    run(
      ...['DROP DATABASE shop', 'CREATE DATABASE shop', 'USE shop'],
      'CREATE TABLE t (id INT PRIMARY KEY, a INT, b INT)',
      'CREATE TABLE u (id INT PRIMARY KEY, n INT)',
      'INSERT INTO t VALUES (1, 1, 0), (2, 2, 0), (3, 3, 0)',
    ),
  );
  after(() => server?.close());

  it('reverts each change exactly once, in whatever parts', async () => {
    const statement = fc
      .tuple(fc.constantFrom('t', 'u'), fc.nat(4), fc.nat(5))
      .map(([name, id, kind]) => {
        const update = ['a = a + 1', 'b = b + 1', 'a = a + 1, b = b + 1'][kind];
        if (update) return `UPDATE ${name} SET ${update} WHERE id = ${id}`;
        return kind === 3
          ? `DELETE FROM ${name} WHERE id = ${id}`
          : `INSERT IGNORE INTO ${name} (id, a, b) VALUES (${id}, 50, 50)`;
      });
    const part = fc.constantFrom(
      ...['insert', 'update', 'delete'].map((kind) => ({ kinds: [kind] })),
      ...['a', 'b'].map((column) => ({ table: table('t'), column, onlySelected: true })),
      { table: table('u'), onlySelected: true },
    );
    const scenario = fc.record({
      transactions: fc.array(fc.array(statement, { minLength: 1, maxLength: 4 }), {
        minLength: 3,
        maxLength: 5,
      }),
      parts: fc.array(part, { minLength: 2, maxLength: 3 }),
    });
    const content = async () => [await rows('t'), await rows('u'), await rows('log')];
    let applied = 0;
    for (const it of await fc.sample(scenario, {
      seed: testSeed('UNDO_SEED'),
      numRuns: 15,
      plugins: [fc.unbiased()],
    })) {
      await run(
        'DROP TABLE IF EXISTS t, u, log',
        'CREATE TABLE t (id INT PRIMARY KEY, a INT, b INT, s INT AS (a * 100 + b) STORED)',
        'CREATE TABLE u LIKE t',
        // Without a key, a delete that is reverted twice leaves a second row.
        'CREATE TABLE log (n INT)',
        'INSERT INTO log VALUES (1), (1), (1), (1), (1), (1)',
        ...['t', 'u'].map(
          (name) => `INSERT INTO ${name} (id, a, b) VALUES (0, 0, 0), (1, 1, 1), (2, 2, 2)`,
        ),
      );
      const earlier = await content();
      const gtids = await server.logged(async () => {
        for (const statements of it.transactions)
          await atomically(...statements, 'DELETE FROM log LIMIT 1');
      });
      const what = JSON.stringify(it);
      for (const narrow of it.parts) {
        const { outcome } = await server.undo({ gtids, ...narrow }, { options: SKIP });
        applied += Number(outcome === 'undone');
      }
      await ends(/^(already-)?undone/, gtids, MERGE).catch((error) =>
        assert.fail(`${error} ${what}`),
      );
      assert.deepEqual(await content(), earlier, what);
      await ends(/^already-undone: undefined/, gtids, MERGE);
    }
    assert.ok(applied >= 15, `${applied} partial undos`);
  });

  it('reverts one column, and later the rest', async () => {
    const gtids = await atomically('UPDATE t SET a = a + 10, b = 5', 'INSERT INTO u VALUES (1, 1)');
    const narrow = { gtids, table: table('t'), column: ['a'], onlySelected: true };
    const { tables, leftOut } = await undone(narrow);
    assert.deepEqual(
      [tables.map((it) => it.effects), leftOut, await rows(), await rows('u')],
      [
        [{ deletes: 0, updates: 3, inserts: 0, columns: ['a'] }],
        table('t', 'u'),
        '1,1,5 2,2,5 3,3,5',
        '1,1',
      ],
    );
    await run('UPDATE t SET a = 11 WHERE id = 1');
    await ends(/^already-undone: undefined/, narrow);
    // An earlier release must not revert the transaction again.
    assert.equal(await rows(`radondb.undone WHERE gtid LIKE '%${gtids}'`, 'COUNT(*)'), '2');
    assert.equal((await undone(gtids, MERGE)).resumed, 1);
    assert.deepEqual([await rows(), await rows('u')], ['1,11,0 2,2,0 3,3,0', '']);
    assert.equal(await rows(`radondb.undone WHERE gtid LIKE '%${gtids}'`, 'COUNT(*)'), '1');
  });

  it('undoes partial undos in turn, newest first', async () => {
    const gtids = await atomically(
      'DELETE FROM t WHERE id = 1',
      'UPDATE t SET a = 9',
      'INSERT INTO u VALUES (1, 1)',
    );
    const first = await gtidOfUndo({ gtids, kinds: ['delete'] });
    const second = await gtidOfUndo({ gtids, kinds: ['update'] });
    for (const options of [{}, SKIP]) await ends(/a later one has continued/, first, options);
    await undone(second);
    await undone(first);
    assert.equal(await rows(), '2,9,0 3,9,0');
    await undone(gtids);
    assert.deepEqual([await rows(), await rows('u')], [ORIGINAL, '']);
  });

  it('finishes more skipped rows than one query returns', async () => {
    await run(
      'DELETE FROM t',
      'INSERT INTO t WITH RECURSIVE n AS (SELECT 0 i UNION ALL SELECT i + 1 FROM n WHERE i < 79) SELECT n.i * 80 + m.i, 1, 0 FROM n, n m',
    );
    const gtid = await run('UPDATE t SET a = 2');
    await run('UPDATE t SET b = 1 WHERE id >= 400');
    await undone(gtid, { skipConflicts: true });
    await run('UPDATE t SET a = 2 WHERE id = 0');
    assert.equal((await undone(gtid, MERGE)).tables[0].effects.updates, 6_000);
    assert.equal(await rows('t WHERE a <> 1'), '0,2,0');
  });

  it('refuses to divide an update of the key, and a generated column', async () => {
    await run('ALTER TABLE t ADD s INT AS (a + 1) STORED');
    const gtids = await run('UPDATE t SET id = id + 10, a = 0');
    const narrow = { gtids, table: table('t'), onlySelected: true };
    await ends(/cannot be reverted alone$/, { ...narrow, column: 'a' });
    await ends(/generated column `s`/, { ...narrow, column: 's' });
    await run('ALTER TABLE u ADD at TIMESTAMP NULL ON UPDATE CURRENT_TIMESTAMP');
    await ends(/does not revert `at`/, { ...narrow, table: table('u'), column: 'at' });
    await ends(/`u` has none of the columns/, { gtids, table: table('t', 'u'), column: 'a' });
  });

  it('takes an inserted row that is gone for reverted, but not one that has moved or returned', async () => {
    const accident = (id) =>
      atomically('UPDATE t SET a = a + 10', `INSERT INTO u VALUES (${id}, 0)`);
    const consumed = await accident(1);
    await run('UPDATE u SET n = 1', 'DELETE FROM u');
    await ends(/^possible/, consumed, {}, 'dry-run');
    await undone(consumed);
    assert.equal(await rows(), ORIGINAL);
    const moved = await accident(2);
    await run('UPDATE u SET id = 3');
    await ends(/^conflict: 1 of/, moved, MERGE);
    const returned = await accident(4);
    await run('DELETE FROM u', 'INSERT INTO u VALUES (4, 0)');
    await ends(/^conflict: 1 of/, returned, MERGE);
  });

  it('does not bring back a row whose insert a narrower undo has seen', async () => {
    const gtids = await run('INSERT INTO u VALUES (1, 0), (2, 0)', 'DELETE FROM u WHERE id = 1');
    await undone({ gtids, kinds: ['insert'] }, SKIP);
    await undone(gtids);
    assert.equal(await rows('u'), '');
  });

  it('counts each row once in the effects', async () => {
    const gtid = await atomically(
      ...['UPDATE t SET a = a + 1', 'UPDATE t SET a = a + 1', 'DELETE FROM t WHERE id = 1'],
      ...['INSERT INTO t VALUES (4, 4, 0), (5, 5, 0)', 'DELETE FROM t WHERE id = 5'],
    );
    for (const options of [{}, MERGE]) {
      const [{ effects }] = (await ends(/^possible/, gtid, options, 'dry-run')).tables;
      assert.deepEqual(effects, { deletes: 1, updates: 2, inserts: 1, columns: ['a'] });
    }
  });

  it('does not call a time automatic that may be the damage', async () => {
    await run("ALTER TABLE t ADD expires DATETIME DEFAULT '2030-01-01'");
    const gtid = await run("UPDATE t SET expires = '2020-01-01'");
    await run(
      "UPDATE t SET expires = '2040-01-01' WHERE id = 1",
      'UPDATE t SET b = 1 WHERE id = 2',
    );
    const { tables, retry } = await ends(/^conflict/, gtid, MERGE);
    assert.deepEqual(
      [tables[0].conflictColumns, retry],
      [[{ name: 'expires', rows: 1 }], { options: { skipConflicts: true } }],
    );
  });

  it('sees the cascades of any ancestor that the selection asks for, and no others', async () => {
    await run(
      'CREATE TABLE c (id INT PRIMARY KEY, up INT, FOREIGN KEY (up) REFERENCES t (id) ON DELETE CASCADE)',
      'CREATE TABLE d (id INT PRIMARY KEY, up INT, n INT, FOREIGN KEY (up) REFERENCES c (id) ON DELETE SET NULL ON UPDATE CASCADE)',
      ...['INSERT INTO c VALUES (1, 1), (2, 2)', 'INSERT INTO d VALUES (1, 1, 0), (2, 2, 0)'],
    );
    const [deleted, moved, harmless, own] = [
      await run('DELETE FROM t WHERE id = 1'),
      await run('UPDATE c SET id = 9'),
      await run('UPDATE c SET up = 3'),
      await run('UPDATE d SET n = 1'),
    ];
    const check = (outcome, gtids, more = {}, options = {}) =>
      ends(outcome, { gtids: gtids.join(), table: table('d'), ...more }, options, 'dry-run');
    for (const cause of [deleted, moved]) {
      await check(/cascades to `shop`.`d`/, [cause], { column: 'up' });
      assert.equal((await check(/cascades to `shop`.`d`/, [cause, own])).restoreBefore, cause);
    }
    await check(/^possible/, [harmless, own]);
    await check(/^possible/, [deleted, moved, own], { column: 'n' });
    const ignored = await check(/^possible/, [deleted, own], {}, { ignoreCascades: true });
    assert.deepEqual(ignored.cascadedTo, table('d'));
  });
});

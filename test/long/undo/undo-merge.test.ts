/** Undoing sets of transactions on tables that others keep writing, on real servers. */
import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, it } from 'node:test';
import { openUndoServer } from '../../support/backup/undo-server.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';
import { eventually } from '../../support/mysql/mysqld-sandbox.ts';

const MERGE = { merge: true };
const SKIP = { merge: true, skipConflicts: true };
const TABLE = { schema: 'shop', name: 't' };
const ORIGINAL = '1,1,0 2,2,0 3,3,0';
const ACCIDENT = 'UPDATE t SET a = a + 10';
const childOf = (parent: string, name: string, rule = ''): string =>
  `CREATE TABLE ${name} (id INT PRIMARY KEY, up INT, FOREIGN KEY (up) REFERENCES ${parent} (id) ${rule})`;

for (const [series, ...myCnf] of [['8.4'], ['9.7', 'innodb_native_foreign_keys=ON']] as const) {
  const { installation, skip } = await serverOfSeries(series);
  describe(`undo on live tables of ${series}`, { skip }, () => {
    let server = null;
    const run = (...statements) => server.run(...statements);
    const rows = async (table = 't', columns = '*') =>
      (await server.sql.rows(`SELECT ${columns} FROM ${table}`)).map(String).toSorted().join(' ');
    const undone = async (what, options?, place?) => {
      const result = await server.undo(what, { options, ...place });
      assert.equal(result.outcome, 'undone', JSON.stringify(result));
      return result;
    };
    const refused = async (what, cause, options?, place?) => {
      const before = String(await server.executed());
      const result = await server.undo(what, { options, ...place });
      assert.match(`${result.outcome}: ${result.cause}`, cause);
      assert.equal(String(await server.executed()), before);
      return result;
    };
    const nowUs = async () =>
      Number(await server.sql.value('SELECT UNIX_TIMESTAMP(NOW(6)) * 1000000'));
    const during = async (...statements) => {
      const sinceUs = await nowUs();
      await run(...statements);
      return { sinceUs, untilUs: await nowUs() };
    };

    before(async () => {
      server = await openUndoServer(installation, myCnf);
      // As 0.3.0 creates it.
      await run(
        'CREATE TABLE radondb.undone (gtid VARCHAR(100) NOT NULL PRIMARY KEY, undone_at DATETIME NOT NULL) CHARSET=utf8mb4',
      );
    });
    beforeEach(() =>
      run(
        'DROP DATABASE IF EXISTS other',
        'DROP DATABASE shop',
        'CREATE DATABASE shop',
        'USE shop',
        'CREATE TABLE t (id INT PRIMARY KEY, a INT, b INT)',
        'INSERT INTO t VALUES (1, 1, 0), (2, 2, 0), (3, 3, 0)',
      ),
    );
    after(() => server?.close());

    it('keeps later changes to other columns, and their automatic timestamps', async () => {
      await run(
        "ALTER TABLE t ADD at DATETIME(6) DEFAULT '2020-01-01' ON UPDATE NOW(6), ADD version INT DEFAULT 0",
      );
      const gtid = await run(
        'BEGIN',
        `${ACCIDENT}, version = 1`,
        'INSERT INTO t (id) VALUES (4)',
        'COMMIT',
      );
      await run(
        'UPDATE t SET b = 7, version = 2 WHERE id = 2',
        'UPDATE t SET at = NOW() WHERE id = 4',
      );
      const [old, touched] = ['2020-01-01 00:00:00.000000', await rows('t WHERE id = 2', 'at')];
      await refused(gtid, /^conflict: 2 of/);
      await refused(gtid, /^conflict: 1 of/, MERGE);
      await refused(gtid, /has the column `typo`/, { merge: true, autoColumns: ['typo'] });
      await undone(gtid, { merge: true, autoColumns: ['Version'] });
      assert.equal(await rows(), `1,1,0,${old},0 2,2,7,${touched},2 3,3,0,${old},0`);
    });

    for (const later of [
      ['UPDATE t SET a = 5 WHERE id = 2'],
      ['UPDATE t SET a = 5 WHERE id = 2', 'UPDATE t SET a = 12 WHERE id = 2'],
      ['DELETE FROM t WHERE id = 2', 'INSERT INTO t VALUES (2, 12, 0)'],
      ['UPDATE t SET id = 9 WHERE id = 2', 'INSERT INTO t VALUES (2, 12, 1)'],
      ['SET sql_log_bin = 0', 'UPDATE t SET b = 1 WHERE id = 2', 'SET sql_log_bin = 1'],
    ])
      it(`stops at, or skips and saves, the conflict of ${later.join('; ')}`, async () => {
        const gtid = await run(ACCIDENT);
        await run(...later);
        const kept = await rows('t WHERE id = 2');
        for (const mode of ['dry-run', 'apply']) {
          const { tables } = await refused(gtid, /^conflict: 1 of/, MERGE, { mode });
          assert.equal(tables[0].conflictSamples[0].key, 'id=2');
        }
        const { objects } = await undone(gtid, SKIP);
        assert.deepEqual(
          [await rows('t WHERE id < 9'), await rows(objects[0].name), await rows(objects[1].name)],
          [`1,1,0 ${kept} 3,3,0`, '2,2,0', '2,12,0'],
        );
      });

    it('sees a write between two selected transactions, unless it has been undone', async () => {
      const [first, between, last] = [
        await run(ACCIDENT),
        await run('UPDATE t SET a = 5 WHERE id = 1'),
        await run(ACCIDENT),
      ];
      for (const options of [{}, MERGE])
        await refused(`${first},${last}`, /^conflict: 1 of/, options);
      await undone(`${between},${last}`);
      await undone(first, MERGE);
      assert.equal(await rows(), ORIGINAL);
    });

    it('merges a write that commits while it waits for the row', async () => {
      const gtid = await run(ACCIDENT);
      const other = await server.connect();
      for (const it of ['BEGIN', 'UPDATE t SET b = 7 WHERE id = 3']) await other.run(it);
      const done = undone(gtid, MERGE);
      await eventually('the undo waits', () =>
        server.sql.value('SELECT 1 FROM performance_schema.data_lock_waits'),
      );
      await assert.rejects(run('SELECT * FROM t WHERE id = 1 FOR UPDATE NOWAIT'), /3572/);
      await run('FLUSH BINARY LOGS');
      await other.run('COMMIT');
      await done;
      assert.equal(await rows(), '1,1,0 2,2,0 3,3,7');
    });

    it('computes the generated columns of a merged row, and checks its constraints', async () => {
      await run(
        'ALTER TABLE t ADD s INT AS (a * b) STORED, ADD v INT AS (s + a), ADD `é` INT AS (-a) STORED, ADD f INT AS (`é` - b) STORED, ADD KEY (s), ADD KEY (v), ADD KEY e ((a + b)), ADD CONSTRAINT c CHECK (a > b)',
      );
      const gtid = await run(ACCIDENT);
      await run('UPDATE t SET b = 2');
      await refused(gtid, /^conflict: .* violate a constraint/, MERGE);
      await run('ALTER TABLE t DROP CHECK c');
      await undone(gtid, MERGE);
      assert.equal(await rows(), '1,1,2,2,3,-1,-3 2,2,2,4,6,-2,-4 3,3,2,6,9,-3,-5');
      for (const lookup of ['(s) WHERE s = 4', '(v) WHERE v = 6', '(e) WHERE a + b = 4'])
        assert.equal(await rows(`t FORCE INDEX ${lookup}`, 'id'), '2', lookup);
    });

    it('skips the rows whose unique value is taken, and both keys of a row that moved', async () => {
      await run('ALTER TABLE t ADD UNIQUE (a)', 'INSERT INTO t VALUES (4, 4, 0)');
      const gtids = await run(
        ACCIDENT,
        'UPDATE t SET a = 2 WHERE id = 1',
        'UPDATE t SET id = 7 WHERE id = 3',
      );
      await run('INSERT INTO t VALUES (9, 1, 0)', 'UPDATE t SET a = 70 WHERE id = 7');
      await undone(gtids, SKIP);
      assert.equal(await rows(), '1,2,0 2,12,0 4,4,0 7,70,0 9,1,0');
    });

    it('keeps the parent of a skipped row, and gives no children to a new row with an old key', async () => {
      await run(
        childOf('t', 'c'),
        childOf('c', 'd'),
        'INSERT INTO c VALUES (1, 1), (2, 2)',
        'INSERT INTO d VALUES (1, 1)',
      );
      const gtids = await run(
        'DELETE FROM d',
        'DELETE FROM c',
        'DELETE FROM t',
        'INSERT INTO t VALUES (4, 4, 0)',
        'INSERT INTO c VALUES (4, 4)',
      );
      await run('INSERT INTO t VALUES (1, 9, 9)', 'INSERT INTO d VALUES (4, 4)');
      await undone(gtids, SKIP);
      assert.deepEqual(
        [await rows(), await rows('c'), await rows('d')],
        ['1,9,9 2,2,0 3,3,0 4,4,0', '2,2 4,4', '4,4'],
      );
    });

    it('follows keys that a collation makes equal', async () => {
      await run(
        'CREATE TABLE u (id VARCHAR(9) PRIMARY KEY, n INT)',
        "INSERT INTO u VALUES ('a', 0), ('b', 0)",
      );
      const gtids = await run("DELETE FROM u WHERE id = 'b'", 'UPDATE u SET id = UPPER(id)');
      await run("INSERT INTO u VALUES ('B', 5)", 'UPDATE u SET n = n + 1');
      const { objects } = await undone(gtids, SKIP);
      assert.deepEqual([await rows('u'), await rows(objects[0].name)], ['B,6 a,1', 'b,0']);
    });

    for (const index of ['', ', KEY (tag)'])
      it(`matches the rows of a table without a key by all columns${index}`, async () => {
        await run(
          `CREATE TABLE j (t INT, tag VARCHAR(9)${index})`,
          "INSERT INTO j VALUES (1, 'x'), (1, 'x'), (1, 'x'), (2, NULL), (3, 'y')",
        );
        const earlier = await rows('j');
        const accident = () =>
          run(
            'BEGIN',
            ACCIDENT,
            'DELETE FROM j WHERE t = 1 LIMIT 2',
            "INSERT INTO j VALUES (3, 'Y'), (3, 'Y'), (3, 'y')",
            'UPDATE j SET t = 4 WHERE t = 2',
            'COMMIT',
          );
        await undone(await accident());
        assert.deepEqual([await rows(), await rows('j')], [ORIGINAL, earlier]);
        const gtid = await accident();
        await run(
          "INSERT INTO j VALUES (1, 'x')",
          'SET sql_log_bin = 0',
          'DELETE FROM j WHERE t = 4',
          'SET sql_log_bin = 1',
        );
        await refused(gtid, /^conflict: 3 of/);
        const copied = await server.undo(gtid, { mode: 'side-tables' });
        assert.equal(await rows(copied.objects[3].name), '3,Y 3,Y 3,y 4,');
        const { objects } = await undone(gtid, SKIP);
        assert.deepEqual(
          [await rows('j'), await rows(objects[0].name)],
          ['1,x 1,x 3,y', '1,x 1,x 2,'],
        );
      });

    it('is not stopped by harmless DDL', async () => {
      await run(childOf('t', 'c'), 'CREATE TABLE unrelated (id INT)', 'CREATE DATABASE other');
      const gtid = await run('DELETE FROM t');
      const { objects } = await server.undo(gtid, { mode: 'side-tables' });
      await run(
        `DROP TABLE unrelated, ${objects.map((it) => it.name)}`,
        'DROP DATABASE other',
        'CREATE TABLE IF NOT EXISTS t (id INT)',
        'CREATE INDEX i ON t (a)',
        "ALTER TABLE t DROP INDEX i, ADD UNIQUE (a, b), ALTER b SET DEFAULT 1, COMMENT 'DROP TABLE'",
        'OPTIMIZE TABLE t',
        childOf('t', 'newer', 'ON DELETE CASCADE'),
      );
      await undone(gtid);
      assert.equal(await rows(), ORIGINAL);
    });

    it('names every table that a cascade can have reached', async () => {
      await run(
        'CREATE DATABASE other',
        childOf('t', 'c', 'ON DELETE CASCADE'),
        childOf('shop.c', 'other.d', 'ON DELETE CASCADE'),
        'ALTER TABLE other.d ADD self INT, ADD FOREIGN KEY (self) REFERENCES other.d (id) ON DELETE CASCADE',
        childOf('other.d', 'other.nulled', 'ON DELETE SET NULL'),
        childOf('other.nulled', 'other.beyond', 'ON DELETE CASCADE'),
        childOf('c', 'restricted'),
      );
      const gtid = await run('DELETE FROM t');
      await run('RENAME TABLE c TO renamed');
      const names = (list) => list.map((it) => `${it.schema}.${it.name}`).join(' ');
      const children = 'shop.c other.d other.nulled';
      assert.equal(names((await refused(gtid, /cascades/)).objects), `shop.t ${children}`);
      const { objects, cascadedTo } = await server.undo(gtid, { mode: 'side-tables' });
      assert.deepEqual([await rows(objects[0].name), names(cascadedTo)], [ORIGINAL, children]);
      assert.equal(names((await undone(gtid, { ignoreCascades: true })).cascadedTo), children);
    });

    it('selects by table, column and period, and undoes nothing twice', async () => {
      await run('CREATE TABLE u (id INT PRIMARY KEY)', 'UPDATE t SET a = 4 WHERE id = 3');
      const { sinceUs } = await during(
        ACCIDENT,
        'UPDATE t SET b = 1',
        'FLUSH BINARY LOGS',
        'INSERT INTO u VALUES (1)',
        'BEGIN',
        'INSERT INTO u VALUES (2)',
        ACCIDENT,
        'COMMIT',
      );
      const reverted = await run(ACCIDENT);
      // As an undo of 0.3.0 does it.
      await run(
        'BEGIN',
        `INSERT INTO radondb.undone VALUES ('${reverted}', NOW())`,
        'UPDATE t SET a = a - 10',
        'COMMIT',
      );
      const what = { table: TABLE, column: 'A', period: { sinceUs, untilUs: await nowUs() } };
      await refused({ ...what, column: 'c' }, /has no stored column `c`/);
      await refused({ ...what, table: { ...TABLE, name: 'x' } }, /does not exist/);
      await refused({ ...what, period: { sinceUs, untilUs: sinceUs } }, /no transaction/);
      await refused({ ...what, expected: 1 }, /now has 2 transactions/, MERGE);
      const { transactions, alreadyUndone } = await undone(what, MERGE, { withArchive: undefined });
      assert.deepEqual(
        [transactions.count, alreadyUndone, await rows(), await rows('u')],
        [2, 1, '1,1,1 2,2,1 3,4,1', '1'],
      );
      for (const again of [what, transactions.last]) await refused(again, /^already-undone/, MERGE);
      await undone({ table: TABLE, period: what.period }, MERGE);
      assert.equal(await rows(), '1,1,0 2,2,0 3,4,0');
    });

    it('sees the writes of a transaction after its partial undo', async () => {
      const gtid = await run(ACCIDENT);
      const later = await run(
        'BEGIN',
        'DELETE FROM t WHERE id = 2',
        'INSERT INTO t VALUES (2, 12, 0)',
        'UPDATE t SET b = 1 WHERE id = 3',
        'COMMIT',
      );
      await run('UPDATE t SET b = 7 WHERE id = 2');
      await undone(later, SKIP);
      await refused(gtid, /^conflict: 1 of/, MERGE);
    });

    it('refuses to skip every row', async () => {
      const gtid = await run(ACCIDENT);
      await run('UPDATE t SET b = 7');
      for (const mode of ['dry-run', 'apply'])
        await refused(gtid, /^conflict: every row/, { skipConflicts: true }, { mode });
      await undone(gtid, MERGE);
      assert.equal(await rows(), '1,1,7 2,2,7 3,3,7');
    });

    it('finishes the rows that an undo has skipped', async () => {
      const gtid = await run(ACCIDENT);
      await run('UPDATE t SET b = 7 WHERE id = 2');
      await undone(gtid, { skipConflicts: true });
      for (const again of [gtid, { gtids: gtid, table: TABLE }])
        await refused(again, /^conflict: every row/, { skipConflicts: true });
      // As 0.3.0 looks it up.
      assert.equal(await rows(`radondb.undone WHERE gtid = '${gtid}'`, 'COUNT(*)'), '1');
      await undone(gtid, MERGE);
      assert.equal(await rows(), '1,1,0 2,2,7 3,3,0');
      assert.equal((await refused(gtid, /^already-undone/)).partlyUndone, undefined);
    });

    it('reports a partial undo of 0.4.0 when it is repeated, until it is undone in turn', async () => {
      const gtid = await run(ACCIDENT);
      const partial = await run(
        'BEGIN',
        `INSERT INTO radondb.undone VALUES ('${gtid}', NOW()), ('partial:${gtid}', NOW())`,
        'UPDATE t SET a = 1 WHERE id = 1',
        'COMMIT',
      );
      for (const again of [gtid, { gtids: gtid, table: TABLE }])
        assert.equal((await refused(again, /^already-undone: .*0\.4\.0/, MERGE)).partlyUndone, 1);
      await undone(partial);
      await undone(gtid, MERGE);
      assert.equal(await rows(), ORIGINAL);
    });

    for (const rename of ['RENAME TABLE t TO u', 'ALTER TABLE t RENAME shop.u'])
      it(`refuses a period in which the table got its name by ${rename}`, async () => {
        const table = { ...TABLE, name: 'u' };
        const { sinceUs } = await during(ACCIDENT, rename);
        const period = await during('UPDATE u SET a = a + 10 WHERE id = 1');
        await refused(
          { table, period: { ...period, sinceUs } },
          /renamed `shop`.`t` to `shop`.`u`/,
        );
        await undone({ table, period });
      });

    it('refuses a period that ends in the future', async () => {
      const { sinceUs } = await during(ACCIDENT);
      await refused(
        { table: TABLE, period: { sinceUs, untilUs: sinceUs + 3_600e6 } },
        /ends in the future/,
      );
    });

    it("leaves the operator's statements out of a set", async () => {
      const gtids = await server.logged(async () => {
        await run(ACCIDENT, 'DROP TABLE radondb.undone');
        await undone(await run('UPDATE t SET b = 1'));
        await run(ACCIDENT);
      });
      await undone(gtids);
      assert.equal(await rows(), ORIGINAL);
    });

    it('prints a set without its statements', async () => {
      const gtids = await run(
        ACCIDENT,
        'CREATE USER rotated',
        ACCIDENT,
        "ALTER USER rotated IDENTIFIED BY 'Second-password-2'",
        ACCIDENT,
        'DROP USER rotated',
      );
      const { cause } = await refused(gtids, /is DDL .* --gtid /);
      await undone(/--gtid (\S+)/.exec(cause)[1]);
      assert.equal(await rows(), ORIGINAL);
    });

    it('makes side tables of a set', async () => {
      await run('CREATE TABLE j (t INT)');
      const gtids = await run(
        ACCIDENT,
        'INSERT INTO j VALUES (1)',
        ACCIDENT,
        'INSERT INTO j VALUES (2)',
      );
      const copies = [];
      for (const { name } of (await server.undo(gtids, { mode: 'side-tables' })).objects)
        copies.push(await rows(name));
      assert.deepEqual(copies, [ORIGINAL, '1,21,0 2,22,0 3,23,0', '', '1 2']);
    });

    it('refuses a whole set for one transaction that it cannot revert or read', async () => {
      await refused(await run(ACCIDENT, 'CREATE TABLE u (id INT)'), /the transaction \S+ is DDL/);
      const gtid = await run(ACCIDENT);
      await refused(`${gtid}-999999`, /no such transaction as/);
      await run(
        "SET binlog_row_image = 'MINIMAL'",
        'UPDATE t SET b = 1',
        'SET binlog_row_image = DEFAULT',
      );
      await refused(gtid, /a later transaction .* incomplete/, MERGE);
      const period = await during(ACCIDENT, 'ALTER TABLE t MODIFY a INT AFTER b', ACCIDENT);
      await refused({ table: TABLE, column: 'a', period }, /a later ALTER/);
    });

    it('handles transactions and conflicts that take many blocks', async () => {
      const numbers =
        'WITH RECURSIVE n AS (SELECT 0 i UNION ALL SELECT i + 1 FROM n WHERE i < 149)';
      await run(
        'DELETE FROM t',
        `INSERT INTO t ${numbers} SELECT n.i * 150 + m.i, 1, 0 FROM n, n m`,
      );
      const period = await during(ACCIDENT, 'UPDATE t SET b = 1');
      await run('SET sql_log_bin = 0', 'UPDATE t SET a = 5 WHERE id >= 500', 'SET sql_log_bin = 1');
      await undone({ table: TABLE, column: 'a', period }, SKIP);
      assert.equal(await rows('t GROUP BY a, b', 'a, b, COUNT(*)'), '1,1,500 5,1,22000');
    });

    it('reads a period from the archive and the binlog, and refuses one that is partly gone', async () => {
      const { sinceUs } = await during(ACCIDENT, 'UPDATE t SET b = 1', 'FLUSH BINARY LOGS');
      const { untilUs } = await during(ACCIDENT);
      await server.archive();
      await eventually('the purge', async () => {
        await run(`PURGE BINARY LOGS TO '${await server.sql.value('SHOW BINARY LOG STATUS')}'`);
        return (await server.sql.rows('SHOW BINARY LOGS')).length === 1;
      });
      await run('UPDATE t SET b = 2');
      const what = { table: TABLE, column: 'a', period: { sinceUs, untilUs } };
      await refused(what, /the period begins before the oldest/, MERGE, { withArchive: undefined });
      assert.equal((await undone(what, MERGE)).transactions.count, 2);
      assert.equal(await rows(), '1,1,2 2,2,2 3,3,2');
    });
  });
}

/** What an undo refuses, and its bad days, on real servers. */
import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, it } from 'node:test';
import { UndoManager } from '../../../agent/src/features/undo/manager.ts';
import { openUndoServer } from '../../support/backup/undo-server.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';
import { DEADLINE_MS, eventually, NEVER } from '../../support/mysql/mysqld-sandbox.ts';

const ORIGINAL = '1,a 2,b 3,c';
const ACCIDENT = "UPDATE t SET v = CONCAT(v, 'x')";
const DAMAGED = '1,ax 2,bx 3,cx';
const CHILD =
  'CREATE TABLE child (id INT PRIMARY KEY, t INT, CONSTRAINT fk FOREIGN KEY (t) REFERENCES t (id)';
const WORKING = "SHOW TABLES FROM radondb LIKE 'undo\\_rows%'";

for (const [series, ...mode] of [
  ['8.4'],
  ['9.7'],
  ['9.7', 'innodb_native_foreign_keys=ON'],
] as const) {
  const { installation, skip } = await serverOfSeries(series);
  describe(`undo on ${[series, ...mode].join(' with ')}`, { skip }, () => {
    let server = null;
    const run = (...statements) => server.run(...statements);
    const rows = async (table = 't', sql = server.sql) =>
      (await sql.rows(`SELECT * FROM ${table} ORDER BY 1`)).join(' ');
    const undone = async (gtid, options?) => {
      const result = await server.undo(gtid, options);
      assert.equal(result.outcome, 'undone', JSON.stringify(result));
      return result;
    };
    const refused = async (gtid, cause, options?) => {
      const before = String(await server.executed());
      const result = await server.undo(gtid, options);
      assert.match(`${result.outcome}: ${result.cause}`, cause);
      assert.equal(String(await server.executed()), before);
      return result;
    };
    /** Runs the statement in an open transaction, and starts an undo that has to wait for it. */
    const blocked = async (statement, start) => {
      const other = await server.connect();
      for (const it of ['BEGIN', statement]) await other.rows(it);
      const ended = start().catch((error) => ({ error: error.message }));
      await eventually('the undo waits', () =>
        server.sql.value('SELECT 1 FROM performance_schema.data_lock_waits'),
      );
      return async () => {
        await other.run('COMMIT');
        await other.end();
        return await ended;
      };
    };

    before(async () => {
      server = await openUndoServer(installation, mode);
      // The first undo creates its record table, which takes a GTID.
      await run('CREATE TABLE t (id INT PRIMARY KEY)');
      await undone(await run('INSERT INTO t VALUES (1)'));
    });
    beforeEach(() =>
      run(
        ...['DROP DATABASE shop', 'CREATE DATABASE shop', 'USE shop'],
        'CREATE TABLE t (id INT PRIMARY KEY, v VARCHAR(9) UNIQUE)',
        "INSERT INTO t VALUES (1, 'a'), (2, 'b'), (3, 'c')",
      ),
    );
    after(() => server?.close());

    it('shows a transaction, undoes it once, and keeps later writes', async () => {
      const gtid = await run(
        "SET gtid_next = 'AUTOMATIC:tag'",
        'BEGIN',
        "UPDATE t SET v = 'é' WHERE id = 1",
        'DELETE FROM t WHERE id = 2',
        'INSERT INTO t VALUES (4, NULL)',
        'COMMIT',
        "SET gtid_next = 'AUTOMATIC'",
      );
      await run("UPDATE t SET v = 'later' WHERE id = 3");
      const [table] = (await refused(gtid, /^possible/, { mode: 'dry-run' })).tables;
      assert.deepEqual([table.inserted, table.updated, table.deleted], [1, 1, 1]);
      assert.deepEqual(table.samples, [
        { key: 'id=1', from: "v='a'", to: "v='é'" },
        { key: 'id=2', from: "v='b'" },
        { key: 'id=4', to: 'v=NULL' },
      ]);
      await undone(gtid);
      assert.equal(await rows(), '1,a 2,b 3,later');
      await refused(gtid.toUpperCase(), /^already-undone/);
    });

    it('gives the side tables of long names different names that MySQL can store', async () => {
      const names = [`${'t'.repeat(63)}1`, `${'t'.repeat(63)}2`, '表'.repeat(49)];
      for (const name of names) await run(`CREATE TABLE \`${name}\` (id INT PRIMARY KEY)`);
      const inserts = names.map((name, id) => `INSERT INTO \`${name}\` VALUES (${id})`);
      const gtid = await run('BEGIN', ...inserts, 'COMMIT');
      const { objects } = await server.undo(gtid, { mode: 'side-tables' });
      const contents = [];
      for (const { name } of objects) contents.push(await rows(`\`${name}\``));
      assert.deepEqual(contents, ['', '0', '', '1', '', '2']);
    });

    it('lists conflicts, and copies the rows into side tables', async () => {
      const gtid = await run('BEGIN', ACCIDENT, 'DELETE FROM t WHERE id = 3', 'COMMIT');
      await run(
        "UPDATE t SET v = 'AX' WHERE id = 1",
        'DELETE FROM t WHERE id = 2',
        "INSERT INTO t VALUES (3, 'new')",
      );
      const { tables } = await refused(gtid, /^conflict: 3 of its rows have changed/);
      assert.deepEqual(tables[0].conflictSamples, [
        { key: 'id=1', from: "v='ax'", to: "v='AX'" },
        { key: 'id=2', from: "v='bx'" },
        { key: 'id=3', to: "v='new'" },
      ]);
      const { objects } = await server.undo(gtid, { mode: 'side-tables' });
      assert.deepEqual(
        [await rows(objects[0].name), await rows(objects[1].name), await rows()],
        [ORIGINAL, '1,ax 2,bx', '1,AX 3,new'],
      );
      await assert.rejects(server.undo(gtid, { mode: 'side-tables' }), /already exists/);
    });

    for (const [type, first, second] of [
      ['VARCHAR(9) CHARSET latin1', "'a'", "'a '"],
      ['DATE', "'2020-01-01'", "'0000-00-00'"],
      ['DATETIME(6)', "'2020-01-01'", "'2020-01-01 00:00:00.000001'"],
      ['FLOAT', '1.0000001', '1.0000002'],
      ["ENUM('', 'a')", '1', '0'],
      ['BIT(64)', '18446744073709551615', '18446744073709551614'],
      ['POINT', 'POINT(1, 2)', 'POINT(1, 3)'],
      ['JSON', "JSON_ARRAY(DATE '2020-01-02')", "JSON_ARRAY('2020-01-02')"],
      ['JSON', 'JSON_ARRAY(JSON_ARRAY(1.5))', 'JSON_ARRAY(JSON_ARRAY(1.5e0))'],
    ])
      it(`sees a later change of ${type} from ${first} to ${second}`, async () => {
        await run(`CREATE TABLE u (id INT PRIMARY KEY, v ${type})`);
        const gtid = await run(`INSERT INTO u VALUES (0, ${first}), (1, ${first}), (2, NULL)`);
        await run('DELETE FROM u WHERE id = 1', `INSERT IGNORE INTO u VALUES (1, ${second})`);
        await refused(gtid, /^conflict: 1 of its rows/);
      });

    it('sees a write that commits while it runs, and locks the rows that it has compared', async () => {
      const gtid = await run(ACCIDENT);
      const finish = await blocked("UPDATE t SET v = 'late' WHERE id = 3", () => server.undo(gtid));
      await assert.rejects(run('SELECT * FROM t WHERE id = 1 FOR UPDATE NOWAIT'), /3572/);
      await run("INSERT INTO t VALUES (0, 'free')");
      assert.equal((await finish()).outcome, 'conflict');
      assert.equal(await rows(), '0,free 1,ax 2,bx 3,late');
    });

    it('keeps a row that has taken a unique value', async () => {
      const gtid = await run(ACCIDENT);
      await run("INSERT INTO t VALUES (9, 'a')");
      await refused(gtid, /^conflict: another row has taken a unique value.*'a'/);
      assert.equal(await rows(), `${DAMAGED} 9,a`);
    });

    it('leaves no row without its parent', async () => {
      await run(`${CHILD} ON DELETE CASCADE)`);
      const inserted = await run("INSERT INTO t VALUES (4, 'd')");
      let finish = await blocked('INSERT INTO child VALUES (1, 4)', () => server.undo(inserted));
      assert.match((await finish()).cause, /`fk` .* without a parent row .* t=4/);
      const deleted = await run('DELETE FROM child');
      finish = await blocked('DELETE FROM t WHERE id = 4', () => server.undo(deleted));
      assert.match((await finish()).cause, /without a parent row/);
      assert.deepEqual([await rows(), await rows('child')], [ORIGINAL, '']);
    });

    it('reverts a cascade only if it was logged', async () => {
      await run(
        `${CHILD} ON DELETE CASCADE ON UPDATE CASCADE, up INT, FOREIGN KEY (up) REFERENCES child (id) ON DELETE SET NULL)`,
        'INSERT INTO child VALUES (1, 1, NULL), (2, 2, 1), (3, 1, 1)',
      );
      await undone(await run(ACCIDENT));
      const gtid = await run('DELETE FROM t');
      if (series === '9.7' && mode.length === 0) {
        await undone(gtid);
        assert.deepEqual([await rows(), await rows('child')], [ORIGINAL, '1,1, 2,2,1 3,1,1']);
        return;
      }
      const { objects } = await refused(gtid, /^refused: the foreign key `fk` .* cascades/);
      assert.deepEqual(
        objects.map(({ name }) => name),
        ['t', 'child'],
      );
      await run('ALTER TABLE child DROP FOREIGN KEY fk');
      await refused(gtid, /has dropped a constraint/);
    });

    it('does not miss the cascade of a foreign key that is gone', async () => {
      await run('ALTER TABLE t ADD n INT');
      const outcomes = [];
      for (const [accident, ...later] of [
        ['UPDATE t SET n = 1', 'ALTER TABLE child DROP FOREIGN KEY fk'],
        ['UPDATE t SET id = id + 10', 'ALTER TABLE child DROP FOREIGN KEY fk'],
        [
          'DELETE FROM t',
          'CREATE TABLE c LIKE child',
          'DROP TABLE child',
          'RENAME TABLE c TO child',
        ],
      ]) {
        await run(
          'DROP TABLE IF EXISTS child',
          `${CHILD} ON DELETE CASCADE ON UPDATE CASCADE)`,
          'INSERT INTO child SELECT id, id FROM t',
        );
        const gtid = await run(accident);
        await run(...later);
        outcomes.push((await server.undo(gtid)).outcome);
      }
      const isLogged = series === '9.7' && mode.length === 0;
      assert.deepEqual(outcomes, ['undone', isLogged ? 'undone' : 'refused', 'refused']);
    });

    it('finds a generated primary key that the server hides', async (t) => {
      const show = 'SET GLOBAL show_gipk_in_create_table_and_information_schema';
      t.after(() => run(`${show} = DEFAULT`, 'SET sql_generate_invisible_primary_key = 0'));
      await run(
        `${show} = 0`,
        'SET sql_generate_invisible_primary_key = 1',
        'CREATE TABLE u (a INT)',
      );
      await undone(await run('INSERT INTO u VALUES (1)'));
      assert.equal(await rows('u'), '');
    });

    it('commits its working tables in parts, so that no start waits for their rollback', async () => {
      await run('CREATE TABLE u (id SERIAL, v MEDIUMBLOB)');
      const gtid = await run("INSERT INTO u (v) SELECT REPEAT('x', 500000) FROM t, t b, t c");
      const report = (progress) => assert.doesNotMatch(progress, /Decoding the rows: 9\d/);
      await assert.rejects(server.undo(gtid, { report }), /Decoding/);
      assert.ok((await server.sql.value('SELECT COUNT(*) FROM radondb.undo_rows_after_0')) > 13);
    });

    it('does not store another value in a generated column', async () => {
      await run(
        'CREATE TABLE u (id INT PRIMARY KEY, at TIMESTAMP, day DATE AS (DATE(at)) STORED)',
        "SET time_zone = '+14:00'",
        "INSERT INTO u (id, at) VALUES (1, '2026-04-01 00:00')",
      );
      await refused(
        await run('DELETE FROM u', 'SET time_zone = DEFAULT'),
        /day='2026-03-31' instead of day='2026-04-01'/,
      );
    });

    it('handles unusual names, keys and widths', async () => {
      const wide = Array.from({ length: 300 }, (_, n) => `c${n} VARCHAR(3) DEFAULT 'x'`);
      for (const definition of [
        '(`a``b` TEXT, PRIMARY KEY (`a``b`(3)))',
        '(`a``b` INT)',
        `(\`a\`\`b\` INT, ${wide}, PRIMARY KEY (c7, \`a\`\`b\`))`,
        '(`a``b` INT, k INT AS (`a``b` + 1) STORED PRIMARY KEY, d BINARY(16) DEFAULT (UUID_TO_BIN(UUID())))',
        '(`a``b` INT PRIMARY KEY, j JSON DEFAULT (JSON_ARRAY(1)), w JSON AS (JSON_ARRAY(`a``b`)) NOT NULL, KEY ((CAST(j AS UNSIGNED ARRAY))))',
        '(`a``b` INT PRIMARY KEY) PARTITION BY HASH (`a``b`) PARTITIONS 3',
      ]) {
        const table = "`é.'``?`";
        await run(
          'SET sql_generate_invisible_primary_key = 1',
          `CREATE TABLE ${table} ${definition}`,
          'SET sql_generate_invisible_primary_key = 0',
          `INSERT INTO ${table} (\`a\`\`b\`) VALUES (1000), (2000)`,
        );
        const earlier = await rows(table);
        await undone(await run(`UPDATE ${table} SET \`a\`\`b\` = \`a\`\`b\` + 1`));
        await undone(await run(`DELETE FROM ${table}`));
        assert.equal(await rows(table), earlier, definition);
        await run(`DROP TABLE ${table}`);
      }
    });

    // No replica can be added after the next test: REQUIRE_ROW_FORMAT stops at its logged statement.
    it('never writes on a replica, with read_only, or past the fence', async () => {
      const gtid = await run(ACCIDENT);
      const replica = await server.addReplica();
      await eventually(
        'the replica catches up',
        async () =>
          String((await replica.server.sql.content()).executed) === String(await server.executed()),
        120_000,
      );
      await assert.rejects(server.undo(gtid, { on: replica }), /read-only/);
      assert.equal(await rows('t', await server.connect(replica)), DAMAGED);
      await replica.server.kill();
      const { sql } = server.member.server;
      const closings = [
        [() => server.session((it) => it.execute('SET GLOBAL read_only = ON')), /read-only/],
        [() => sql.shut(DEADLINE_MS), /offline|closed|lost|ECONNRESET|interrupted/],
      ];
      for (const [close, error] of closings) {
        const finish = await blocked('SELECT * FROM t FOR SHARE', () => server.undo(gtid));
        const closed = close();
        await eventually('the server closes', () =>
          server.sql.value(
            "SELECT 1 FROM performance_schema.processlist WHERE STATE LIKE '%global read lock' OR @@offline_mode",
          ),
        );
        assert.match((await finish()).error, error);
        await closed;
        await assert.rejects(server.undo(gtid), error);
        assert.equal(await rows(), DAMAGED);
        await sql.open();
      }
      await undone(gtid);
    });

    it('names the cause of each refusal', async () => {
      const under = (name, value, statement) =>
        run(`SET ${name} = '${value}'`, statement, `SET ${name} = DEFAULT`);
      await run(
        'CREATE TABLE plain (id INT PRIMARY KEY) ENGINE = MyISAM',
        'CREATE TABLE j (id INT PRIMARY KEY, j JSON)',
        "INSERT INTO j VALUES (1, JSON_ARRAY(1, REPEAT('x', 99)))",
      );
      await refused(await run('INSERT INTO plain VALUES (1)'), /not an InnoDB table/);
      await refused(await under('binlog_row_image', 'MINIMAL', ACCIDENT), /binlog_row_image/);
      await refused(await under('binlog_format', 'STATEMENT', ACCIDENT), /has no rows/);
      await refused(
        await under(
          'binlog_row_value_options',
          'PARTIAL_JSON',
          "UPDATE j SET j = JSON_SET(j, '$[0]', 2)",
        ),
        /binlog_row_value_options/,
      );
      await refused(
        await run("INSERT INTO j VALUES (2, JSON_ARRAY(REPEAT('x', 17000000)))"),
        /more than 16 MiB/,
      );
      await refused(await run('UPDATE radondb.epoch SET written_at = NOW(6)'), /system table/);
      const unknown = '3e11fa47-71ca-11e1-9e33-c80aa9429562:1';
      await refused(unknown, /no such transaction/);
      await refused(
        await run(`SET gtid_next = '${unknown}'`, 'BEGIN', 'COMMIT', "SET gtid_next = 'AUTOMATIC'"),
        /changed no rows/,
      );
      const gtid = await run('DELETE FROM t');
      await refused(gtid, /cannot spare/, { hasRoom: async () => false });
      await run('FLUSH BINARY LOGS', 'TRUNCATE t');
      await refused(gtid, /a later TRUNCATE statement/);
      const { objects } = await refused(await run('DROP TABLE t, shop.j'), /it is DDL/);
      assert.deepEqual(
        objects,
        ['t', 'j'].map((name) => ({ schema: 'shop', name })),
      );
    });

    it('refuses more rows than its limit', async () => {
      await run('CREATE TABLE u (id INT PRIMARY KEY) ENGINE = BLACKHOLE');
      const numbers =
        'WITH RECURSIVE n AS (SELECT 1 i UNION ALL SELECT i + 1 FROM n WHERE i < 130)';
      await refused(
        await run(`INSERT INTO u ${numbers} SELECT 1 FROM n, n b, n c`),
        /more than 2,000,000 row changes/,
      );
    });

    it('sees DDL that runs after it has read the binlog', async () => {
      const gtid = await run('DELETE FROM t');
      let calls = 0;
      const hasRoom = async () => calls++ > 0 || Boolean(await run('TRUNCATE t'));
      assert.match((await server.undo(gtid, { hasRoom })).cause, /a later TRUNCATE/);
    });

    it('reads the archive, and refuses one with a gap or with later DDL', async () => {
      const purge = async () => {
        await run('FLUSH BINARY LOGS');
        await eventually('the purge', async () => {
          await run(`PURGE BINARY LOGS TO '${await server.sql.value('SHOW BINARY LOG STATUS')}'`);
          return (await server.sql.rows('SHOW BINARY LOGS')).length === 1;
        });
      };
      await run('CREATE TABLE u (id INT PRIMARY KEY)');
      const [first, altered, second] = [
        await run(ACCIDENT),
        await run('INSERT INTO u VALUES (1)'),
        await run(ACCIDENT),
      ];
      await run('FLUSH BINARY LOGS', 'ALTER TABLE u MODIFY id INT UNSIGNED');
      await server.archive();
      await purge();
      await refused(second, /has no archive/, { withArchive: undefined });
      await refused(altered, /a later ALTER/);
      const unarchived = await server.logged(() => undone(second));
      assert.equal(await rows(), DAMAGED);
      await purge();
      await refused(first, /the archive lacks the later transactions/);
      await refused(unarchived, /the archive does not have it/);
    });

    it('runs one undo at a time, stops when its caller leaves, and cleans up', async () => {
      const { member, sandbox } = server;
      const log = { info: () => {}, warn: () => {} };
      const manager = new UndoManager(
        { config: member.config, credentials: sandbox.credentials, log },
        () => {},
      );
      let gtid = await run(ACCIDENT);
      const ask = async (id, signal = NEVER) =>
        (await manager.ask({ id, gtid, mode: 'apply' }, signal)).result ?? (await ask(id, signal));
      const caller = new AbortController();
      const finish = await blocked('SELECT * FROM t FOR SHARE', () => ask('first', caller.signal));
      await assert.rejects(ask('second'), /is still running/);
      caller.abort();
      await eventually(
        'the worker has ended',
        async () =>
          (await manager.ask({ id: 'first' }, NEVER).catch(() => null))?.progress !==
          'Comparing with the current rows',
      );
      assert.ok((await finish()).error);
      assert.deepEqual([await rows(), await server.sql.rows(WORKING)], [DAMAGED, []]);
      assert.equal((await ask('third')).outcome, 'undone');
      assert.deepEqual([await rows(), await server.sql.rows(WORKING)], [ORIGINAL, []]);
      await run(
        'CREATE TABLE u (id INT PRIMARY KEY, v LONGBLOB)',
        'INSERT INTO u VALUES (1, REPEAT(RANDOM_BYTES(1000), 16000))',
      );
      const checksum = await server.sql.rows('CHECKSUM TABLE u');
      gtid = await run(
        'SET binlog_transaction_compression = 1',
        'DELETE FROM u',
        'SET binlog_transaction_compression = 0',
      );
      assert.equal((await ask('the largest row')).outcome, 'undone');
      assert.deepEqual(await server.sql.rows('CHECKSUM TABLE u'), checksum);
    });

    it('drops leftover working tables when mysqld starts, without a GTID', async () => {
      await server.undo(await run(ACCIDENT), { mode: 'dry-run' });
      assert.equal((await server.sql.rows(WORKING)).length, 2);
      const written = await server.logged(async () => {
        await server.member.server.kill();
        await server.member.server.start(NEVER);
      });
      assert.deepEqual([written, await (await server.connect()).rows(WORKING)], ['', []]);
    });
  });
}

/** What a table restore keeps, and what stops it. RADONDB_MYSQLD selects the series. */
import assert from 'node:assert/strict';
import { after, afterEach, before, beforeEach, describe, it } from 'node:test';
import { definerAccount } from '@radondb/mysql/accounts';
import { connectToPrimary } from '../../../cli/src/transfer/connection.ts';
import { openTransfer } from '../../support/backup/table-transfer.ts';
import { findRealMysqld } from '../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const TABLE = { table: ['shop.t'], overwrite: true };
const DATABASE = { database: 'shop', overwrite: true };
const PLAIN = [
  'USE shop',
  'CREATE TABLE t (id INT PRIMARY KEY, v INT)',
  'INSERT INTO t VALUES (1, 1), (2, 2)',
];
const trigger = (name, body) =>
  `CREATE TRIGGER shop.${name} BEFORE INSERT ON shop.t FOR EACH ROW ${body}`;

describe('a table restore', { skip: 'reason' in found && found.reason }, () => {
  let [servers, scratch, live, both, restore] = Array.of();
  before(async () => {
    servers = await openTransfer(found.installation, found.installation);
    ({ scratch, live, both, restore } = servers);
  });
  after(() => servers?.close());
  beforeEach(() => both('DROP DATABASE IF EXISTS shop', 'CREATE DATABASE shop'));
  afterEach(async () => {
    await servers.filter();
    assert.deepEqual(await live("SHOW DATABASES LIKE 'radondb-%'"), []);
    assert.deepEqual(await live("SHOW TABLES FROM shop LIKE 'radondb%'"), await kept());
  });
  const kept = () => live("SHOW TABLES FROM shop LIKE 'radondb~2%'");

  it('names what differs from the live definition', async () => {
    await both(...PLAIN, 'ALTER TABLE t ADD gone INT, ADD s CHAR(1), ADD CHECK (id > 0)');
    assert.doesNotMatch(await restore(TABLE), /definition/);
    for (const _ of [1, 2])
      assert.doesNotMatch(await restore({ ...TABLE, as: 'copy' }), /definition/);
    await live(
      'ALTER TABLE shop.t ADD later INT FIRST, ADD UNIQUE u (later), DROP gone, MODIFY v BIGINT AFTER s, ADD CONSTRAINT f FOREIGN KEY (later) REFERENCES shop.copy (id), ROW_FORMAT=COMPACT',
    );
    assert.equal(
      (await restore(TABLE)).split('\n').at(-1),
      'The definition of `shop`.`t` has changed since that point. The restore removes column later, index u, constraint f; brings back column gone; reverts column v, table options, column order.',
    );
    assert.equal((await kept()).length, 3);
  });

  it('says so if sql_require_primary_key prevents keeping a table', async (t) => {
    await both(
      ...PLAIN,
      'CREATE TABLE j (t INT, FOREIGN KEY (t) REFERENCES t (id))',
      'INSERT INTO j VALUES (1)',
    );
    await live('SET GLOBAL sql_require_primary_key = 1');
    t.after(() => live('SET GLOBAL sql_require_primary_key = 0'));
    assert.match(await restore(TABLE), /`t` is dropped, not kept: `shop`.`j` has no primary key/);
    await assert.rejects(live('DELETE FROM shop.t'), /1451/);
  });

  it('stops at any difference, and names the column', async () => {
    await both(...PLAIN, 'ALTER TABLE t ADD j JSON', 'UPDATE t SET j = JSON_ARRAY(19.99) LIMIT 1');
    await live('UPDATE shop.t SET v = 7');
    for (const [from, to, message] of [
      [',19.99)', ',19.99e0)', /`shop`.`t` exactly: values would differ in the column `j`$/],
      [/\(1,1,(.*)\(2,2,/, '(1,2,$1(2,1,', /in the column `v`$/],
      ['(2,2,', '(3,2,', /in the column `id`$/],
      [',(2,2,NULL)', '', /1 row instead of 2/],
      ['`v` int', '`v` bigint', /definition would differ in: column v$/],
    ])
      await assert.rejects(restore(TABLE, { spy: (sql) => sql.replace(from, to) }), message);
    assert.deepEqual(await live('SELECT DISTINCT v FROM shop.t'), [['7']]);
  });

  it('gives advice that works for a generated value that cannot be computed again', async () => {
    for (const [advice, wall] of [
      ['MODIFY wall TIME', '00:07:00'],
      ['FORCE, ALGORITHM=COPY', '00:00:00'],
    ]) {
      await scratch(
        'DROP TABLE IF EXISTS shop.t',
        "SET time_zone = '+00:07'",
        'CREATE TABLE shop.t (at TIMESTAMP, wall TIME AS (TIME(at)) STORED)',
        "INSERT INTO shop.t (at) VALUES ('2026-01-01 00:07')",
      );
      await assert.rejects(restore(TABLE), /column `wall`.*ordinary column.*FORCE, ALGORITHM=COPY/);
      await scratch("SET time_zone = '+00:00'", `ALTER TABLE shop.t ${advice}`);
      await restore(TABLE);
      assert.deepEqual(await live('SELECT wall FROM shop.t'), [[wall]]);
    }
  });

  it('keeps extreme values inside JSON', async () => {
    const values =
      "at, TIME'-31:59:59', DATE'0000-00-00', TIMESTAMP'2021-02-31 00:00:00', -0e0, 1e300, -9223372036854775808, 4294967295, 4294967296, CAST(4294967295 AS UNSIGNED), 99999999999999999999999., 1/3, POINT(1.5, 2), CAST(REPEAT('x', 60000) AS BINARY), REPEAT(X'00', 70000)";
    await scratch(
      "SET sql_mode = 'ALLOW_INVALID_DATES'",
      'CREATE TABLE shop.t (at TIMESTAMP, j JSON)',
      `INSERT INTO shop.t VALUES (0, NULL), (NULL, '${'['.repeat(99)}1${']'.repeat(99)}')`,
      `UPDATE shop.t SET j = JSON_ARRAY(${values}) WHERE at IS NOT NULL`,
    );
    await restore(TABLE);
    const [expected, restored] = await both('SELECT * FROM shop.t');
    assert.deepEqual(restored, expected);
  });

  it('restores a row that is longer than max_allowed_packet', async (t) => {
    await scratch(
      'CREATE TABLE shop.t (id INT PRIMARY KEY, a LONGBLOB, b LONGTEXT, c MEDIUMTEXT CHARSET utf16, j JSON)',
      `INSERT INTO shop.t VALUES (1, '', '', '', '1'), (2, REPEAT(RANDOM_BYTES(1000), 35000), REPEAT('数''x', 7000000), REPEAT('é', 999999), JSON_ARRAY(REPEAT('"', 12000000), NOW(), 1.5)), (3, NULL, NULL, NULL, NULL)`,
    );
    await restore(TABLE);
    const [expected, restored] = await both('CHECKSUM TABLE shop.t');
    assert.deepEqual(restored, expected);
    await servers.replicated();
    await live('SET GLOBAL max_allowed_packet = 2097152');
    t.after(() => live('SET GLOBAL max_allowed_packet = DEFAULT'));
    await assert.rejects(restore(TABLE), /column `a` of `shop`.`t` needs 35000000 bytes. Raise/);
  });

  it('keeps definers, and a view whose definer has no grants in the scratch cluster', async () => {
    await both(
      ...PLAIN,
      "CREATE USER tenant IDENTIFIED BY 'x'",
      'CREATE DATABASE secret',
      'CREATE TABLE secret.t (id INT)',
      'GRANT ALL ON shop.* TO tenant',
    );
    await scratch(
      'USE shop',
      'CREATE DEFINER = tenant PROCEDURE peek() SELECT * FROM secret.t',
      'CREATE DEFINER = tenant VIEW w AS SELECT v FROM t',
      'CREATE DEFINER = tenant VIEW v AS SELECT SUM(v) AS n FROM w',
      'CREATE DEFINER = gone FUNCTION orphan() RETURNS INT RETURN 1',
      'CREATE DEFINER = gone VIEW orphaned AS SELECT v FROM t',
      'CREATE DEFINER = root@localhost TRIGGER r BEFORE INSERT ON t FOR EACH ROW DO 1',
      'CREATE TABLE dropped (id INT)',
      'CREATE VIEW broken AS SELECT id FROM dropped',
      'DROP TABLE dropped',
      'REVOKE ALL ON shop.* FROM tenant',
    );
    const old = { openDefiner: async () => 'a newer agent' };
    await assert.rejects(
      restore(DATABASE, old),
      /definer root@localhost. Keeping it requires a newer/,
    );
    await restore({ table: ['shop.t'], as: 'copy' }, old);
    const said = await restore(DATABASE);
    assert.match(said, /definer gone@% of the function `orphan` does not exist/);
    assert.match(said, /`broken` was invalid and is not restored.*CREATE/);
    const tenant = await servers.target.member.client('tenant', 'x');
    await assert.rejects(tenant.query('CALL shop.peek()'), { errno: 1142 });
    assert.deepEqual((await tenant.query('SELECT n FROM shop.v'))[0], [{ n: '3' }]);
    await live('GRANT EXECUTE ON PROCEDURE shop.peek TO tenant');
    await restore(DATABASE);
    assert.match(String(await live('SHOW GRANTS FOR tenant')), /`peek`/);
    assert.match(await restore({ database: 'shop', as: 'shop2' }), /view `w` cannot be read until/);
    await live('GRANT SELECT ON shop2.* TO tenant', 'DELETE FROM shop2.t WHERE id = 1');
    assert.deepEqual(await live('SELECT n FROM shop2.v'), [['2']]);
  });

  it('does not run the functions that a view calls', async () => {
    await scratch(
      ...PLAIN,
      'CREATE TABLE seen (who VARCHAR(100) PRIMARY KEY)',
      'CREATE FUNCTION f() RETURNS INT DETERMINISTIC SQL SECURITY INVOKER BEGIN REPLACE INTO seen VALUES (CURRENT_USER()); RETURN 1; END',
      ...['INVOKER', 'DEFINER'].map(
        (it) =>
          `CREATE SQL SECURITY ${it} VIEW v_${it} AS SELECT * FROM (SELECT id FROM t WHERE id = f() LIMIT 1) d`,
      ),
    );
    await restore(DATABASE);
    assert.deepEqual(await both('TABLE shop.seen'), [[], []]);
  });

  it('leaves no view with the privileges of its readers, or names it', async () => {
    await both(...PLAIN, "CREATE USER revoked IDENTIFIED BY 'x'");
    await scratch(
      'USE shop',
      'GRANT SELECT ON shop.* TO revoked',
      ...['alone AS TABLE t', 'base AS TABLE t', 'top AS TABLE base'].map(
        (it) => `CREATE DEFINER = revoked VIEW ${it}`,
      ),
    );
    const invokers = () =>
      live(
        "SELECT TABLE_NAME FROM information_schema.VIEWS WHERE TABLE_SCHEMA = 'shop' AND SECURITY_TYPE = 'INVOKER'",
      );
    let timeouts = 0;
    const locked = (sql) =>
      /^CREATE OR REPLACE .*DEFINER VIEW `base`/.test(sql) && timeouts++ === 0
        ? "SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = 1205"
        : sql;
    await restore(DATABASE, { spy: locked });
    assert.deepEqual([timeouts, await invokers()], [2, []]);
    const cut = (sql, session) => {
      if (/^CREATE .*VIEW `top`/.test(sql)) session.close();
      return sql;
    };
    await assert.rejects(restore(DATABASE, { spy: cut }), /SQL SECURITY INVOKER.*: `base`\./);
    assert.deepEqual(await invokers(), [['base']]);
    await restore(DATABASE);
    assert.deepEqual(await invokers(), []);
  });

  it('does not put a dropped trigger beside its successor', async () => {
    await both(...PLAIN);
    await scratch(trigger('v1', 'SET NEW.v = NEW.v + 1'));
    await live(trigger('v2', 'SET NEW.v = NEW.v + 1'));
    await assert.rejects(restore(TABLE), /lost the trigger `v1` and gained `v2`/);
    await live('DROP TRIGGER shop.v2');
    assert.match(await restore(TABLE), /`v1` had been dropped since that point, and is back/);
    await live('INSERT INTO shop.t VALUES (3, 10)');
    assert.deepEqual(await live('SELECT MAX(v) FROM shop.t'), [['11']]);
  });

  it('reports what the settings of the cluster change in a table', async (t) => {
    await scratch(
      'CREATE TABLESPACE gone',
      'CREATE TABLE shop.t (v INT, KEY (v)) TABLESPACE gone SELECT 1 AS v',
    );
    await live('SET GLOBAL sql_generate_invisible_primary_key = 1');
    t.after(() => live('SET GLOBAL sql_generate_invisible_primary_key = 0'));
    assert.match(await restore(TABLE), /without TABLESPACE.*had no primary key/s);
  });

  it('does not rebuild a table with generated values to rename a constraint', async () => {
    await both(...PLAIN, 'ALTER TABLE t ADD g INT AS (v) STORED, ADD CONSTRAINT c CHECK (v > 0)');
    await live(/`c_restored`.* run: (.*)/.exec(await restore(TABLE, { hasConsumers: true }))[1]);
    const [expected, restored] = await both('SHOW CREATE TABLE shop.t');
    assert.deepEqual(restored, expected);
  });

  for (const hasConsumers of [false, true]) {
    const where = hasConsumers ? 'with a consumer' : 'without consumers';
    const attach = () => hasConsumers && servers.filter("REPLICATE_WILD_DO_TABLE = ('shop.%')");

    it(`keeps later triggers in their order, ${where}`, async () => {
      await attach();
      await both(...PLAIN);
      await scratch(trigger('old', 'SET NEW.v = NEW.v * 10'));
      await live(
        trigger('old', 'SET NEW.v = 0'),
        trigger('head', 'PRECEDES old SET NEW.v = NEW.v + 1'),
        trigger('tail', 'SET NEW.v = NEW.v + 3'),
        'ALTER TABLE shop.t ADD later INT',
        trigger('unfit', 'SET NEW.later = 1'),
      );
      await assert.rejects(restore(TABLE, { hasConsumers }), /trigger `unfit`.*'later'.*Drop that/);
      await live('DROP TRIGGER shop.unfit');
      const said = await restore(TABLE, { hasConsumers });
      assert.match(said, /`head` did not exist.*`old` had changed.*SET NEW.v = 0/s);
      assert.deepEqual(
        await live('INSERT INTO shop.t VALUES (3, 1)', 'SELECT MAX(v) FROM shop.t'),
        [['23']],
      );
    });

    it(`keeps the replaced table and its children's indexes, wherever it is cut off, ${where}`, async () => {
      await attach();
      const refers = (name, to) =>
        `CREATE TABLE ${name} (id INT PRIMARY KEY, p INT, o INT, FOREIGN KEY (p) REFERENCES ${to} (id) ON DELETE CASCADE, KEY (o), CONSTRAINT ${name}_positive CHECK (id > 0))`;
      await both(
        'USE shop',
        'CREATE TABLE top (id INT PRIMARY KEY) SELECT 1 AS id',
        refers('t', 'top'),
        refers('child', 't'),
        refers('leaf', 'child'),
        'CREATE TABLE other (id INT PRIMARY KEY)',
        'ALTER TABLE child ADD body TEXT, ADD FULLTEXT (body), ADD KEY ((o + 1)), ADD FOREIGN KEY (o) REFERENCES other (id)',
        ...['t', 'child', 'leaf'].map((it) => `INSERT INTO ${it} (id, p) VALUES (1, 1)`),
        trigger('fires', 'DO 1'),
      );
      // A reader of a table that is related only to the child must not block the swap.
      const reader = await connectToPrimary(servers.target.login);
      using _reading = { [Symbol.dispose]: () => reader.close() };
      await reader.run('BEGIN');
      await reader.rows('SELECT * FROM shop.other');
      const child = async () => [
        await live('SHOW CREATE TABLE shop.child'),
        await live(
          "SELECT INDEX_ID FROM information_schema.INNODB_INDEXES JOIN information_schema.INNODB_TABLES t USING (TABLE_ID) WHERE t.NAME = 'shop/child' ORDER BY 1",
        ),
      ];
      const expected = await child();
      const cuts = [/ADD CONSTRAINT `~/, /DROP FOREIGN KEY `~/, /DROP CHECK/, /^RENAME .*~2/, null];
      for (const [at, cut] of cuts.entries()) {
        await live(`UPDATE shop.t SET o = ${at}`);
        const spy = (sql, session) => {
          if (cut?.test(sql)) session.close();
          return sql;
        };
        const run = restore(TABLE, { hasConsumers, spy });
        if (cut) await assert.rejects(run, { errno: null });
        else assert.match(await run, /`child` is not restored.*CASCADE.*`leaf` is not restored/s);
        assert.deepEqual(await child(), expected);
      }
      await live('DELETE FROM shop.top');
      await servers.replicated();
      const rows = (await kept()).map(([name]) => `SELECT o FROM shop.\`${name}\``);
      for (const server of [live, servers.replica]) {
        assert.deepEqual(await server('TABLE shop.leaf'), []);
        assert.equal(String(await server(rows.join(' UNION ALL '))), '0,1,2,3,4');
      }
    });

    it(`locks the tables only for what cannot be done earlier or later, ${where}`, async () => {
      await attach();
      const table = (name, parent) =>
        `CREATE TABLE ${name} (id INT AUTO_INCREMENT PRIMARY KEY, v INT, FOREIGN KEY (v) REFERENCES ${parent} (id))`;
      await both(
        'USE shop',
        'CREATE TABLE top (id INT PRIMARY KEY)',
        ...[table('t', 'top'), table('u', 't'), table('w', 'u'), table('outside', 'w')],
      );
      await live(
        ...['t', 'u', 'w'].map((it) => `INSERT INTO shop.${it} (id) VALUES (10)`),
        trigger('later', 'DO 1'),
      );
      let locked = null;
      const isLocked = () => locked !== null && !locked.includes('UNLOCK TABLES');
      const spy = (sql, session) => {
        if (isLocked()) locked.push(sql);
        if (!sql.startsWith('LOCK')) return sql;
        // The last changes before the lock. The session sends its statements in order.
        void session.run('INSERT INTO shop.u (id) VALUES (20)');
        void session.run(trigger('last', 'DO 1'));
        locked = [];
        return sql;
      };
      const wanted = { table: ['shop.t', 'shop.u', 'shop.w'], overwrite: true };
      await restore(wanted, { hasConsumers, spy });
      const altered = locked.map((it) =>
        /^ALTER TABLE \S+?(\w+)` (\w+)/.exec(it)?.slice(1).join(' '),
      );
      assert.deepEqual(altered.filter(Boolean), [
        'u AUTO_INCREMENT',
        'outside ALGORITHM',
        'outside ALGORITHM',
        't DROP',
      ]);
      assert.equal(locked.filter((it) => /^CREATE .*probe/.test(it)).length, 1);
      const found = await live(
        ...['t', 'u'].map((it) => `INSERT INTO shop.${it} () VALUES ()`),
        `SELECT id FROM shop.t UNION ALL SELECT id FROM shop.u
          UNION ALL SELECT COUNT(*) FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA = 'shop'
          UNION ALL SELECT COUNT(*) FROM information_schema.REFERENTIAL_CONSTRAINTS WHERE CONSTRAINT_SCHEMA = 'shop'`,
      );
      assert.equal(String(found), '11,21,2,4');
    });

    it(`unties a replaced child from a parent that had been dropped, ${where}`, async () => {
      await attach();
      await both(
        ...PLAIN,
        'CREATE TABLE child (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES t (id))',
      );
      await live(
        'INSERT INTO shop.child VALUES (1)',
        'SET foreign_key_checks = 0',
        'DROP TABLE shop.t',
        'SET foreign_key_checks = 1',
      );
      let deleted = Promise.resolve('The tables were not unlocked.');
      const spy = (sql, session) => {
        if (sql !== 'UNLOCK TABLES') return sql;
        // The first write of a client. The session sends its statements in order.
        const statements = ['unlock tables', 'SET foreign_key_checks = 1', 'DELETE FROM shop.t'];
        deleted = Promise.all(statements.map((it) => session.run(it))).then(() => 'Done.', String);
        return 'SET foreign_key_checks = 0';
      };
      await restore(DATABASE, { hasConsumers, spy });
      assert.equal(await deleted, 'Done.');
    });

    it(`repairs the foreign keys after a swap that was cut off, ${where}`, async () => {
      await attach();
      await both(...PLAIN);
      const child = `${hasConsumers ? 'unseen' : 'shop'}.child`;
      await live(
        ...(hasConsumers ? ['CREATE DATABASE unseen'] : []),
        `CREATE TABLE ${child} (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES shop.t (id))`,
        trigger('later', 'DO 1'),
      );
      const spy = (sql, session) => {
        if (/^DROP TABLE .*old/.test(sql)) session.close();
        return sql;
      };
      await assert.rejects(restore(TABLE, { hasConsumers, spy, dropsReplaced: true }), {
        errno: null,
      });
      await live(`INSERT INTO ${child} VALUES (1)`, trigger('later', 'DO 1'));
      await restore(TABLE, { hasConsumers });
      await assert.rejects(live('DELETE FROM shop.t'), /1451/);
      // A table that only refers to itself is dropped after the triggers are back.
      await live(`DROP TABLE ${child}`, 'ALTER TABLE shop.t ADD FOREIGN KEY (v) REFERENCES t (id)');
      await assert.rejects(restore(TABLE, { hasConsumers, spy, dropsReplaced: true }), {
        errno: null,
      });
    });
  }

  it('refuses definitions that its record cannot hold, before it locks a table', async (t) => {
    await both(...PLAIN, trigger('large', `DO '${'x'.repeat(400_000)}'`));
    await live('SET GLOBAL max_allowed_packet = 2097152');
    t.after(() => live('SET GLOBAL max_allowed_packet = DEFAULT'));
    await assert.rejects(restore(TABLE), /definitions .* need \d+ bytes. Raise/);
  });

  it('stops on request while it copies and while it compares', async () => {
    await scratch('CREATE TABLE shop.t SELECT RANDOM_BYTES(999) AS v FROM mysql.time_zone_name');
    for (const start of ['INSERT', 'SELECT UNHEX']) {
      const stop = new AbortController();
      const spy = (sql) => {
        if (sql.startsWith(start)) stop.abort();
        return sql;
      };
      await assert.rejects(restore(TABLE, { spy, signal: stop.signal }), /aborted|closed/);
      assert.deepEqual(await live('SHOW TABLES FROM shop'), []);
    }
  });

  it('has an account for definers that read_only and the fence stop', async (t) => {
    const { member, login, credentials } = servers.target;
    const connect = () =>
      connectToPrimary({ ...login, ...definerAccount(credentials.agent.password) });
    const session = await connect();
    t.after(() => session.close());
    await live('SET GLOBAL read_only = ON');
    await assert.rejects(session.run('CREATE TABLE shop.t (id INT)'), { errno: 1290 });
    await live('SET GLOBAL offline_mode = ON');
    await assert.rejects(session.run('DO 1'), { errno: null });
    await assert.rejects(connect(), /offline mode/);
    await member.server.sql.open();
  });
});

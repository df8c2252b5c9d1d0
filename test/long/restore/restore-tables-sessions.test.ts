/** A table restore loads rows in several sessions. RADONDB_MYSQLD selects the series. */
import assert from 'node:assert/strict';
import { after, afterEach, before, beforeEach, describe, it } from 'node:test';
import * as fc from 'fast-check';
import { connectToPrimary } from '../../../cli/src/transfer/connection.ts';
import { openTransfer } from '../../support/backup/table-transfer.ts';
import { eventually, findRealMysqld } from '../../support/mysql/mysqld-sandbox.ts';
import { testSeed } from '../../support/seed.ts';
import { TYPES } from '../../support/workloads/column-values.ts';

const found = await findRealMysqld();
const seed = testSeed();
const DATABASE = { database: 'shop', overwrite: true };
const STAGED = '`radondb-restore-new`.t';
/** With `PAD`, these rows fill eight statements. */
const NUMBERS = '(SELECT n FROM numbers.n WHERE n <= 4000) numbers';
const PAD = 'REPEAT(SHA2(n, 256), 15)';
const PLAIN = `CREATE TABLE shop.t (n INT PRIMARY KEY, pad TEXT) SELECT n, ${PAD} AS pad FROM ${NUMBERS}`;

describe('the sessions of a table restore', { skip: 'reason' in found && found.reason }, () => {
  let [servers, scratch, live, both] = Array.of();
  before(async () => {
    servers = await openTransfer(found.installation, found.installation);
    ({ scratch, live, both } = servers);
    await scratch(
      'CREATE DATABASE numbers',
      'SET cte_max_recursion_depth = 10000',
      'CREATE TABLE numbers.n (n INT PRIMARY KEY) WITH RECURSIVE up (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM up WHERE n < 4000) SELECT n FROM up',
    );
  });
  after(() => servers?.close());
  beforeEach(() => both('DROP DATABASE IF EXISTS shop', 'CREATE DATABASE shop'));
  const sessions = `SELECT ID FROM information_schema.PROCESSLIST WHERE USER = 'app'`;
  // The one that stays is that of `openSingleServer`.
  afterEach(() => eventually('no session is left', async () => (await live(sessions)).length <= 1));

  /**
   * `before` may delay or replace each statement. The main session's first INSERT waits until
   * another session has one, unless `isAlone`. Resolves to the sessions that loaded each table.
   */
  async function restore({
    before = (sql, _isExtra, _session) => sql,
    isAlone = false,
    ...options
  } = {}) {
    const loaders = new Map<string, Set<unknown>>();
    const hasCompany = Promise.withResolvers<void>();
    const hooked = new Set();
    const hook = (session, isExtra: boolean) => {
      const run = session.run.bind(session);
      hooked.add(session);
      session.run = async (sql: string, ...rest) => {
        const table = /^INSERT (?:\/\*.*?\*\/ )?INTO `.*?`\.`(.*?)`/.exec(sql)?.[1];
        if (table !== undefined) {
          loaders.set(table, (loaders.get(table) ?? new Set()).add(session));
          if (isExtra || isAlone) hasCompany.resolve();
          await hasCompany.promise;
        }
        return await run(await before(sql, isExtra, session), ...rest);
      };
      return session;
    };
    const { login } = servers.target;
    await servers.restore(DATABASE, {
      spy: (sql: string, session) => {
        if (sql.startsWith("DO GET_LOCK('radondb copy") && !hooked.has(session))
          hook(session, false);
        return sql;
      },
      openLive: async () => hook(await connectToPrimary(login), true),
      ...options,
    });
    return Object.fromEntries([...loaders].map(([table, { size }]) => [table, size]));
  }

  async function assertRestored(): Promise<void> {
    await servers.replicated();
    for (const [table] of await scratch('SHOW TABLES FROM shop')) {
      const read = `SELECT * FROM shop.\`${table}\``;
      const expected = JSON.stringify(await scratch(read));
      for (const server of [live, servers.replica])
        assert.ok(JSON.stringify(await server(read)) === expected, `${table} differs`);
    }
  }

  for (const [what, definition] of Object.entries({
    'a text key': 'PRIMARY KEY (s)',
    'a composite and descending key': 'PRIMARY KEY (g DESC, s(20), n DESC)',
    'unique keys': 'PRIMARY KEY (n), UNIQUE (s), UNIQUE (g, s), FULLTEXT (pad)',
    partitions: 'PRIMARY KEY (n)) PARTITION BY HASH (n) (PARTITION a, PARTITION b, PARTITION c',
  }))
    it(`shares a table with ${what}`, async () => {
      await scratch(
        `CREATE TABLE shop.t (n INT, g INT, s VARCHAR(70), pad TEXT, ${definition})`,
        `INSERT INTO shop.t SELECT n, n % 7, CONCAT('é''', SHA2(n, 256)), ${PAD} FROM ${NUMBERS}`,
      );
      const { t } = await restore();
      assert.ok(t > 1 && t <= 4, `${t} sessions`);
      await assertRestored();
    });

  it(`is exact in every session, whatever the server's settings (seed ${seed})`, async (t) => {
    await live(
      "SET GLOBAL time_zone = '+09:00', character_set_server = gbk, sql_mode = 'ANSI,TRADITIONAL,NO_BACKSLASH_ESCAPES'",
    );
    const reset = () =>
      live('SET GLOBAL time_zone = DEFAULT, character_set_server = DEFAULT, sql_mode = DEFAULT');
    t.after(reset);
    const row = fc.tuple(...TYPES.map(([, value]) => fc.option(value, { nil: 'NULL' })));
    const rows = await fc.sample(row, { seed, numRuns: 400 });
    await scratch(
      "SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES'",
      `CREATE TABLE shop.\`größe数\` (id SERIAL PRIMARY KEY, pad TEXT, ${TYPES.map(([type], at) => `\`é数${at}\` ${type}`)})`,
      `INSERT INTO shop.\`größe数\` (id, pad, ${TYPES.map((_, at) => `\`é数${at}\``)}) VALUES ${rows.map((it, id) => `(${id}, REPEAT('😀', 2000), ${it})`)}`,
    );
    assert.ok(Object.values(await restore())[0] > 1);
    await reset();
    await assertRestored();
  });

  it('shares large rows', async () => {
    await scratch(
      `CREATE TABLE shop.t (n INT PRIMARY KEY, b LONGTEXT) SELECT n, REPEAT(CONCAT('数''', n % 10), ELT(n % 4 + 1, 1000000, 150000, 250000, 9)) AS b FROM ${NUMBERS} WHERE n <= 12`,
    );
    assert.ok((await restore()).t > 1);
    await assertRestored();
  });

  it('uses one session where the order or the time zone matters', async () => {
    await scratch(
      'USE shop',
      PLAIN,
      `CREATE TABLE unkeyed (n INT, pad TEXT) SELECT n % 999 AS n, ${PAD} AS pad FROM ${NUMBERS}`,
      'CREATE TABLE words (FTS_DOC_ID BIGINT UNSIGNED PRIMARY KEY, pad TEXT, FULLTEXT (pad))',
      `INSERT INTO words SELECT n, ${PAD} FROM ${NUMBERS}`,
      "SET time_zone = '-11:00'",
      'CREATE TABLE zoned (n INT PRIMARY KEY, pad TEXT, at TIMESTAMP, wall TIME AS (TIME(at)) STORED)',
      `INSERT INTO zoned (n, pad, at) SELECT n, ${PAD}, NOW() FROM ${NUMBERS}`,
      'CREATE TABLE zzz (n INT PRIMARY KEY, pad TEXT, at TIMESTAMP)',
      'INSERT INTO zzz SELECT n, pad, at FROM zoned',
    );
    const { unkeyed, words, zoned } = await restore();
    assert.deepEqual([unkeyed, words, zoned], [1, 1, 1]);
    await assertRestored();
  });

  it('restores the rows of one moment while the scratch cluster is written to', async () => {
    await scratch(PLAIN, 'CREATE TABLE shop.u (PRIMARY KEY (n)) TABLE shop.t');
    const before = async (sql: string) => {
      if (sql.startsWith('INSERT')) await scratch('DELETE FROM shop.u WHERE n % 2');
      return sql;
    };
    await restore({ before });
    assert.deepEqual(await both('SELECT COUNT(*) FROM shop.u'), [[['2000']], [['4000']]]);
  });

  it('notices a wrong value from another session', async () => {
    await scratch(PLAIN);
    const before = (sql: string, isExtra: boolean) =>
      isExtra && sql.startsWith('INSERT') ? sql.replace(",'", ",'x") : sql;
    await assert.rejects(restore({ before }), /values would differ in the column `pad`$/);
  });

  it('does without the sessions that the server refuses', async (t) => {
    await scratch(PLAIN);
    t.after(() => live('ALTER USER app WITH MAX_USER_CONNECTIONS 0'));
    const refusals: string[] = [];
    const refused = Promise.withResolvers<void>();
    const open = async () => {
      await live('ALTER USER app WITH MAX_USER_CONNECTIONS 1');
      const held = await connectToPrimary(servers.target.login).catch(() => null);
      try {
        return await connectToPrimary(servers.target.login);
      } catch (error) {
        refusals.push(String(error));
        throw error;
      } finally {
        held?.close();
        await live('ALTER USER app WITH MAX_USER_CONNECTIONS 0');
        refused.resolve();
      }
    };
    const before = async (sql: string) => {
      if (sql.startsWith('INSERT')) await refused.promise;
      return sql;
    };
    assert.deepEqual(await restore({ openLive: open, before, isAlone: true }), { t: 1 });
    assert.equal(refusals.length, 1);
    assert.match(refusals[0], /max_user_connections/);
    await assertRestored();
  });

  it('repeats a statement after a deadlock, and names the table after another error', async () => {
    await scratch(PLAIN);
    const failing = (errno: number) => {
      const failed = new Set();
      return (sql: string, _isExtra: boolean, session) => {
        if (!sql.startsWith('INSERT') || failed.has(session)) return sql;
        failed.add(session);
        return `SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = ${errno}`;
      };
    };
    await assert.rejects(
      restore({ before: failing(1114) }),
      /NotDoneError: Cannot restore `shop`.`t`: MySQL error 1114/,
    );
    await restore({ before: failing(1213) });
    await assertRestored();
  });

  it('reports a lost session as such', async () => {
    await scratch(PLAIN);
    for (const [start, inExtra] of [
      ['INSERT', false],
      ['INSERT', true],
      ['COMMIT', true],
      ['SELECT UNHEX', false],
    ]) {
      const before = (sql: string, isExtra: boolean) =>
        sql.startsWith(start) && isExtra === inExtra ? 'KILL CONNECTION_ID()' : sql;
      await assert.rejects(restore({ before }), { name: 'SqlError', errno: null });
      assert.deepEqual(await live('SHOW TABLES FROM shop'), []);
    }
  });

  it('commits nothing after its main session has ended', async () => {
    await scratch(PLAIN);
    const [hasEnded, isChecked] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    let rows: unknown;
    const before = async (sql: string, isExtra: boolean, session) => {
      if (!sql.startsWith('INSERT')) return sql;
      if (isExtra) {
        const close = session.close.bind(session);
        session.close = () => {
          isChecked.resolve();
          close();
        };
        await hasEnded.promise;
        return sql;
      }
      // The client does not notice yet, as if it had been suspended.
      const id = await session.value('SELECT CONNECTION_ID()');
      await live(`KILL ${id}`);
      await eventually('it has ended', async () => !(await live(sessions)).flat().includes(id));
      hasEnded.resolve();
      await isChecked.promise;
      rows = await live(`SELECT COUNT(*) FROM ${STAGED}`);
      return sql;
    };
    await assert.rejects(restore({ before }), { errno: null, message: /main session/ });
    assert.deepEqual(rows, [['0']]);
  });

  it('stops on request while all its statements wait', async () => {
    await scratch(PLAIN);
    const stop = new AbortController();
    let ended = 0;
    const before = async (sql: string, _isExtra: boolean, session) => {
      if (sql.startsWith('INSERT')) await session.run('DO SLEEP(3600)').finally(() => ended++);
      return sql;
    };
    const stopped = assert.rejects(restore({ before, signal: stop.signal }), {
      name: 'AbortError',
    });
    const waiting = `${sessions} AND INFO LIKE 'DO SLEEP%'`;
    await eventually('four sessions wait', async () => (await live(waiting)).length === 4);
    const ids = (await live(waiting)).flat();
    stop.abort();
    await eventually('the client has left them all', async () => ended === 4);
    // The clean-up needs the lock of the main session. The server may have ended it by itself.
    await Promise.allSettled(ids.map((id) => live(`KILL ${id}`)));
    await stopped;
  });
});

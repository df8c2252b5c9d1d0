/** `spec.initSql` on a real mysqld, interrupted after every statement that it sends. */
import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, it } from 'node:test';
import { Sessions, type SessionTarget } from '@radondb/mysql/client';
import type { Connection } from 'mysql2/promise';
import { readProgress } from '../../../agent/src/features/init-sql/progress.ts';
import { runScript } from '../../../agent/src/features/init-sql/run-script.ts';
import {
  findRealMysqld,
  type MysqldSandbox,
  openMysqldSandbox,
} from '../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();

/** Most of its statements would succeed a second time, with another result. */
const SCRIPT = `-- A comment; with a semicolon
/*!40101 SET @greeting = 'grüß dich' */;
CREATE TABLE a (id INT AUTO_INCREMENT PRIMARY KEY, word VARCHAR(20));
LOCK TABLES a WRITE;
INSERT INTO a (word) VALUES ('one');
UNLOCK TABLES;
ALTER TABLE a ADD INDEX (word);
DELIMITER //
CREATE TRIGGER shout BEFORE INSERT ON a FOR EACH ROW BEGIN SET NEW.word = CONCAT(NEW.word, '!'); END//
DELIMITER ;
START TRANSACTION;
INSERT INTO a (word) VALUES ('rolled back');
ROLLBACK;
SET autocommit = 1;
INSERT INTO a (word) VALUES (@greeting);
RENAME TABLE a TO b;
UPDATE b SET word = CONCAT(word, '+')`;

describe('initSql', { skip: found.reason ?? false }, () => {
  let sandbox: MysqldSandbox;
  let target: SessionTarget;
  let client: Connection;
  const column = async (sql) => (await client.query({ sql, rowsAsArray: true }))[0].flat();
  const reset = async () => {
    for (const sql of [
      'DROP SCHEMA IF EXISTS radondb_init_sql',
      'DROP SCHEMA shop',
      'CREATE SCHEMA shop',
      'USE shop',
    ])
      await client.query(sql);
  };

  /** @param isCut is asked before and after each statement. Resolves to null if it said yes. */
  async function run(script, { isCut = () => false, hidesErrors = false } = {}) {
    const sessions = new Sessions(target, 'USE shop');
    const cut = new Error('the connection is lost');
    const work = async (session) => {
      const execute = async (sql) => {
        if (isCut(sql, 'before')) throw cut;
        const result = await session.execute(sql);
        if (isCut(sql, 'after')) throw cut;
        return result;
      };
      await runScript({ ...session, execute }, Buffer.from(script), hidesErrors);
      return await readProgress(session);
    };
    try {
      return await sessions.use({ what: 'MySQL', deadlineMs: 60_000 }, work);
    } catch (error) {
      if (error !== cut) throw error;
      return null;
    } finally {
      sessions.close();
    }
  }

  before(async () => {
    sandbox = await openMysqldSandbox(found.installation, {
      myCnf: ['log-bin-trust-function-creators=ON'],
    });
    const [primary] = await sandbox.cluster(['primary']);
    const { user, password } = sandbox.credentials.application;
    target = { ...primary.config.listen.mysql, user, password };
    client = await primary.client(user, password);
  });
  beforeEach(reset);
  after(async () => await sandbox?.close());

  it('takes effect exactly once wherever it is interrupted', async (t) => {
    for (let step = 0, isWhole = false; !isWhole; step += 1) {
      let steps = 0;
      isWhole =
        (await run(SCRIPT, { isCut: (_, when) => when === 'after' && steps++ === step })) !== null;
      assert.partialDeepStrictEqual(await run(SCRIPT), { state: 'done' }, `step ${step}`);
      assert.deepEqual(
        await column('SELECT word FROM b ORDER BY id'),
        ['one+', 'grüß dich!+'],
        `step ${step}`,
      );
      assert.equal((await client.query('SHOW INDEX FROM b'))[0].length, 2, `step ${step}`);
      assert.deepEqual(
        await column(
          "SELECT definer FROM information_schema.triggers WHERE trigger_schema = 'shop'",
        ),
        ['app@%'],
      );
      await reset();
      if (isWhole) t.diagnostic(`${step} interruptions`);
    }
  });

  it('runs a statement that was noted as started but never arrived', async () => {
    for (const kind of ['CREATE TABLE a', 'ALTER', 'RENAME']) {
      // The note of a DDL statement is committed by its implicit commit, before the DDL itself.
      let isNoted = false;
      const sessions = new Sessions(target, 'USE shop');
      await sessions.use({ what: 'MySQL', deadlineMs: 60_000 }, async (session) => {
        const execute = async (sql) => {
          if (!sql.startsWith(kind)) return await session.execute(sql);
          await session.execute('COMMIT');
          isNoted = true;
          throw new Error('the primary dies');
        };
        await assert.rejects(
          runScript({ ...session, execute }, Buffer.from(SCRIPT), false),
          /the primary dies/,
        );
      });
      sessions.close();
      assert.ok(isNoted);
      assert.equal((await run(SCRIPT)).state, 'done');
      assert.equal((await client.query('SHOW INDEX FROM b'))[0].length, 2);
      await reset();
    }
  });

  it('names the line of an error, and continues after the correction', async () => {
    const start = 'CREATE TABLE a (id INT PRIMARY KEY);\nINSERT INTO a VALUES (1);\n';
    const failed = await run(`${start}INSERT INTO nowhere VALUES (2);`);
    assert.match(`${failed.state} ${failed.message}`, /^failed Line 3: .*nowhere.*1146/);
    assert.match(
      (await run(`${start}CREATE TABLE a (id INT);`)).message,
      /Line 3: .*already exists/,
    );
    assert.match(
      (await run(`${start}CREATE TABLE a (x INT);`)).message,
      /Line 3: .*already exists/,
    );
    assert.match((await run('DO 1;')).message, /first 2 statements have already run/);
    assert.equal((await run(start)).state, 'done');
    assert.deepEqual(await column('SELECT id FROM a'), [1]);
  });

  it('has only the privileges of the application account, and can hide error messages', async () => {
    const { message } = await run("CREATE USER boss IDENTIFIED BY 'hunter2'", {
      hidesErrors: true,
    });
    assert.equal(message, 'Line 1: MySQL error 1227. Correct the script to continue.');
  });

  it('stops where a new session could not give the same result', async () => {
    const script =
      'SET @now = NOW();\nCREATE TABLE a (at DATETIME PRIMARY KEY);\nINSERT INTO a VALUES (@now);';
    await run(script, { isCut: (sql) => sql.startsWith('INSERT INTO a') });
    assert.match((await run(script)).message, /lacks @now/);
    await reset();
    const call = 'CREATE PROCEDURE p() CREATE TABLE a (id INT PRIMARY KEY);\nCALL p();';
    await run(call, { isCut: (sql, when) => sql.startsWith('CALL') && when === 'after' });
    assert.match((await run(call)).message, /Line 2: This statement was interrupted/);
  });

  it('never runs on existing tables', async () => {
    await client.query('CREATE TABLE precious (id INT PRIMARY KEY)');
    assert.equal((await run('DROP TABLE precious')).state, 'skipped');
    assert.deepEqual(await column('SHOW TABLES'), ['precious']);
  });
});

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Sessions } from '@radondb/mysql/client';
import { primaryKeys, tablesWithoutKey } from '../../../agent/src/features/verify/primary-keys.ts';
import { accountsOnServers, skip } from '../../support/mysql/accounts-on-servers.ts';
import { DEADLINE_MS, eventually, NEVER } from '../../support/mysql/mysqld-sandbox.ts';

const USE = { what: 'test', deadlineMs: DEADLINE_MS, signal: NEVER };

describe('tables without a primary key', { skip }, () => {
  const { servers, query } = accountsOnServers();
  const found = async () => await servers().primary.server.sql.write(USE, tablesWithoutKey);
  const application = async () => {
    const { user, password } = servers().sandbox.credentials.application;
    const client = await servers().primary.client(user, password);
    await client.query('USE shop');
    return client;
  };

  it('exclude views, and tables with a unique NOT NULL key or a generated invisible key', async () => {
    for (const statement of [
      'CREATE DATABASE kinds',
      'CREATE TABLE kinds.plain (a INT)',
      'CREATE TABLE kinds.nullable (a INT UNIQUE)',
      'CREATE TABLE kinds.parts (a INT) PARTITION BY HASH (a) PARTITIONS 2',
      'CREATE TABLE kinds.unique_key (a INT NOT NULL UNIQUE)',
      'CREATE VIEW kinds.v AS SELECT a FROM kinds.plain',
      'SET sql_generate_invisible_primary_key=ON',
      'CREATE TABLE kinds.invisible (a INT)',
      'SET sql_generate_invisible_primary_key=OFF',
      'SET GLOBAL show_gipk_in_create_table_and_information_schema=OFF',
    ])
      await query(statement);
    assert.deepEqual(await found(), ['kinds.nullable', 'kinds.parts', 'kinds.plain']);
    await query('DROP DATABASE kinds');
  });

  it('are named in a finding until the documented recipe has given them a key', async (t) => {
    const { primary, replica, sandbox } = servers();
    const [a, b] = [await application(), await application()];
    // The primary stores these rows in the order of their inserts, a replica in that of their commits.
    await a.query('CREATE TABLE tag (v VARCHAR(9))');
    await a.query('BEGIN');
    await a.query("INSERT INTO tag VALUES ('first')");
    await b.query("INSERT INTO tag VALUES ('second')");
    await a.query('COMMIT');

    let findings = [];
    const stop = new AbortController();
    const sql = new Sessions({ ...primary.config.listen.admin, ...sandbox.credentials.agent });
    const gained = [];
    const verifier = {
      compareGainedKeys: (tables) => gained.push(...tables),
      noteTables: () => {},
      noteNumbered: () => {},
    };
    const context = {
      view: { cluster: () => ({ epoch: 1 }) },
      sql,
      clock: { monotonicMs: () => 0 },
      setFindings: (it) => (findings = it),
    };
    const running = assert.rejects(primaryKeys(verifier).run(stop.signal, context), {
      name: 'AbortError',
    });
    t.after(async () => {
      stop.abort();
      await running;
      sql.close();
    });
    await eventually('the table is reported', async () => findings.length === 1);
    assert.match(findings[0].message, /: shop\.tag\. /u);

    for (const statement of [
      'CREATE TABLE tag_new LIKE tag',
      'ALTER TABLE tag_new ADD id BIGINT UNSIGNED AUTO_INCREMENT PRIMARY KEY INVISIBLE',
      'LOCK TABLES tag WRITE, tag_new WRITE',
      'INSERT INTO tag_new SELECT * FROM tag',
      'RENAME TABLE tag TO tag_old, tag_new TO tag',
      'UNLOCK TABLES',
      'DROP TABLE tag_old',
    ])
      await a.query(statement);
    const { executed } = await primary.server.sql.content();
    assert.ok(await replica.server.sql.waitExecuted(executed, USE));
    const rows = 'SELECT id, v FROM shop.tag ORDER BY id';
    assert.equal((await query(rows)).length, 2);
    assert.deepEqual(await replica.server.sql.rows('test', rows), await query(rows));
    await eventually('the finding is gone', async () => findings.length === 0, 60_000);
    await eventually('the table is to be compared', async () => gained.length > 0);
    assert.deepEqual(gained, [{ schema: 'shop', name: 'tag' }]);
  });
});

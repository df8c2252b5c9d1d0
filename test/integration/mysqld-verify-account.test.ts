import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { compareServers } from '@radondb/mysql/rows';
import { verifyAccount } from '../../agent/src/mysqld/verify-account.ts';
import { GainedKeys } from '../../agent/src/tasks/gained-keys.ts';
import { startWorker } from '../../agent/src/workers/start-worker.ts';
import { DEADLINE_MS, findRealMysqld, NEVER } from '../support/mysqld-sandbox.ts';
import { openSingleServer } from '../support/single-server.ts';

const mysqld = await findRealMysqld();

test('a member can be compared without writing to its binlog', {
  skip: 'reason' in mysqld && mysqld.reason,
}, async (t) => {
  const server = await openSingleServer(mysqld.installation);
  t.after(() => server.close());
  const { sql } = server.member.server;
  const { password } = server.credentials.agent;
  const tls = { mode: 'VerifyCA', ca: await readFile(server.login.caFile, 'utf8') } as const;
  const login = { ...server.login, ...verifyAccount(password), tls };
  const gainedKeys = new GainedKeys();
  const gained = async () => {
    const use = { what: 'test', deadlineMs: DEADLINE_MS, signal: NEVER };
    return (await sql.write(use, (session) => gainedKeys.check(session))).map(({ name }) => name);
  };
  await server.sql('CREATE TABLE shop.old (a INT)');
  await server.sql('CREATE TABLE shop.keyed (id SERIAL PRIMARY KEY)');
  assert.deepEqual(await gained(), []);
  await server.sql('CREATE TABLE shop.quick SELECT 1 AS a');
  for (const table of ['old', 'quick'])
    await server.sql(`ALTER TABLE shop.${table} ADD id SERIAL PRIMARY KEY`);
  assert.deepEqual((await gained()).sort(), ['old', 'quick']);
  assert.deepEqual(await gained(), []);

  const before = String((await sql.content()).executed);
  const input = { source: login, targets: [{ member: 'self', login }], load: 0.5 };
  const [{ comparison }] = await startWorker('verify', input, { signal: NEVER }).done;
  assert.deepEqual([comparison.verdict, comparison.tables, comparison.rows], ['equal', 3, 1]);
  assert.equal(String((await sql.content()).executed), before);
  const plain = { ...login, tls: { mode: 'Disabled' } } as const;
  await assert.rejects(compareServers({ source: plain, target: plain }, { signal: NEVER }), /1045/);
});

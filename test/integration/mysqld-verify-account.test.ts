import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { compareServers } from '@radondb/mysql/rows';
import { GainedKeys } from '../../agent/src/features/verify/gained-keys.ts';
import { Verifier } from '../../agent/src/features/verify/verifier.ts';
import { EMPTY_CLUSTER } from '../../agent/src/ha/core/cluster-log.ts';
import { verifyAccount } from '../../agent/src/ha/mysqld/accounts/verify-account.ts';
import { startWorker } from '../../agent/src/workers/start-worker.ts';
import { DEADLINE_MS, findRealMysqld, NEVER } from '../support/mysql/mysqld-sandbox.ts';
import { openSingleServer } from '../support/mysql/single-server.ts';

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
  const use = { what: 'test', deadlineMs: DEADLINE_MS, signal: NEVER };
  const changed = async (how) =>
    (await sql.write(use, (session) => gainedKeys.check(session)))[how].map(({ name }) => name);
  const gained = () => changed('gainedKey');
  await server.sql('CREATE TABLE shop.old SELECT 1 AS a');
  await server.sql('CREATE TABLE shop.keyed (id SERIAL PRIMARY KEY)');
  assert.deepEqual(await gained(), []);
  await server.sql('CREATE TABLE shop.quick SELECT 1 AS a');
  for (const table of ['old', 'quick'])
    await server.sql(`ALTER TABLE shop.${table} ADD id SERIAL PRIMARY KEY`);
  assert.deepEqual((await gained()).sort(), ['old', 'quick']);
  assert.deepEqual(await gained(), []);

  for (const statement of [
    'CREATE DATABASE more',
    // As sysbench does it.
    'CREATE TABLE more.sbtest (id INT AUTO_INCREMENT PRIMARY KEY, k INT)',
    'INSERT INTO more.sbtest (k) VALUES (1), (2)',
    'CREATE INDEX k ON more.sbtest (k)',
    'ALTER TABLE more.sbtest ADD c INT, AUTO_INCREMENT = 9',
    'CREATE TABLE more.vacant (a INT)',
    'ALTER TABLE more.vacant ADD id SERIAL PRIMARY KEY',
    'CREATE TABLE more.later (a INT)',
    'ALTER TABLE more.later ADD id SERIAL PRIMARY KEY',
    'INSERT INTO more.later (a) VALUES (1), (2)',
    'CREATE TABLE more.filled SELECT 1 AS a',
    'ALTER TABLE more.filled ADD id SERIAL PRIMARY KEY',
    'INSERT INTO more.filled (a) VALUES (1), (2)',
  ])
    await server.sql(statement);
  assert.deepEqual(await gained(), ['filled']);
  await server.sql('CREATE TABLE more.draft SELECT 1 AS a');
  await server.sql('ALTER TABLE more.draft ADD id SERIAL PRIMARY KEY');
  await server.sql('RENAME TABLE more.draft TO more.final');
  assert.deepEqual(await gained(), ['final']);
  // This table appears in the middle of a check.
  const meanwhile = await sql.write(use, (session) =>
    gainedKeys.check({
      rows: async (query) => {
        const rows = await session.rows(query);
        if (query.includes('has_key')) {
          await server.sql('CREATE TABLE more.raced SELECT 1 AS a');
          await server.sql('ALTER TABLE more.raced ADD id SERIAL PRIMARY KEY');
        }
        return rows;
      },
    }),
  );
  assert.deepEqual([meanwhile.gainedKey, await gained()], [[], ['raced']]);
  for (const table of ['added', 'modified', 'natural_key'])
    await server.sql(`CREATE TABLE more.${table} SELECT 1 AS a`);
  await gained();
  for (const statement of [
    'ALTER TABLE more.added ADD id SERIAL PRIMARY KEY',
    'ALTER TABLE more.modified MODIFY a INT AUTO_INCREMENT PRIMARY KEY',
    'ALTER TABLE more.natural_key ADD b INT, ADD PRIMARY KEY (a)',
  ])
    await server.sql(statement);
  assert.deepEqual(await changed('numbered'), ['added']);
  const first = await sql.write(use, (session) => new GainedKeys().check(session));
  assert.ok(first.gainedKey.length > 0);
  assert.deepEqual(first.numbered, [], 'an earlier primary may have altered them');
  await server.sql('DROP TABLE more.added, more.modified, more.natural_key');
  await gained();
  await server.sql('DO SLEEP(1)');
  await server.sql('RENAME TABLE more.filled TO more.moved');
  assert.deepEqual(await changed('dropped'), []);
  await server.sql('DROP DATABASE more');
  assert.deepEqual((await changed('dropped')).sort(), [
    'final',
    'later',
    'moved',
    'raced',
    'sbtest',
    'vacant',
  ]);

  const before = String((await sql.content()).executed);
  const input = {
    source: { member: 'self', login },
    targets: [{ member: 'self', login }],
    load: 0.5,
  };
  const [{ comparison }] = await startWorker('verify', input, { signal: NEVER }).done;
  assert.deepEqual([comparison.verdict, comparison.tables, comparison.rows], ['equal', 3, 2]);
  assert.equal(String((await sql.content()).executed), before);

  const finished = (clusterId: string, checkpoint?: string) => {
    const { promise, resolve } = Promise.withResolvers();
    const voters = ['a', 'b'];
    const state = { ...EMPTY_CLUSTER, clusterId, epoch: 1, phase: 'open', config: { voters } };
    const peers = voters.map((name) => ({ name, host: login.host, mysqlPort: login.port }));
    const verifier = new Verifier({
      config: { member: 'a', peers, tls: { caFile: server.login.caFile } },
      credentials: server.credentials,
      view: { cluster: () => ({ ...state, lineage: [{ epoch: 1, primary: 'a' }] }) },
      clock: { monotonicMs: () => 0, unixMs: () => 1 },
      log: { info: ({ members }) => resolve({ ...members[0], ...verifier.report().running }) },
    });
    verifier.request({ id: 'one', loadPercent: 100, ...(checkpoint && { checkpoint }) });
    return promise;
  };
  const { checkpoint } = await finished('first');
  assert.doesNotMatch(atob(checkpoint), /shop/);
  await server.sql('INSERT INTO shop.keyed VALUES (1)');
  // The new row lies before the checkpoint, which a restore voids by changing the cluster ID.
  assert.equal((await finished('first', checkpoint)).comparison.rows, 2);
  assert.equal((await finished('restored', checkpoint)).comparison.rows, 3);

  const plain = { ...login, tls: { mode: 'Disabled' } } as const;
  await assert.rejects(compareServers({ source: plain, target: plain }, { signal: NEVER }), /1045/);
});

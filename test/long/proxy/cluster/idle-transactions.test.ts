/** With autocommit off, as in PyMySQL, every SELECT leaves a transaction open. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { DISCONNECTED } from '../../../support/mysql/disconnected.ts';
import mysql from '../../../support/mysql/mysql2.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;

test('only a transaction that runs or has changes blocks a switchover', { skip }, async (t) => {
  const demo = new DemoCluster();
  t.after(() => demo.close());
  await demo.ok('up', '--detach', '--timeout', '180s');
  await demo.sql('CREATE TABLE app.t (id INT PRIMARY KEY); INSERT INTO app.t VALUES (1)');
  const login = await demo.login();
  const begin = async (statement: string) => {
    const session = await mysql.createConnection(login);
    session.on('error', () => {});
    t.after(() => session.destroy());
    await session.query('SET autocommit=0');
    await session.query(statement);
    return session;
  };
  const idle = [
    await begin('SELECT * FROM app.t'),
    await begin('SELECT * FROM app.t WHERE id = 1 FOR UPDATE'),
  ];
  const changed = await begin('INSERT INTO app.t VALUES (2)');
  const running = await begin('SELECT * FROM app.t');
  const statement = running.query('DO SLEEP(600)');
  // A transaction counts after 10 seconds.
  await changed.query('DO SLEEP(11)');
  const { primary } = await demo.status();

  const { err } = await demo.run('switchover', 'demo');
  const named = err.matchAll(/connection (\d+) has been in a transaction for \d+ s/g);
  const ids = new Set(named.map(([, id]) => Number(id)));
  assert.deepEqual(ids, new Set([changed.threadId, running.threadId]), err);
  assert.equal(err.match(/refused/g).length, 1, err);

  await changed.query('COMMIT');
  await changed.query(`KILL QUERY ${running.threadId}`);
  await statement;
  await demo.ok('switchover', 'demo');
  assert.notEqual((await demo.status()).primary, primary);
  // They must not continue on the new primary without their snapshots and locks.
  for (const session of idle) await assert.rejects(session.query('SELECT 1'), DISCONNECTED);
  assert.equal(await demo.sql('SELECT COUNT(*) FROM app.t'), '2');
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CommitDelay } from '../../../agent/src/ha/mysqld/sql/commit-delay.ts';
import {
  DEADLINE_MS,
  eventually,
  findRealMysqld,
  openMysqldSandbox,
} from '../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();

test('the commit delay holds up clients and not the liveness check, and is restored', {
  skip: found.reason,
}, async (t) => {
  const myCnf = ['binlog_group_commit_sync_delay=70', 'binlog_group_commit_sync_no_delay_count=1'];
  const sandbox = await openMysqldSandbox(found.installation, { myCnf });
  t.after(() => sandbox.close());
  const [member] = await sandbox.cluster(['a']);
  const { server } = member;
  const { user, password } = sandbox.credentials.application;
  const client = await member.client(user, password);
  await client.query('CREATE TABLE shop.t (id INT PRIMARY KEY)');
  const seen = async () => (await server.sql.observe(DEADLINE_MS)).groupCommit;
  const delay = new CommitDelay();

  await delay.set(server, 25, await seen());
  assert.deepEqual(await seen(), { delayUs: 25_070, noDelayCount: 0 });
  await delay.set(server, 1_000, await seen());
  assert.deepEqual(await seen(), { delayUs: 1_000_000, noDelayCount: 0 });

  let committed = 0;
  const insert = async (id) => {
    await client.query(`INSERT INTO shop.t VALUES (${id})`);
    committed += 1;
  };
  const inserts = Promise.all([1, 2, 3, 4].map(insert));
  await eventually('the first commit', async () => committed > 0);
  // If each of them waited for a group commit, the inserts would finish first.
  for (let ping = 0; ping < 5; ping += 1) await server.sql.ping(DEADLINE_MS);
  assert.ok(committed < 4);
  await inserts;

  await delay.set(server, 0, await seen());
  assert.deepEqual(await seen(), { delayUs: 70, noDelayCount: 1 });
});

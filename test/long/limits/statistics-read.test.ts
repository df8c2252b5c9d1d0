/** A read that has stored expired table statistics shows the commit stage until it ends. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Sessions } from '@radondb/mysql/client';
import { sampleMemory } from '../../../agent/src/features/memory/session-memory.ts';
import {
  eventually,
  findRealMysqld,
  openMysqldSandbox,
} from '../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found && found.reason;

test('the guards of disk and memory do not take such a read for a commit', { skip }, async (t) => {
  const sandbox = await openMysqldSandbox(found.installation);
  const { agent, application } = sandbox.credentials;
  let sessions: Sessions;
  t.after(async () => {
    sessions?.close();
    await sandbox.close();
  });
  const [member] = await sandbox.cluster(['a']);
  sessions = new Sessions({ ...member.config.listen.admin, ...agent });
  const client = await member.client(application.user, application.password);
  await client.query('CREATE TABLE shop.t (id INT PRIMARY KEY)');
  const slow = `select SUM(table_rows), SUM(BENCHMARK(2e9, SHA2(table_name, 256)))
    FROM information_schema.tables WHERE table_schema = 'shop'`;
  client.query(slow).catch(() => {});
  const { sql } = member.server;
  await eventually('it shows the stage', async () => (await sql.observe()).committing.length > 0);
  const use = { what: 'sample', deadlineMs: 20_000 };
  const sample = await sessions.use(use, (session) => sampleMemory(session, () => 0));
  const isGuarded = sample.sessions.some(({ id }) => id === client.threadId);
  assert.deepEqual([isGuarded, await sql.areCommitsStalled()], [true, false]);
});

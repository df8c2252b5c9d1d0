import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aMysql, PASSWORD, USER } from '../../agent/test/proxy/fake-mysql.ts';
import { until } from '../../agent/test/proxy/fakes.ts';
import { Sessions } from '../src/client/sessions.ts';

test('what was asked of a mysqld that has ended fails at once, not at its deadline', async (t) => {
  const server = await aMysql('one');
  const { host, port } = server.target;
  const sessions = new Sessions({ host, port, user: USER, password: PASSWORD });
  t.after(async () => {
    sessions.close();
    await server.close();
  });
  const use = { what: 'wait', deadlineMs: 3_600_000 };
  const hangs = sessions.use(use, async (session) => await session.execute('HANG'));
  const isRejected = assert.rejects(hangs, { code: 'MYSQL_UNREACHABLE' });
  await until('it was asked', () => server.said.includes('HANG'));
  // Its end is heard of before the connection's: the driver then says nothing of that.
  sessions.reset();
  await isRejected;
});

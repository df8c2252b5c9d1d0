/** For an unknown user, MySQL 8.4 picks a random plugin, and reports error 1524 if that is not loaded. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { it } from 'node:test';
import { tryLogin } from '../agent/src/ha/logins/try-login.ts';
import { connectToPrimary } from '../cli/src/transfer/connection.ts';
import { checkSource } from '../lib/migration/src/check/check-source.ts';
import { initialErrorPacket } from '../lib/proxy/src/protocol/error-packet.ts';
import { isInterruption } from '../lib/transfer/src/tables/live.ts';

/** The server refuses the first connection with error 1524, and the others with error 1040. */
async function aLogin(t) {
  const errors = [initialErrorPacket(1524, "Plugin 'mysql_native_password' is not loaded")];
  const server = createServer((socket) => {
    socket.on('error', () => {}).resume();
    socket.end(errors.pop() ?? initialErrorPacket(1040, 'Too many connections'));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const { port } = server.address();
  return { host: '127.0.0.1', port, user: 'nobody', password: 'x', caFile: '/dev/null' };
}

it('a member does not take an unknown user for a server that refuses everyone', async (t) => {
  assert.deepEqual(await tryLogin(await aLogin(t)), { kind: 'busy', isOfAccount: true });
});

it('the restore of a table tries again until the account has been created', async (t) => {
  await assert.rejects(connectToPrimary(await aLogin(t)), isInterruption);
});

it('the check of a migration source advises to check the user', async (t) => {
  const { findings } = await checkSource({ ...(await aLogin(t)), tls: { mode: 'Disabled' } }, {});
  assert.match(findings[0].fix, /Check that the user exists/);
});

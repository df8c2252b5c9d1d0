import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { tryLogin } from '../src/ha/logins/try-login.ts';

/** The first packet of a server that has every capability, and therefore offers TLS. */
function greeting(): Buffer {
  const payload = Buffer.from(
    `\n9.7.0\0\x01\0\0\0${'s'.repeat(8)}\0\xff\xff\xff\x02\0\xff\xdf\x15${'\0'.repeat(10)}` +
      `${'s'.repeat(12)}\0caching_sha2_password\0`,
    'latin1',
  );
  return Buffer.concat([Buffer.from([payload.length, 0, 0, 0]), payload]);
}

const FAULTS: Record<string, (socket: Socket) => void> = {
  'closes after its greeting': (socket) => socket.end(),
  'resets after its greeting': (socket) => socket.resetAndDestroy(),
  'closes during the TLS handshake': (socket) => socket.once('data', () => socket.end()),
  'resets during the TLS handshake': (socket) =>
    socket.once('data', () => socket.resetAndDestroy()),
  'is silent during the TLS handshake': (socket) => socket.resume(),
};

describe('a trial login', () => {
  for (const [name, fault] of Object.entries(FAULTS)) {
    it(`is unanswered, and throws nothing later, if the server ${name}`, async (t) => {
      const server = createServer((socket) => {
        t.after(() => socket.destroy());
        socket.on('error', () => {}).write(greeting(), () => fault(socket));
      });
      await once(server.listen(0, '127.0.0.1'), 'listening');
      t.after(() => server.close());
      const { port } = server.address() as AddressInfo;
      const login = { host: '127.0.0.1', port, user: 'u', password: 'p', caFile: '/dev/null' };
      assert.equal((await tryLogin(login)).kind, 'unanswered');
      await sleep(50);
    });
  }
});

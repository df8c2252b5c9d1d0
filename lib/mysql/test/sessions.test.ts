import assert from 'node:assert/strict';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { aMysql, PASSWORD, USER } from '../../proxy/test/fake-mysql.ts';
import { until } from '../../proxy/test/fakes.ts';
import { Sessions } from '../src/client/sessions.ts';

async function aPool(t) {
  const server = await aMysql('one');
  const { host, port } = server.target;
  const sessions = new Sessions({ host, port, user: USER, password: PASSWORD });
  t.after(async () => {
    sessions.close();
    await server.close();
  });
  return { server, sessions };
}

test('a pending statement fails immediately when mysqld exits', async (t) => {
  const { server, sessions } = await aPool(t);
  const use = { what: 'wait', deadlineMs: 3_600_000 };
  const hangs = sessions.use(use, async (session) => await session.execute('HANG'));
  const isRejected = assert.rejects(hangs, { code: 'MYSQL_UNREACHABLE' });
  await until('it was asked', () => server.said.includes('HANG'));
  // The exit is noticed before the connection closes, so the driver reports nothing.
  sessions.reset();
  await isRejected;
});

test('a login that mysqld ends at connect_timeout is repeated', async (t) => {
  const server = await aMysql('one');
  let logins = 0;
  const front = createServer((socket) => {
    socket.on('error', () => {});
    const error = Buffer.from(
      '\xff\x87\x04#08S01Got timeout reading communication packets',
      'latin1',
    );
    if (++logins === 1) socket.end(Buffer.from([error.length, 0, 0, 0, ...error]));
    else socket.pipe(connect(server.target).on('error', () => {})).pipe(socket);
  }).listen(0, '127.0.0.1');
  await once(front, 'listening');
  const { port } = front.address();
  const sessions = new Sessions({ host: '127.0.0.1', port, user: USER, password: PASSWORD });
  t.after(async () => {
    sessions.close();
    front.close();
    await server.close();
  });
  await sessions.warm(60_000);
  assert.equal(logins, 2);
});

test('concurrent uses share the open connection while logins are blocked', async (t) => {
  const server = await aMysql('one');
  let logins = 0;
  const front = createServer((socket) => {
    socket.on('error', () => {});
    t.after(() => socket.destroy());
    if (++logins === 1) socket.pipe(connect(server.target).on('error', () => {})).pipe(socket);
  }).listen(0, '127.0.0.1');
  await once(front, 'listening');
  const { port } = front.address();
  const sessions = new Sessions({ host: '127.0.0.1', port, user: USER, password: PASSWORD });
  t.after(async () => {
    sessions.close();
    front.close();
    await server.close();
  });
  await sessions.warm(60_000);
  await Promise.all([1, 2, 3].map(() => sessions.warm(10_000)));
  assert.equal(server.said.filter((sql) => sql === 'SELECT 1').length, 4);
  t.mock.timers.enable({ apis: ['setTimeout'] });
  for (let round = 0; round < 5; round += 1)
    await Promise.all([1, 2, 3].map(() => sessions.warm(10_000)));
  t.mock.timers.reset();
  assert.equal(logins, 3, 'blocked logins do not pile up');
});

test('a connection does not keep the closed ones in memory', async (t) => {
  const { server, sessions } = await aPool(t);
  const use = (work) => sessions.use({ what: 'use', deadlineMs: 60_000 }, work);
  const isSetup = (sql) => sql.startsWith('SET SESSION');
  const isOpen = (socket) => socket.deref()?.closed === false;
  // A connection refers to its socket, so a socket that is freed shows that its connection is too.
  const sockets = [];
  const onSocket = ({ socket }) => sockets.push(new WeakRef(socket));
  subscribe('net.client.socket', onSocket);
  t.after(() => unsubscribe('net.client.socket', onSocket));
  await sessions.warm(60_000);
  for (let round = 1; round <= 20; round += 1) {
    // The second use starts a login, but gets the connection of the first, and closes it.
    const returns = use(async () => {});
    const closes = use(async () => {
      await until('the login', () => server.said.filter(isSetup).length > round);
      throw new Error('close it');
    });
    await Promise.all([returns, assert.rejects(closes, /close it/)]);
  }
  assert.ok(sockets.length > 20);
  await until('they are closed', () => sockets.filter(isOpen).length <= 3);
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc');
  await until('they are freed', () => {
    collectGarbage();
    return sockets.filter((socket) => socket.deref()).length <= 3;
  });
});

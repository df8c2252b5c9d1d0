import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import mysql, { type Connection, type RowDataPacket } from '../../../test/support/mysql/mysql2.ts';
import { createProxy, PROXY_DEFAULTS, type ProxyOptions, type TcpProxy } from '../src/proxy.ts';
import { RouteTable } from '../src/route-table.ts';
import { aMysql, type FakeMysql, PASSWORD, USER } from './fake-mysql.ts';
import { aRoute, HOST, SILENT, until } from './fakes.ts';

interface World {
  readonly proxy: TcpProxy;
  readonly routes: RouteTable;
  readonly old: FakeMysql;
  readonly next: FakeMysql;
  readonly client: Connection;
  readonly port: number;
  ask(): Promise<string>;
}

/** A client on `old`, the primary of epoch 1. */
async function aWorld(t: TestContext, options: Partial<ProxyOptions> = {}): Promise<World> {
  const [old, next] = [await aMysql('old'), await aMysql('next')];
  const routes = new RouteTable(aRoute({ primary: old.target }));
  const accounts = {
    passwordOf: async (user: string) => (user === USER ? PASSWORD : null),
    authority: async () => '',
  };
  const listen = { host: HOST, port: 0 };
  const proxy = createProxy({
    listen,
    kind: 'primary',
    routes,
    log: SILENT,
    accounts,
    ...options,
  });
  const { port } = await proxy.start();
  const client = await mysql.createConnection({ host: HOST, port, user: USER, password: PASSWORD });
  client.on('error', () => {});
  t.after(async () => {
    client.destroy();
    await proxy.close();
    await Promise.all([old.close(), next.close()]);
  });
  const ask = async (): Promise<string> => {
    const [rows] = await client.query<RowDataPacket[]>('SELECT who');
    return String(rows[0]?.['value']);
  };
  assert.equal(await ask(), 'old');
  return { proxy, port, routes, old, next, client, ask };
}

const announced = ({ old }: World) => aRoute({ primary: old.target, handsOver: true });
const moved = ({ next }: World) => aRoute({ epoch: 2, primary: next.target });

test('an idle session leaves when the hand-over is announced, and a statement that comes meanwhile is answered by the next primary', async (t) => {
  const world = await aWorld(t);
  const { routes, old, next, ask, proxy } = world;
  routes.set(announced(world));
  await until('it has left', () => old.sockets.size === 0);
  const answer = ask();
  await until('it waits', () => proxy.counters().waiting === 1);
  routes.set(aRoute({ epoch: 2, open: false }));
  routes.set(moved(world));
  assert.equal(await answer, 'next');
  assert.equal(next.said.filter((sql) => sql === 'SELECT who').length, 1);
  assert.equal(old.said.filter((sql) => sql === 'SELECT who').length, 1, 'only the one before');
  assert.deepEqual([proxy.counters().moved, proxy.counters().cutOff], [1, 0]);
});

test('a draining proxy lets open transactions finish', async (t) => {
  const world = await aWorld(t);
  const { client, old, proxy, port } = world;
  const idle = await mysql.createConnection({ host: HOST, port, user: USER, password: PASSWORD });
  const left = new Promise<NodeJS.ErrnoException>((resolve) => idle.once('error', resolve));
  await client.query('BEGIN');
  const drained = proxy.drain(10_000);
  assert.equal((await left).code, 'PROTOCOL_CONNECTION_LOST');
  assert.equal(await world.ask(), 'old');
  await client.query('COMMIT');
  await drained;
  assert.deepEqual([old.sockets.size, proxy.counters().cutOff], [0, 0]);
});

test('passwords are cached on the replicas before a switchover', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const world = await aWorld(t);
  const { routes, old, next } = world;
  const replicas = [next.target];
  routes.set(aRoute({ primary: old.target, replicas }));
  assert.equal(next.accepted, 0);
  t.mock.timers.tick(1_000);
  await until('it was met', () => next.accepted === 1);
});

test('passwords are cached again on a replica that rejoins the route', async (t) => {
  const { routes, old, next } = await aWorld(t);
  const primary = old.target;
  for (const times of [1, 2]) {
    routes.set(aRoute({ primary, replicas: [next.target] }));
    await until('it was met', () => next.accepted === times);
    routes.set(aRoute({ primary }));
  }
});

test('a password is not looked up before a server has accepted the login', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const asked: string[] = [];
  const passwordOf = async (user: string) => {
    asked.push(user);
    return await Promise.resolve(null);
  };
  const accounts = { passwordOf, authority: async () => '' };
  const { routes, old, next, port } = await aWorld(t, { accounts });
  old.isSilent = true;
  const stranger = mysql.createConnection({ host: HOST, port, user: 'guest', password: PASSWORD });
  stranger.catch(() => {});
  await until('it has asked', () => old.users.includes('guest'));
  routes.set(aRoute({ primary: old.target, replicas: [next.target] }));
  t.mock.timers.tick(1_000);
  assert.deepEqual(asked, [USER]);
});

test('a running statement is never replayed: its connection is cut when the epoch ends', async (t) => {
  const world = await aWorld(t);
  const { routes, client, old, next, proxy } = world;
  const hangs = assert.rejects(client.query('HANG'), /Connection lost|ECONNRESET/);
  await until('it is said', () => old.said.includes('HANG'));
  routes.set(announced(world));
  routes.set(moved(world));
  await hangs;
  assert.equal(proxy.counters().cutOff, 1);
  assert.equal(next.accepted, 0);
});

test('an open transaction goes on until it ends, then its session leaves', async (t) => {
  const world = await aWorld(t);
  const { routes, client, old, ask } = world;
  await client.query('BEGIN');
  routes.set(announced(world));
  assert.equal(await ask(), 'old');
  await client.query('COMMIT');
  await until('it has left', () => old.sockets.size === 0);
  routes.set(moved(world));
  assert.equal(await ask(), 'next');
});

test('a statement that was prepared on one server is executed once, on the next', async (t) => {
  const world = await aWorld(t);
  const { routes, client, old, next } = world;
  const statement = await client.prepare('DO 1');
  routes.set(announced(world));
  const executed = statement.execute([]);
  await until('it has left', () => old.sockets.size === 0);
  routes.set(moved(world));
  await executed;
  const own = ({ said }) => said.filter((sql) => sql === 'DO 1' || sql === 'EXECUTE');
  assert.deepEqual([own(old), own(next)], [['DO 1'], ['DO 1', 'EXECUTE']]);
});

test('without an announcement a connection is cut at once, idle or not: nothing changes in a failover', async (t) => {
  const world = await aWorld(t);
  const { routes, client, next, proxy } = world;
  const lost = new Promise((resolve) => client.once('error', resolve));
  routes.set(moved(world));
  await lost;
  assert.deepEqual([proxy.counters().cutOff, next.accepted], [1, 0]);
});

test('a new connection waits for the next primary while the old one hands over', async (t) => {
  const world = await aWorld(t);
  const { routes, old, proxy, port } = world;
  routes.set(announced(world));
  const opened = mysql.createConnection({
    host: HOST,
    port,
    user: USER,
    password: PASSWORD,
  });
  await until('both wait', () => proxy.counters().waiting === 2);
  assert.equal(old.accepted, 1);
  routes.set(moved(world));
  (await opened).destroy();
});

test('a connection that the old primary has not greeted waits for the next primary', async (t) => {
  const world = await aWorld(t);
  const { routes, old, proxy, port } = world;
  old.isShy = true;
  const opened = mysql.createConnection({ host: HOST, port, user: USER, password: PASSWORD });
  await until('they are joined', () => old.accepted === 2 && proxy.counters().active === 2);
  routes.set(announced(world));
  await until('both have left', () => old.sockets.size === 0);
  assert.equal(proxy.counters().waiting, 2);
  routes.set(moved(world));
  const client = await opened;
  const [rows] = await client.query<RowDataPacket[]>('SELECT who');
  assert.equal(rows[0]?.['value'], 'next');
  client.destroy();
});

test('a query about the previous statement fails after a move', async (t) => {
  const world = await aWorld(t);
  const { routes, old, next, client } = world;
  routes.set(announced(world));
  await until('it has left', () => old.sockets.size === 0);
  routes.set(moved(world));
  await assert.rejects(client.query('SHOW WARNINGS'), /last statement is unknown/);
  assert.ok(!next.said.includes('SHOW WARNINGS'));
});

test('a query about the previous statement fails after a move and a ping', async (t) => {
  const world = await aWorld(t);
  const { routes, old, client } = world;
  routes.set(announced(world));
  await until('it has left', () => old.sockets.size === 0);
  routes.set(moved(world));
  await client.ping();
  await assert.rejects(client.query('SELECT FOUND_ROWS()'), /last statement is unknown/);
});

test('a client that is expected to ask about its last statement gets the answer before it moves', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const world = await aWorld(t);
  const { routes, client, old } = world;
  const statements = ['SELECT SQL_CALC_FOUND_ROWS 1', 'SELECT FOUND_ROWS()'];
  const { length } = old.said;
  await client.query(statements[0]);
  routes.set(announced(world));
  await client.query(statements[1]);
  await until('it has left', () => old.sockets.size === 0);
  assert.deepEqual(old.said.slice(length, length + 2), statements);
});

test('a session that the replicas’ endpoint has brought to the primary goes to the next one', async (t) => {
  const world = await aWorld(t, { kind: 'replicas' });
  const { routes, old, next, ask } = world;
  const replica = await aMysql('replica');
  t.after(async () => await replica.close());
  const replicas = [replica.target];
  routes.set(aRoute({ primary: old.target, handsOver: true, replicas }));
  await until('it has left', () => old.sockets.size === 0);
  const answer = ask();
  routes.set(aRoute({ epoch: 2, primary: next.target, replicas }));
  assert.equal(await answer, 'next');
});

test('a prepared query about the previous statement fails after a move', async (t) => {
  const world = await aWorld(t);
  const { routes, old, next, client } = world;
  routes.set(announced(world));
  await until('it has left', () => old.sockets.size === 0);
  routes.set(moved(world));
  await assert.rejects(client.execute('SELECT ROW_COUNT()'), /last statement is unknown/);
  assert.ok(!next.said.includes('EXECUTE'));
});

test('a session does not move between preparing and executing a query about the previous statement', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const world = await aWorld(t);
  const question = await world.client.prepare('SELECT FOUND_ROWS()');
  world.routes.set(announced(world));
  const answer = question.execute([]);
  await until('it has left', () => world.old.sockets.size === 0);
  world.routes.set(moved(world));
  await answer;
  assert.ok(world.old.said.includes('EXECUTE'));
});

test('a held statement is discarded when its client disconnects', async (t) => {
  const world = await aWorld(t);
  const { routes, next, client, proxy } = world;
  routes.set(announced(world));
  client.query('INSERT').catch(() => {});
  await until('it waits', () => proxy.counters().waiting === 1);
  client.destroy();
  await until('it is gone', () => proxy.counters().waiting === 0);
  routes.set(moved(world));
  assert.deepEqual([next.accepted, proxy.counters().unmoved['NoServer']], [0, 0]);
});

test('a statement is prepared on the next server once, and only when it is used', async (t) => {
  const world = await aWorld(t);
  const { routes, client, old, next } = world;
  const [, used] = [await client.prepare('DO 1'), await client.prepare('DO 2')];
  routes.set(announced(world));
  await until('it has left', () => old.sockets.size === 0);
  routes.set(moved(world));
  await used.execute([]);
  await used.execute([]);
  assert.deepEqual(next.said.slice(-3), ['DO 2', 'EXECUTE', 'EXECUTE']);
  assert.ok(!next.said.includes('DO 1'));
});

test('a session that was used recently does not leave ahead of a switchover', async (t) => {
  const { routes, old, ask } = await aWorld(t, { idleMs: 3_600_000 });
  routes.set(aRoute({ primary: old.target, idleSessionsLeave: true }));
  assert.deepEqual([await ask(), await ask(), old.logins], ['old', 'old', 1]);
});

test('a session that left waits for the next primary as long as a new connection', () => {
  assert.equal(PROXY_DEFAULTS.holdMs, PROXY_DEFAULTS.waitMs);
});

test('when no primary opens in time, a waiting statement gets an error that says it was not carried out', async (t) => {
  const world = await aWorld(t, { holdMs: 50 });
  const { routes, ask } = world;
  routes.set(announced(world));
  await assert.rejects(ask(), { errno: 1053, sqlState: '08S01' });
});

test('a next primary that refuses the account is not asked again', async (t) => {
  const world = await aWorld(t);
  const { routes, next, ask, old } = world;
  next.refuses = Buffer.concat([Buffer.from([0xff, 0x15, 0x04]), Buffer.from('#28000Denied')]);
  routes.set(announced(world));
  await until('it has left', () => old.sockets.size === 0);
  const answer = assert.rejects(ask(), /Denied/);
  routes.set(moved(world));
  await answer;
  assert.equal(next.accepted, 1);
});

test('a session whose active roles cannot be restored does not move', async (t) => {
  const world = await aWorld(t);
  const { routes, old, next, ask, proxy } = world;
  next.roles = '`reader`@`%`';
  routes.set(announced(world));
  await until('it has left', () => old.sockets.size === 0);
  const answer = assert.rejects(ask(), {
    errno: 1053,
    message: /different roles/,
  });
  routes.set(moved(world));
  await answer;
  assert.deepEqual([next.accepted, proxy.counters().moved], [1, 0]);
});

test('a login is retried while the new primary temporarily refuses it', async (t) => {
  const world = await aWorld(t);
  const { routes, next, ask } = world;
  next.refuses = Buffer.concat([Buffer.from([0xff, 0xd8, 0x0b]), Buffer.from('#HY000Offline')]);
  routes.set(announced(world));
  routes.set(aRoute({ primary: world.old.target, handsOver: true, replicas: [next.target] }));
  await until('it has left', () => world.old.sockets.size === 0);
  const answer = ask();
  routes.set(moved(world));
  await until('it was refused', () => next.accepted > 1);
  next.refuses = null;
  assert.equal(await answer, 'next');
});

test('a client that leaves after many moves leaves its last server, and nothing was added to its socket', async (t) => {
  const world = await aWorld(t);
  const { routes, old, next, ask, client, proxy } = world;
  const warnings: Error[] = [];
  const warned = (warning: Error): void => void warnings.push(warning);
  process.on('warning', warned);
  t.after(() => process.off('warning', warned));
  for (let epoch = 1; epoch < 16; epoch += 1) {
    const [from, to] = epoch % 2 === 1 ? [old, next] : [next, old];
    routes.set(aRoute({ epoch, primary: from.target, handsOver: true }));
    await until('it has left', () => from.sockets.size === 0);
    routes.set(aRoute({ epoch: epoch + 1, primary: to.target }));
    assert.equal(await ask(), to === old ? 'old' : 'next');
  }
  client.destroy();
  await until('it is gone', () => old.sockets.size + next.sockets.size === 0);
  await until('its link, too', () => proxy.counters().active === 0);
  assert.deepEqual(warnings, []);
});

test('a disconnect during a move also closes the new session', async (t) => {
  for (let turn = 0; turn < 20; turn += 1) {
    const world = await aWorld(t);
    const { routes, old, next, client, proxy } = world;
    routes.set(announced(world));
    if (turn % 2 === 0) client.destroy();
    await until('it has left', () => old.sockets.size === 0);
    routes.set(moved(world));
    // At another moment of the login each time.
    for (let i = 0; i < turn; i += 1) await new Promise((resolve) => setImmediate(resolve));
    client.destroy();
    await until('nobody is there', () => {
      const { active, waiting } = proxy.counters();
      return next.sockets.size + active + waiting === 0;
    });
  }
});

test('an account that the server answers with errors alone keeps its connection', async (t) => {
  const { old, port } = await aWorld(t);
  old.isExpired = true;
  const client = await mysql.createConnection({ host: HOST, port, user: USER, password: PASSWORD });
  for (let turn = 0; turn < 2; turn += 1)
    await assert.rejects(client.query('SELECT 1'), { errno: 1820 });
  client.destroy();
});

test('a session skips a primary that is replaced during the login', async (t) => {
  const world = await aWorld(t);
  const { routes, old, next, ask } = world;
  next.isSilent = true;
  routes.set(announced(world));
  await until('it has left', () => old.sockets.size === 0);
  const answer = ask();
  routes.set(moved(world));
  await until('it logs in', () => next.accepted === 1);
  routes.set(aRoute({ epoch: 3, open: false }));
  await until('it has given up', () => next.sockets.size === 0);
  routes.set(aRoute({ epoch: 3, primary: old.target }));
  assert.equal(await answer, 'old');
  assert.deepEqual(next.said, []);
});

import assert from 'node:assert/strict';
import { BlockList } from 'node:net';
import { test } from 'node:test';
import { admits, NEUTRAL_ADDRESS } from '@radondb/api';
import { RELAY_PORT } from '@radondb/api/agent-protocol';
import * as fc from 'fast-check';
import { approach } from '../../../lib/proxy/src/backend.ts';
import { HostRestrictions } from '../../../lib/proxy/src/host-restrictions.ts';
import { createProxy } from '../../../lib/proxy/src/proxy.ts';
import { RouteTable } from '../../../lib/proxy/src/route-table.ts';
import { aMysql, PASSWORD, USER } from '../../../lib/proxy/test/fake-mysql.ts';
import {
  aClient,
  aDeadTarget,
  aRoute,
  aServer,
  HOST,
  SILENT,
  until,
} from '../../../lib/proxy/test/fakes.ts';
import mysql from '../../../test/support/mysql/mysql2.ts';
import { startRelay } from '../../src/ha/proxy/relay.ts';

const SEED = { seed: 36, numRuns: 500 };

test('a network admits the addresses that it contains, in both notations', async () => {
  await fc.assert(
    fc.property(fc.ipV4(), fc.ipV4(), fc.integer({ min: 1, max: 32 }), (base, other, bits) => {
      const network = new BlockList();
      network.addSubnet(base, bits);
      const mask = [0, 8, 16, 24].map((it) => 256 - 2 ** Math.min(8, Math.max(0, it + 8 - bits)));
      const first = mask.map((it, at) => it & base.split('.')[at]).join('.');
      for (const address of [base, other, base.replace(/\d+$/, '77')])
        for (const suffix of [bits, mask.join('.')]) {
          assert.equal(admits(`${first}/${suffix}`, address), network.check(address), first);
          // MySQL masks only the client's address, so a pattern with host bits admits nobody.
          if (base !== first) assert.equal(admits(`${base}/${suffix}`, address), false, base);
        }
    }),
    SEED,
  );
  assert.equal(admits('10.0.0.0/8', 'fd00::1'), false);
});

test('wildcards match as in LIKE', async () => {
  const text = (...units) => fc.string({ unit: fc.constantFrom(...units), maxLength: 7 });
  await fc.assert(
    fc.property(text('1', 'F', ':', '%', '_'), text('1', 'f', ':'), (pattern, address) => {
      const like = new RegExp(`^${pattern.replaceAll('%', '.*').replaceAll('_', '.')}$`, 'i');
      assert.equal(admits(pattern, address), pattern === '' || like.test(address));
    }),
    SEED,
  );
  assert.equal(admits('10.0.0.\\%', '10.0.0.1'), false);
});

test('a client is relayed only if the proxy matches a host that the client does not', () => {
  const [pod, local] = [{ host: '10.244.1.5' }, { host: '127.3.0.1' }];
  const relayed = { ...pod, isRelayed: true };
  assert.deepEqual(approach(pod, '192.168.0.7', []), pod);
  assert.deepEqual(approach(pod, '10.244.2.9', ['10.0.0.0/8', '10.244.%']), pod);
  assert.deepEqual(approach(pod, '10.77.0.1', ['10.0.0.0/8', '10.244.%']), relayed);
  assert.deepEqual(approach(pod, '127.0.0.1', ['10.0.0.0/8']), relayed);
  assert.equal(approach(pod, '10.244.2.9', undefined), null);
  assert.deepEqual(approach(local, '127.0.0.9', undefined), { ...local, from: '127.0.0.9' });
});

test('a member that cannot be asked keeps its last answer', async (t) => {
  let isDown = false;
  let failed = false;
  const hosts = new HostRestrictions({
    routes: new RouteTable(),
    members: () => ['new', 'silent'],
    readHosts: async () => ['%', '', 'localhost', '10.244.%', '192.168.%'],
    ask: async (member) => {
      failed ||= isDown;
      if (member === 'silent' || isDown) throw new Error('ECONNREFUSED');
      return await hosts.answer('::ffff:10.244.1.5');
    },
  });
  const stop = new AbortController();
  t.after(() => stop.abort());
  void hosts.run(stop.signal);
  await until('an answer', () => hosts.patternsOn('new') !== undefined);
  isDown = true;
  await until('a failed request', () => failed);
  await new Promise(setImmediate);
  const known = ['new', 'silent'].map((it) => hosts.patternsOn(it));
  assert.deepEqual(known, [['10.244.%'], undefined]);
});

test('a member is asked again when its revision changes, and is polled without one', async (t) => {
  const asked = { new: 0, old: 0 };
  let accounts = ['%'];
  const hosts = new HostRestrictions({
    routes: new RouteTable(),
    members: () => ['new', 'old'],
    readHosts: async () => accounts,
    revisionOf: (member) => (member === 'new' ? hosts.revision : undefined),
    ask: async (member) => {
      asked[member] += 1;
      return await hosts.answer('10.244.1.5');
    },
  });
  await hosts.answer('');
  void hosts.run(t.signal);
  await until('a second round', () => asked.old > 1);
  assert.equal(asked.new, 1);
  accounts = ['10.%'];
  await until('the new host', () => hosts.patternsOn('new')?.[0] === '10.%');
});

/**
 * A proxy whose address matches `patterns`, and the relay of `target`. The route has the IPv6 form
 * of loopback addresses, so that the proxy treats them like those of pods.
 */
async function aWorld(t, target, patterns) {
  const listeners = new Set();
  const state = { patterns, neutral: [] };
  const hosts = {
    patternsOn: () => state.patterns,
    admitting: () => state.neutral,
    subscribe: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
  const config = { member: target.member, listen: { mysql: target, primaryProxy: target } };
  const relay = await startRelay({ config, hosts, log: SILENT });
  const routes = new RouteTable(aRoute({ primary: { ...target, host: `::ffff:${HOST}` } }));
  const accounts = { passwordOf: async () => PASSWORD, authority: async () => '' };
  const listen = { host: HOST, port: 0 };
  const proxy = createProxy({ listen, kind: 'primary', routes, hosts, accounts, log: SILENT });
  const { port } = await proxy.start();
  t.after(() => Promise.all([proxy.close(), relay.close()]));
  const change = (fields) => {
    Object.assign(state, fields);
    for (const listener of listeners) listener();
  };
  return { port, proxy, routes, change };
}

const sources = (server) => [...server.sockets].map((it) => it.remoteAddress);

test('a client waits until the patterns are known, and then reaches mysqld from the neutral address', async (t) => {
  const server = await aServer('a');
  t.after(() => server.close());
  const { port, proxy, change } = await aWorld(t, server.target, undefined);
  const client = aClient(port);
  await until('it waits', () => proxy.counters().waiting === 1);
  assert.equal(server.accepted, 0);
  change({ patterns: ['10.%'] });
  await client.heard('hello from a');
  assert.deepEqual(sources(server), [NEUTRAL_ADDRESS]);

  change({ neutral: ['127.%'] });
  assert.equal(await client.ended, 'ECONNRESET');
  await aClient(port).heard("the account host '127.%' includes 127.255.255.254");
  assert.equal(server.accepted, 1);
});

test('a new restriction moves or closes only the connections that it concerns', async (t) => {
  const server = await aMysql('a');
  t.after(() => server.close());
  const { port, proxy, change } = await aWorld(t, server.target, []);
  const login = { host: HOST, port, user: USER, password: PASSWORD };
  const [idle, busy] = [await mysql.createConnection(login), await mysql.createConnection(login)];
  idle.on('error', () => {});
  const closed = new Promise((resolve) => busy.once('error', resolve));
  await busy.query('BEGIN');
  change({ patterns: ['127.0.0.%'] });
  await idle.query('SELECT who');
  assert.deepEqual([proxy.counters().moved, sources(server)], [0, [HOST, HOST]]);

  change({ patterns: ['10.%'] });
  assert.match((await closed).code, /ECONNRESET|PROTOCOL_CONNECTION_LOST/);
  await idle.query('SELECT who');
  await until('only the moved one is left', () => server.sockets.size === 1);
  assert.deepEqual(sources(server), [NEUTRAL_ADDRESS]);
});

test('a relayed client whose mysqld is down waits for the next primary', async (t) => {
  const next = await aServer('next');
  t.after(() => next.close());
  const { port, proxy, routes } = await aWorld(t, await aDeadTarget('dead'), ['10.%']);
  const client = aClient(port);
  await until('the relay has it', () => proxy.counters().active === 1);
  routes.set(aRoute({ epoch: 2, primary: next.target }));
  await client.heard('hello from next');
});

test('the relay lets mysqld close first, so that no port of the pod stays in TIME_WAIT', async (t) => {
  const server = await aServer('a', { onSocket: (socket) => socket.resume() });
  t.after(() => server.close());
  const { port, proxy } = await aWorld(t, server.target, ['10.%']);
  const [polite, silent] = [aClient(port), aClient(port)];
  await Promise.all([polite.heard('hello'), silent.heard('hello')]);
  t.mock.timers.enable({ apis: ['setTimeout'] });
  polite.socket.end('quit');
  silent.socket.end();
  const quitting = () => [...server.sockets].find((it) => it.bytesRead > 0);
  await until('mysqld has the last packet', () => quitting() !== undefined);
  for (let turn = 0; turn < 100; turn += 1) await new Promise(setImmediate);
  assert.deepEqual(server.ends, []);

  quitting().end();
  assert.equal(await polite.ended, 'end');
  await until('it is closed', () => server.sockets.size === 1 && proxy.counters().active === 1);
  t.mock.timers.tick(1_000);
  await until('mysqld learns that the other client has left', () => server.ends.length === 2);
  assert.deepEqual(server.ends, ['end', 'end']);
  t.mock.timers.reset();
});

test('a member starts although a sidecar has the port of the relay', async (t) => {
  const sidecar = await aServer('sidecar', { port: RELAY_PORT });
  t.after(() => sidecar.close());
  const errors = [];
  const relay = await startRelay({
    config: { member: 'a', listen: { mysql: sidecar.target, primaryProxy: sidecar.target } },
    hosts: { admitting: () => [], subscribe: () => () => {} },
    log: { ...SILENT, warn: (_fields, message) => errors.push(message) },
  });
  await relay.close();
  assert.match(errors.join(), /port 6448 is in use/);
});

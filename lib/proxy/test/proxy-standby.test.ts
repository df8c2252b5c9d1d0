import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createProxy } from '../src/proxy.ts';
import { RouteTable } from '../src/route-table.ts';
import { aClient, aRoute, aServer, HOST, SILENT, until } from './fakes.ts';

test('a standby refuses waiting and new writers with the name of the active site', async (t) => {
  const routes = new RouteTable();
  const start = async (kind) => {
    const proxy = createProxy({ listen: { host: HOST, port: 0 }, kind, routes, log: SILENT });
    t.after(() => proxy.close());
    return { proxy, ...(await proxy.start()) };
  };
  const [writes, reads, lead] = [
    await start('primary'),
    await start('replicas'),
    await aServer('west-0'),
  ];
  t.after(() => lead.close());
  const waiting = aClient(writes.port);
  await until('a client waits', () => writes.proxy.counters().waiting === 1);
  routes.set(aRoute({ activeSite: 'east', replicas: [lead.target] }));
  for (const client of [waiting, aClient(writes.port)]) {
    await client.heard('Send writes to the active site, east');
    assert.equal(client.bytes().readUInt16LE(5), 1290);
    client.socket.destroy();
  }
  const reader = aClient(reads.port);
  await reader.heard('hello from west-0');
  reader.socket.destroy();
});

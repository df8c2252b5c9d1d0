import assert from 'node:assert/strict';
import { test } from 'node:test';
import { allocateClusterIp } from '../src/api-server/lifecycle/cluster-ip.ts';

test('two Services that are created at the same time get different addresses', () => {
  const server = { store: { list: () => [] }, serviceNetwork: '127.1.1' };
  const services = [{ spec: {} }, { spec: {} }];
  for (const service of services) allocateClusterIp(server, { storage: '/services' }, service);
  assert.deepEqual(
    services.map(({ spec }) => spec.clusterIP),
    ['127.1.1.10', '127.1.1.11'],
  );
});

test('a Service is refused when all addresses are in use', () => {
  const stored = [];
  const server = { store: { list: () => stored }, serviceNetwork: '127.1.1' };
  const create = () => {
    const service = { spec: {} };
    allocateClusterIp(server, { storage: '/services' }, service);
    stored.push(['', service]);
  };
  for (let n = 0; n < 245; n += 1) create();
  assert.throws(create, /all 245 Service addresses are in use/);
});

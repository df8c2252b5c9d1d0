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

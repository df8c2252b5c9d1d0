import assert from 'node:assert/strict';
import { test } from 'node:test';
import { desiredObjects } from '../../../../src/kinds/cluster/resources/objects.ts';
import { aModel } from './a-model.ts';

test('networks are written as Kubernetes 1.36 requires them', () => {
  const peers = [{ ipBlock: { cidr: '10.0.0.5/16', except: ['10.0.01.7/24'] } }];
  const model = aModel({
    networkPolicy: { clients: peers, metrics: peers },
    routing: {
      any: { type: 'LoadBalancer', loadBalancerSourceRanges: ['FD00:0::1/64'] },
      proxy: { enabled: true },
    },
  });
  const networks = JSON.stringify(
    desiredObjects(model).filter((it) => /^(Service|NetworkPolicy)$/.test(it.object.kind)),
  ).match(/(?<=")[\da-f.:]+\/\d+(?=")/gi);
  assert.deepEqual(new Set(networks), new Set(['10.0.0.0/16', '10.0.1.0/24', 'fd00::/64']));
});

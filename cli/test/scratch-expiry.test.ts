import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { EXPIRES_AFTER, IN_USE } from '@radondb/api';
import { keepInUse } from '../src/drill/in-use.ts';
import { clusterLines } from '../src/output/cluster-table.ts';
import { kubeClusterLines } from '../src/status/kube-cluster-lines.ts';
import { silentTerminal } from './run-cli.ts';

test('status says when a scratch cluster expires, or why it does not', () => {
  const labels = { 'radondb.com/scratch-of': 'shop' };
  const used = { [EXPIRES_AFTER]: '24h', [IN_USE]: '2026-03-01T10:00:00.123Z' };
  for (const [name, changes, expected] of [
    ['shop-scratch', {}, /^scratch cluster: expires at 2026-03-02T10:00:00Z unless/],
    ['shop-scratch', { [IN_USE]: 'swap' }, /does not expire, because its tables are being moved/],
    ['shop-scratch', { [EXPIRES_AFTER]: '2d' }, /does not expire, .* not a duration such as 24h/],
    ['reports', {}, /^$/],
  ] as const) {
    const annotations = { ...used, ...changes };
    const metadata = { name, labels, annotations, creationTimestamp: '2026-03-01T09:00:00Z' };
    const cluster = { metadata, spec: {} };
    for (const lines of [
      kubeClusterLines(cluster, [], silentTerminal()),
      clusterLines({ cluster, members: [], failovers: [] }, silentTerminal()),
    ])
      assert.match(lines.filter((it) => it.includes('expire')).join(), expected);
  }
});

test('a drill renews its own clusters every minute, also after a failure', async (t) => {
  t.mock.timers.enable({ apis: ['setInterval', 'Date'] });
  const patches: string[] = [];
  const client = {
    get: async (_, { name }) => ({
      metadata: { name, uid: 'u', labels: { 'radondb.com/drill': name === 'own' ? 'a1' : 'b2' } },
    }),
    async patch(_, { name }, { value }) {
      patches.push(`${name} ${value.metadata.annotations[IN_USE]}`);
      throw new Error('The API server is unreachable');
    },
  };
  const minute = async (): Promise<void> => {
    t.mock.timers.tick(60_000);
    await setImmediate();
  };
  {
    using _inUse = keepInUse({ client }, { id: 'a1', name: 'own', copy: { name: 'other' } });
    await minute();
    await minute();
  }
  await minute();
  assert.deepEqual(patches, ['own 1970-01-01T00:01:00.000Z', 'own 1970-01-01T00:02:00.000Z']);
});

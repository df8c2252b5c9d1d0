import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clusterLines } from '../src/output/cluster-table.ts';
import { kubeClusterLines } from '../src/status/kube-cluster-lines.ts';
import { silentTerminal } from './run-cli.ts';

test('status shows the last complete row comparison, if there has been one', () => {
  const comparedAt = '2026-03-01T10:00:00.000Z';
  for (const [verify, expected] of [
    [{ comparedAt }, [`last complete row comparison: ${comparedAt}`]],
    [{ updatedAt: comparedAt }, []],
  ]) {
    const cluster = { metadata: { name: 'shop' }, spec: {}, status: { verify } };
    for (const lines of [
      kubeClusterLines(cluster, [], silentTerminal()),
      clusterLines({ cluster, members: [], failovers: [] }, silentTerminal()),
    ])
      assert.deepEqual(
        lines.filter((it) => it.includes('comparison')),
        expected,
      );
  }
});

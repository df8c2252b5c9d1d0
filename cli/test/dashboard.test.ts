import assert from 'node:assert/strict';
import { test } from 'node:test';
import { failoverStatus } from '../../lib/api/src/status/failovers.ts';
import { renderClusters } from '../../local-runtime/src/page/render.ts';
import { kubeView } from '../src/dashboard/kube-view.ts';

const aFailover = (epoch, openedAtMs) => ({
  epoch,
  kind: 'failover',
  cause: 'mysqld exited',
  from: 'demo-0',
  to: 'demo-1',
  noticedAtMs: 1_000,
  revokedAtMs: 1_040,
  electedAtMs: 1_100,
  openedAtMs,
  steps: [{ name: 'drained', atMs: 1_150 }],
});

test('the failovers in the status are drawn as those of a local cluster', () => {
  const failovers = [aFailover(2, 1_400), aFailover(3, null)];
  const status = { failovers: failovers.toReversed().map(failoverStatus) };
  const cluster = { metadata: { name: 'demo' }, spec: {}, status };
  const page = renderClusters([kubeView(cluster)]);
  assert.match(page, /in progress.*400 ms/s);
  assert.equal(page, renderClusters([{ cluster, members: [], failovers }]));
});

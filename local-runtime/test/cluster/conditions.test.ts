import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clusterLines } from '../../../cli/src/output/cluster-table.ts';
import { conditionsOf } from '../../src/cluster/local-cluster.ts';

const condition = (type, status, reason) => ({ type, status, reason, message: `Why ${reason}.` });

/** What `radondb status` has when the members see no problem and the controller has stored one. */
function shown(reason, { observedGeneration = 2, more = [] } = {}) {
  const stalled = [condition('Stalled', 'True', reason), condition('Reconciling', 'False', reason)];
  const cluster = {
    metadata: { name: 'demo', generation: 2 },
    spec: {},
    status: { observedGeneration, conditions: [...stalled, ...more] },
  };
  const seen = [
    condition('Stalled', 'False', 'Progressing'),
    condition('Reconciling', 'True', 'Starting'),
  ];
  return { ...cluster, status: { conditions: conditionsOf({ conditions: seen }, cluster) } };
}

const reasonsOf = ({ status }) => status.conditions.map(({ reason }) => reason);

test('a local cluster is Stalled for a reason that only the controller knows', () => {
  for (const reason of ['InvalidSpec', 'UpgradeBlocked', 'RestoreFailed']) {
    const cluster = shown(reason);
    assert.deepEqual(reasonsOf(cluster), [reason, reason]);
    const lines = clusterLines({ cluster, members: [] }, { paint: (_, text) => text });
    assert.ok(lines.includes(`  Why ${reason}.`), lines.join('\n'));
  }
});

test('it is not Stalled by an earlier spec, or by what the members no longer report', () => {
  const more = [condition('SiteBlocked', 'True', 'Diverged')];
  for (const cluster of [
    shown('InvalidSpec', { observedGeneration: 1 }),
    shown('SettingsRejected'),
    shown('Diverged', { more }),
  ])
    assert.deepEqual(reasonsOf(cluster).slice(0, 2), ['Progressing', 'Starting']);
});

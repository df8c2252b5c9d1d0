import assert from 'node:assert/strict';
import { test } from 'node:test';
import { backupPodLabels } from '@radondb/api/v1';
import type { ClusterModel } from '../../../../src/kinds/cluster/resources/model.ts';
import { desiredObjects } from '../../../../src/kinds/cluster/resources/objects.ts';
import { aModel } from './a-model.ts';

const LABELS = { 'radondb.com/scratch-of': 'shop' };

function objectsOf(name: string, labels: Record<string, string>) {
  const model: ClusterModel = aModel({ networkPolicy: {} }, {}, { name, labels });
  return desiredObjects(model).map(({ object }) => object);
}

test('only the Job of a table restore may read the origin and delete the scratch cluster', () => {
  const objects = objectsOf('shop-scratch', LABELS);
  const own = objects.filter(({ metadata }) => metadata.name === 'shop-scratch.tables');
  assert.deepEqual(
    own.map(({ kind }) => kind),
    ['Role', 'RoleBinding', 'ServiceAccount'],
  );
  const clusters = { apiGroups: ['radondb.com'], resources: ['mysqlclusters'] };
  assert.deepEqual(own[0]?.['rules'], [
    { ...clusters, resourceNames: ['shop'], verbs: ['get'] },
    { ...clusters, resourceNames: ['shop-scratch'], verbs: ['get', 'patch', 'delete'] },
  ]);
  assert.deepEqual(own[1]?.['subjects'], [
    { kind: 'ServiceAccount', name: 'shop-scratch.tables', namespace: 'shop' },
  ]);
  const others = objects.filter((it) => !own.includes(it));
  assert.doesNotMatch(JSON.stringify(others), /"mysqlclusters"|\.tables/);
});

test("the scratch cluster's NetworkPolicy admits the Job to mysqld only", () => {
  const policy = objectsOf('shop-scratch', LABELS).find(({ kind }) => kind === 'NetworkPolicy');
  const { ingress } = (policy?.['spec'] ?? {}) as { ingress: readonly object[] };
  assert.deepEqual(
    ingress.filter((it) => JSON.stringify(it).includes('backup-of')),
    [
      {
        from: [{ podSelector: { matchLabels: backupPodLabels('shop') } }],
        ports: [{ protocol: 'TCP', port: 3306 }],
      },
    ],
  );
});

test('a drill, a copied manifest and a cluster with only the name get none of this', () => {
  for (const [name, labels] of [
    ['shop-drill', { ...LABELS, 'radondb.com/drill': 'a1' }],
    ['shop-scratch', { ...LABELS, 'radondb.com/drill': 'a1' }],
    ['reports', LABELS],
    ['shop-scratch', {}],
  ] as const)
    assert.doesNotMatch(JSON.stringify(objectsOf(name, labels)), /\.tables|backup-of/, name);
});

import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { type MysqlCluster, readQuantity } from '@radondb/api';
import { covers } from '../../../../src/kinds/cluster/resources/covers.ts';
import { APPLIED_ANNOTATION } from '../../../../src/kinds/cluster/resources/metadata.ts';
import type { ClusterModel } from '../../../../src/kinds/cluster/resources/model.ts';
import { desiredObjects } from '../../../../src/kinds/cluster/resources/objects.ts';
import {
  podTemplate,
  readerTemplate,
  revisionOf,
} from '../../../../src/kinds/cluster/resources/pod-template.ts';
import { aModel, FULL_SPEC } from './a-model.ts';

suite('all objects of a cluster', () => {
  for (const { resource, object } of desiredObjects(aModel(FULL_SPEC)))
    test(`${resource.kind} ${object.metadata.name} has an owner and labels, and no Argo CD metadata`, () => {
      const { ownerReferences, labels = {}, annotations = {}, namespace } = object.metadata;
      assert.equal(ownerReferences?.[0]?.kind, 'MysqlCluster');
      assert.equal(ownerReferences[0].controller, true);
      assert.equal(labels['radondb.com/cluster'], 'demo');
      assert.equal(namespace, 'shop');
      assert.match(annotations[APPLIED_ANNOTATION] ?? '', /^[0-9a-f]{16}$/);
      const keys = [...Object.keys(labels), ...Object.keys(annotations)];
      assert.ok(keys.every((key) => !key.includes('argocd')));
    });

  test('are deterministic', () => {
    assert.deepEqual(desiredObjects(aModel(FULL_SPEC)), desiredObjects(aModel(FULL_SPEC)));
  });
});

suite("a pod's revision", () => {
  const before = revisionOf(podTemplate(aModel()));
  const changes: Readonly<Record<string, ClusterModel>> = {
    'another setting': aModel({ mysql: { config: { table_open_cache: 9 } } }),
    'another image': aModel({ mysql: { image: 'mysql:9.7.1' } }),
    'other resources': aModel({ mysql: { resources: { limits: { memory: '2Gi' } } } }),
    'another label': aModel({ pod: { labels: { team: 'x' } } }),
    'other certificates': aModel({}, { secrets: { tls: 'x', credentials: 'y' } }),
    'another durability': aModel({ ha: { durability: 'strict' } }),
  };
  for (const [what, model] of Object.entries(changes))
    test(`changes with ${what}`, () => assert.notEqual(revisionOf(podTemplate(model)), before));

  for (const [what, model] of Object.entries({
    'the first write': aModel({}, { bootstrap: false }),
    hibernation: aModel({ replicas: 0 }),
    'the size of volumes': aModel({ storage: { size: '99Gi' } }),
    'what agents decide by': aModel({ ha: { failover: { enabled: false }, maxLag: '5s' } }),
    'a setting that a running server takes': aModel({ mysql: { config: { max_connections: 9 } } }),
    'readers and their size': aModel({
      readers: { replicas: 2, delay: '1h', resources: { limits: { memory: '2Gi' } } },
    }),
    'an upgrade of the operator: another agent': aModel(
      {},
      { operator: { agentImage: 'radondb/mysql-agent:2', namespace: 'x' } },
    ),
    'the Services': aModel({ routing: { service: { type: 'NodePort' } } }),
  }))
    test(`does not change with ${what}`, () =>
      assert.equal(revisionOf(podTemplate(model)), before));
});

test('revisions are those of the last version: otherwise an upgrade of the operator restarts every database', () => {
  const found = [aModel(), aModel(FULL_SPEC)].map((model) => revisionOf(podTemplate(model)));
  // They may change only deliberately, in a release whose upgrade notes say so.
  assert.deepEqual(found, ['d96caf782c29f8e0', 'e513674f38d9d329']);
});

suite('readers', () => {
  const objects = (spec: MysqlCluster['spec']) =>
    new Map(
      desiredObjects(aModel(spec)).map(({ object }) => [
        `${object.kind} ${object.metadata.name}`,
        JSON.stringify(object),
      ]),
    );

  test('change only the Role and the ConfigMap of the voters', () => {
    const [without, withOne] = [objects({}), objects({ readers: { replicas: 1 } })];
    const changed = [...withOne].filter(([name, text]) => without.get(name) !== text);
    assert.deepEqual(
      changed.map(([name]) => name),
      ['Role demo', 'ConfigMap demo-config', 'StatefulSet demo-reader'],
    );
  });

  test("restart with their own resources, not with the voters'", () => {
    const revision = (spec: MysqlCluster['spec']) => {
      const model = aModel({ readers: { replicas: 1 }, ...spec });
      return revisionOf(readerTemplate(model, model.readers?.resources ?? model.resources));
    };
    const resources = { limits: { memory: '2Gi' } };
    assert.notEqual(revision({ readers: { replicas: 1, resources } }), revision({}));
    assert.notEqual(revision({ mysql: { resources } }), revision({}), 'the default');
    const own = { readers: { replicas: 1, resources } };
    assert.equal(revision({ ...own, mysql: { resources: { limits: { cpu: 2 } } } }), revision(own));
    assert.equal(revision({ readers: { replicas: 1, delay: '1h' } }), revision({}));
  });
});

suite('whether an object is as it should be', () => {
  for (const [what, found, wanted, expected] of [
    ['more fields are fine', { a: 1, b: 2 }, { a: 1 }, true],
    ['another value is not', { a: 2 }, { a: 1 }, false],
    ['a missing field is not', {}, { a: 1 }, false],
    ['fields of a list are compared in place', [{ a: 1, b: 2 }], [{ a: 1 }], true],
    ['a longer list is not', [1, 2], [1], false],
    ['an empty list is not stored', undefined, [], true],
    ['an empty map is not stored', { x: undefined }, { x: {} }, true],
    ['amounts are compared as amounts', { cpu: '1' }, { cpu: '1000m' }, true],
    ['other amounts differ', { cpu: '1' }, { cpu: '1001m' }, false],
  ] as const)
    test(what, () => assert.equal(covers(found, wanted), expected));
});

suite('amounts', () => {
  for (const [text, amount] of [
    ['2', 2],
    ['500m', 0.5],
    ['1.5Gi', 1.5 * 2 ** 30],
    ['10G', 1e10],
    // Not rounded: the restart revision of a running cluster contains this number.
    ['4.1G', 4_099_999_999.999_999_5],
    // What the API server makes of 1.4Ti and 1.00001Gi.
    ['1539316278886400m', 1.4 * 2 ** 40],
    ['1073752561418240u', 1.00001 * 2 ** 30],
  ] as const)
    test(text, () => assert.equal(readQuantity(text), amount));
  for (const text of ['', 'x', '-1', '1 Gi', '1e3', '1KiB'])
    test(`${JSON.stringify(text)} is not a quantity`, () => assert.equal(readQuantity(text), null));
});

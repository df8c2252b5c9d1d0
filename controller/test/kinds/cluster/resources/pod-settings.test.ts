import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  RESERVED_CONTAINER,
  RESERVED_VARIABLE,
  RESERVED_VOLUME,
} from '../../../../../lib/api/src/validate/pod-settings.ts';
import { podFacts } from '../../../../src/kinds/cluster/facts/pods.ts';
import { planObjects } from '../../../../src/kinds/cluster/objects/plan.ts';
import { clusterConfig } from '../../../../src/kinds/cluster/resources/config-map.ts';
import { desiredObjects } from '../../../../src/kinds/cluster/resources/objects.ts';
import { podTemplate, revisionOf } from '../../../../src/kinds/cluster/resources/pod-template.ts';
import { volumeClaim } from '../../../../src/kinds/cluster/resources/volume-claim.ts';
import { placementConditions } from '../../../../src/kinds/cluster/status/placement.ts';
import { aModel } from './a-model.ts';

const aNewModel = (spec) => aModel(spec, { defaultsVersion: 2 });
const objectsOf = (model) =>
  new Map(
    desiredObjects(model).map(({ object }) => [`${object.kind}/${object.metadata.name}`, object]),
  );
/** The actions that turn the objects of one model into those of another. */
const actionsBetween = (before, after) => {
  const cluster = { metadata: { name: before.name, uid: before.uid } };
  return planObjects({ cluster, objects: objectsOf(before) }, after).actions.map(
    (it) => `${it.do} ${it.name ?? it.desired.object.metadata.name}`,
  );
};
const SHIPPER = { name: 'shipper', image: 'shipper:1', ports: [{ containerPort: 2020 }] };
const LIMITS = { limits: { cpu: '500m', memory: '1Gi' } };
const BACKUP = { store: { s3: { bucket: 'backups', credentialsSecret: 'a', caSecret: 'b' } } };

test('every name that the operator uses in a pod is reserved', () => {
  const { spec } = podTemplate(
    aModel(
      {
        backup: BACKUP,
        sites: { self: 'a', active: 'a', term: 1, secretName: 'link', peer: { name: 'b' } },
        monitoring: { exporter: { enabled: true } },
        initSql: { secretKeyRef: { name: 'schema', key: 'a.sql' } },
        tls: { mode: 'required', secretName: 'certificate' },
        pod: { sidecars: [SHIPPER] },
      },
      { sourceClaim: 'old-backups' },
    ),
  );
  const free = (items, reserved) => items.map((it) => it.name).filter((it) => !reserved.test(it));
  assert.deepEqual(free(spec.volumes, RESERVED_VOLUME), []);
  assert.deepEqual(free(spec.containers[0].env, RESERVED_VARIABLE), []);
  assert.deepEqual(free([...spec.initContainers, ...spec.containers], RESERVED_CONTAINER), [
    'shipper',
  ]);
});

test("a sidecar is restricted and gets neither the pod's token nor the operator's volumes", () => {
  const mount = { name: 'rules', mountPath: '/rules' };
  const sidecar = {
    ...SHIPPER,
    volumeMounts: [{ ...mount, readOnly: false }],
    resources: { limits: { cpu: 1 } },
  };
  const pod = { sidecars: [sidecar], volumes: [{ name: 'rules', configMap: { name: 'rules' } }] };
  const [, built] = podTemplate(aModel({ pod })).spec.containers;
  assert.deepEqual(built.securityContext, {
    allowPrivilegeEscalation: false,
    capabilities: { drop: ['ALL'] },
  });
  assert.deepEqual(built.resources, { limits: { cpu: '1' } });
  assert.deepEqual(built.volumeMounts, [
    mount,
    {
      name: 'radondb-no-token',
      mountPath: '/var/run/secrets/kubernetes.io/serviceaccount',
      readOnly: true,
    },
  ]);
});

test('pod settings reach the template and change its revision', () => {
  const pod = {
    imagePullSecrets: [{ name: 'registry' }],
    imagePullPolicy: 'Always',
    env: [{ name: 'TZ', value: 'Europe/Berlin' }],
    terminationGracePeriodSeconds: 600,
    securityContext: { runAsUser: 1_000_680_000, runAsGroup: 0 },
    initResources: LIMITS,
    serviceAccountAnnotations: { role: 'mysql' },
  };
  const { spec } = podTemplate(aModel({ pod }));
  assert.deepEqual(spec.imagePullSecrets, pod.imagePullSecrets);
  assert.ok(
    [...spec.initContainers, ...spec.containers].every((it) => it.imagePullPolicy === 'Always'),
  );
  assert.deepEqual(spec.containers[0].env.at(-1), pod.env[0]);
  assert.deepEqual(spec.initContainers[0].resources, LIMITS);
  assert.equal(spec.terminationGracePeriodSeconds, 600);
  assert.partialDeepStrictEqual(spec.securityContext, { ...pod.securityContext, fsGroup: 999 });
  assert.equal(
    objectsOf(aModel({ pod })).get('ServiceAccount/demo').metadata.annotations.role,
    'mysql',
  );
  for (const [name, value] of Object.entries(pod))
    assert.notEqual(
      revisionOf(podTemplate(aModel({ pod: { [name]: value } }))),
      revisionOf(podTemplate(aModel())),
      name,
    );
});

test('omitDefaultIds leaves the IDs to the platform', () => {
  const { spec } = podTemplate(aModel({ pod: { securityContext: { omitDefaultIds: true } } }));
  assert.deepEqual(Object.keys(spec.securityContext), [
    'runAsNonRoot',
    'fsGroupChangePolicy',
    'seccompProfile',
  ]);
});

test('only a new cluster avoids meshes and shared nodes and limits its init container', () => {
  const spec = { mysql: { resources: LIMITS } };
  const [old, now] = [aModel(spec), aNewModel(spec)].map(podTemplate);
  assert.equal(old.spec.affinity, undefined);
  assert.equal(old.spec.initContainers[0].resources.limits.cpu, undefined);
  assert.doesNotMatch(JSON.stringify(old.metadata), /istio|linkerd/);
  assert.match(
    JSON.stringify(now.spec.affinity.podAntiAffinity),
    /preferred.*kubernetes.io\/hostname/,
  );
  assert.deepEqual(now.spec.initContainers[0].resources, LIMITS);
  assert.equal(now.metadata.labels['sidecar.istio.io/inject'], 'false');
  const labels = { 'sidecar.istio.io/inject': 'true' };
  const own = podTemplate(aNewModel({ pod: { labels, topologySpreadConstraints: [] } }));
  assert.partialDeepStrictEqual(own.metadata.labels, labels);
  assert.equal(own.spec.affinity, undefined);
});

test('a new cluster without a memory limit is sized by its request', () => {
  const spec = { mysql: { resources: { requests: { memory: '4Gi' } } } };
  assert.equal(clusterConfig(aNewModel(spec)).mysql.memoryBytes, 4 * 1024 ** 3);
  assert.equal(clusterConfig(aModel(spec)).mysql.memoryBytes, null);
});

test('each Service has its own settings on top of the shared ones', () => {
  const ranges = ['10.0.0.0/8'];
  const objects = objectsOf(
    aModel({
      routing: {
        service: { annotations: { shared: 'yes' }, loadBalancerSourceRanges: ranges },
        any: {
          type: 'LoadBalancer',
          labels: { team: 'shop' },
          annotations: { own: 'yes' },
          nodePort: 30_306,
        },
      },
    }),
  );
  const any = objects.get('Service/demo-any');
  assert.partialDeepStrictEqual(any.metadata, {
    labels: { team: 'shop' },
    annotations: { shared: 'yes', own: 'yes' },
  });
  assert.partialDeepStrictEqual(any.spec, {
    type: 'LoadBalancer',
    loadBalancerSourceRanges: ranges,
  });
  assert.deepEqual(
    any.spec.ports.map((it) => [it.nodePort, it.appProtocol]),
    [
      [30_306, 'tcp'],
      [undefined, 'tcp'],
    ],
  );
  assert.deepEqual(Object.keys(objects.get('Service/demo-primary').spec), [
    'type',
    'selector',
    'ports',
  ]);
});

test('adding or removing claim metadata recreates the StatefulSet and restarts no pod', () => {
  const annotated = aModel({
    storage: { annotations: { tier: 'gold' }, labels: { team: 'shop' } },
  });
  assert.partialDeepStrictEqual(volumeClaim(annotated, 'demo-0').metadata, {
    annotations: { tier: 'gold' },
    labels: { team: 'shop' },
  });
  assert.deepEqual(actionsBetween(aModel(), annotated), ['recreate-stateful-set demo']);
  assert.deepEqual(actionsBetween(annotated, aModel()), ['recreate-stateful-set demo']);
  assert.equal(revisionOf(podTemplate(annotated)), revisionOf(podTemplate(aModel())));
});

test('a new cluster has no policy that could defeat a default deny', () => {
  assert.ok(
    ![...objectsOf(aNewModel({ backup: BACKUP })).keys()].some((it) =>
      it.startsWith('NetworkPolicy'),
    ),
  );
  for (const networkPolicy of [{}, { clients: [], metrics: [] }]) {
    const { ingress } = objectsOf(aNewModel({ networkPolicy })).get('NetworkPolicy/demo').spec;
    assert.ok(ingress.every(({ from, ports }) => from.length > 0 && ports.length > 0));
  }
});

test('a restricted policy keeps members, Jobs, the exporter, sidecars and the link working', () => {
  const peer = (app) => [{ podSelector: { matchLabels: { 'app.kubernetes.io/name': app } } }];
  const { ingress } = objectsOf(
    aNewModel({
      networkPolicy: { clients: peer('shop'), metrics: peer('prometheus') },
      backup: BACKUP,
      sites: { self: 'a', active: 'a', term: 1, secretName: 'link', peer: { name: 'b' } },
      monitoring: { exporter: { enabled: true } },
      pod: { sidecars: [SHIPPER] },
    }),
  ).get('NetworkPolicy/demo').spec;
  const openTo = (app) =>
    ingress
      .filter(({ from }) =>
        from?.some((it) => it.podSelector.matchLabels['app.kubernetes.io/name'] === app),
      )
      .flatMap(({ ports }) => ports.map(({ port }) => port));
  assert.deepEqual(openTo('shop'), [3306, 6446, 6447, 2020]);
  assert.deepEqual(openTo('prometheus'), [9104, 9105, 2020]);
  assert.deepEqual(openTo('mysql'), [3306, 6446, 6447, 2020, 2380, 6448, 8443]);
  assert.deepEqual(openTo('mysql-backup'), [3306, 6446, 6447, 2020, 8443]);
  assert.deepEqual(openTo('radondb-controller'), [8443]);
  assert.equal(ingress.filter(({ from }) => from === undefined).length, 1, 'only the link is open');
});

test('switching the policy off deletes both policies', () => {
  const off = aModel({ backup: BACKUP, networkPolicy: { enabled: false } });
  assert.deepEqual(actionsBetween(aModel({ backup: BACKUP }), off), [
    'delete-network-policy demo',
    'delete-network-policy demo.backup',
  ]);
});

test('a sidecar that does not run is named', () => {
  const containerStatuses = [
    { name: 'mysql', state: { running: {} } },
    { name: 'shipper', state: { waiting: {} } },
  ];
  const objects = new Map([
    ['Pod/demo-0', { metadata: { name: 'demo-0' }, status: { containerStatuses } }],
  ]);
  assert.equal(podFacts({ objects }, ['demo-0'])[0].downSidecar, 'shipper');
});

test('a node whose loss would stop writes is reported', () => {
  const reported = (nodes, operator = {}) => {
    const voters = nodes.map((_, index) => `demo-${index}`);
    const objects = new Map(
      nodes.map((nodeName, index) => [`Pod/${voters[index]}`, { spec: { nodeName } }]),
    );
    return placementConditions({ objects, operator }, voters)[0]?.message;
  };
  assert.match(reported(['a', 'b', 'a']), /^demo-0, demo-2 run on the node a/);
  assert.match(reported(['a', 'b', 'c', 'c']), /node c/);
  for (const nodes of [
    ['a', 'b', 'c'],
    ['a', 'a', 'b', 'b', 'c'],
    ['a'],
    ['a', undefined, undefined],
  ])
    assert.equal(reported(nodes), undefined);
  assert.equal(reported(['a', 'a', 'a'], { isSingleMachine: true }), undefined);
});

test('the end of a restore restarts members only to unmount the volume of another store', () => {
  const spec = { backup: { store: { volume: { claimName: 'own' } } } };
  const revision = (kept) => revisionOf(podTemplate(aModel(spec, kept)));
  assert.equal(revision({ sourceClaim: 'own' }), revision({}));
  assert.notEqual(revision({ sourceClaim: 'other' }), revision({}));
});

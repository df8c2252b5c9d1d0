import assert from 'node:assert/strict';
import { globSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { validateMysqlCluster } from '@radondb/api';
import { mysqlClusterSchema } from '@radondb/api/v1';
import { ApiError } from '@radondb/kube';
import * as fc from 'fast-check';
import { readOrigin } from '../src/drill/manifest.ts';
import { requireFreeNames } from '../src/drill/preflight.ts';
import { describeCluster, figuresOf, judge, summarize } from '../src/drill/report.ts';
import { COPIED, planDrill } from '../src/drill/spec.ts';
import { readClusterDocuments } from '../src/manifest-file.ts';

const cluster = (spec, name = 'shop') => ({
  apiVersion: 'radondb.com/v1',
  kind: 'MysqlCluster',
  metadata: { name },
  spec,
});
const plan = (spec) => planDrill(cluster(spec), 'abc', false);

test('nothing that reaches beyond the scratch cluster is copied', () => {
  const foreign = Object.fromEntries(
    'sites bootstrap migration initSql accounts maintenance verify readOnly paused deletionProtection future'
      .split(' ')
      .map((it) => [it, 'live']),
  );
  const live = {
    ...foreign,
    replicas: 0,
    mysql: { image: 'mine:9.7', config: { max_connections: 500 }, future: 'live' },
    storage: { storageClassName: 'fast', reclaimPolicy: 'Retain', annotations: { a: 'live' } },
    routing: { service: { type: 'LoadBalancer' }, proxy: { enabled: true, nodePort: 30_306 } },
    tls: { mode: 'required', secretName: 'live', certManager: {}, extraNames: ['live'] },
    networkPolicy: { clients: [{ podSelector: {} }], sites: [{}] },
    primary: { preferred: { members: ['shop-1'] } },
    backup: {
      store: { s3: { bucket: 'b', prefix: 'prod/', credentialsSecret: 's3' } },
      serviceAccountAnnotations: { role: 'live' },
      recoveryWindow: '1h',
    },
    pod: {
      labels: { app: 'live' },
      annotations: { a: 'live' },
      priorityClassName: 'live',
      sidecars: [{ name: 'live' }],
      serviceAccountAnnotations: { role: 'live' },
      nodeSelector: { disk: 'ssd' },
      volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'live' } }],
    },
  };
  const { spec, copy, notCopied } = plan(live);
  assert.deepEqual(spec, {
    mysql: { image: 'mine:9.7', config: { max_connections: 500 } },
    storage: { storageClassName: 'fast', reclaimPolicy: 'Delete' },
    routing: { proxy: { enabled: true } },
    tls: { mode: 'required' },
    networkPolicy: { clients: [{ podSelector: { matchLabels: { 'radondb.com/drill': 'abc' } } }] },
    primary: { preferred: { members: ['shop-drill-1'] }, switchBack: { enabled: false } },
    backup: {
      store: { s3: { bucket: 'b', prefix: 'prod/drill_abc', credentialsSecret: 's3' } },
      automatic: false,
    },
    pod: {
      nodeSelector: { disk: 'ssd' },
      volumes: [{ name: 'v', emptyDir: {} }],
      env: [{ name: 'ALLOW_CRASH_BY_DRILL', value: 'abc' }],
    },
  });
  assert.doesNotMatch(JSON.stringify(copy), /live|prod|"shop"/);
  for (const field of ['sites', 'mysql.future', 'routing.proxy.nodePort', 'pod.volumes[0]'])
    assert.ok(notCopied.includes(`spec.${field}`), field);
});

test('the allow-list names existing fields, and copies only types of Kubernetes as a whole', () => {
  const whole =
    /\.(resources|initResources|affinity|tolerations|topologySpreadConstraints|imagePullSecrets|securityContext|env|volumes|volumeMounts)$/;
  for (const path of COPIED) {
    const schema = path.split('.').reduce((it, key) => it?.properties[key], mysqlClusterSchema);
    assert.ok(schema, path);
    assert.equal((schema.items ?? schema).properties !== undefined, whole.test(path), path);
  }
});

test('every kind of store gets its own folder, and an identity only if it needs one', () => {
  const serviceAccountAnnotations = { role: 'backups' };
  for (const kind of ['s3', 'azure', 'gcs', 'volume']) {
    const { spec, copy } = plan({ backup: { store: { [kind]: {} }, serviceAccountAnnotations } });
    assert.deepEqual(Object.values(spec.backup.store[kind]), ['drill_abc']);
    const expected = kind === 'volume' ? undefined : serviceAccountAnnotations;
    assert.deepEqual(spec.backup.serviceAccountAnnotations, expected);
    assert.deepEqual(copy.spec.pod?.serviceAccountAnnotations, expected);
  }
});

test('anti-affinity spreads the scratch members, and repels no other pod', () => {
  const term = (matchLabels) => ({ topologyKey: 'zone', labelSelector: { matchLabels } });
  const apart = (...labels) => ({
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: labels.map(term),
      preferredDuringSchedulingIgnoredDuringExecution: labels.map((it) => ({
        weight: 1,
        podAffinityTerm: term(it),
      })),
    },
  });
  for (const own of [{ team: 'a' }, { 'radondb.com/cluster': 'shop' }]) {
    const drill = plan({ pod: { labels: { team: 'a' }, affinity: apart(own, { app: 'other' }) } });
    for (const { name, spec } of [drill, drill.copy])
      assert.deepEqual(spec.pod.affinity, apart({ 'radondb.com/cluster': name }));
  }
});

test('every sample gives two valid clusters, also under the longest name', async () => {
  const files = globSync(join(import.meta.dirname, '../../manifests/{samples,migration}/*.yaml'));
  const samples = (await Promise.all(files.map(readClusterDocuments))).flat();
  assert.ok(samples.length > 5);
  for (const sample of samples)
    for (const isLocal of [false, true]) {
      const drill = planDrill(cluster(sample.spec, 'x'.repeat(40)), 'abc', isLocal);
      for (const { name, spec } of [drill, drill.copy])
        assert.deepEqual(validateMysqlCluster(cluster(spec, name)).problems, []);
    }
});

test('a drill is incomplete if it skipped a step or was interrupted, unless a step failed', () => {
  for (const [backup, restore, isInterrupted, expected] of [
    ['passed', 'passed', false, 'passed'],
    ['skipped', 'skipped', false, 'incomplete (not tested: backup, restore)'],
    ['passed', 'passed', true, 'incomplete (interrupted)'],
    ['failed', 'skipped', false, 'failed (backup)'],
  ]) {
    const steps = Object.entries({ backup, restore }).map(([step, result]) => ({ step, result }));
    const { result, message } = summarize(steps, isInterrupted);
    assert.deepEqual([result, message], [expected.split(' ')[0], `Result: ${expected}`]);
  }
});

test('a file must name one valid cluster', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'drill-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const read = (items, name?) => {
    writeFileSync(join(folder, 'f'), JSON.stringify({ kind: 'List', items }));
    return readOrigin(join(folder, 'f'), name, false);
  };
  const two = [
    cluster({}, 'a'),
    { kind: 'Secret' },
    { ...cluster({}, 'b'), status: { epoch: '?' } },
  ];
  assert.deepEqual(await read(two, 'b'), cluster({}, 'b'));
  await assert.rejects(read(two), /defines a, b: name exactly one/);
  await assert.rejects(read(two, 'c'), /defines a, b/);
  await assert.rejects(read([]), /defines no MysqlCluster/);
  await assert.rejects(read([cluster({ replica: 3 })]), /spec\.replica:/);
});

test('what an earlier cluster of the same name has left stops the drill', async () => {
  const check = (kind, name, spec = {}) => {
    const object = { kind, metadata: { name }, spec };
    const client = {
      list: async (resource) => ({ items: resource.kind === kind ? [object] : [] }),
      get: async (resource, wanted) => {
        if (resource.kind === kind && wanted.name === name) return object;
        throw new ApiError({ code: 404, reason: 'NotFound', message: 'not found' });
      },
    };
    return requireFreeNames({ client }, plan({}));
  };
  await check('PersistentVolumeClaim', 'data-shop-0');
  await check('Backup', 'old', { clusterRef: { name: 'shop' } });
  await assert.rejects(check('PersistentVolumeClaim', 'data-shop-drill-2'), /conflict/);
  await assert.rejects(check('Secret', 'shop-drill-copy-internal'), /conflict/);
  await assert.rejects(check('Backup', 'old', { clusterRef: { name: 'shop-drill' } }), /conflict/);
});

test('any acknowledged row that one member lacks is reported once', async () => {
  const outcomes = fc.array(fc.constantFrom('ok', 'fail', 'unknown'));
  await fc.assert(
    fc.property(outcomes, outcomes, (before, after) => {
      const attempts = [...before, 'ok', ...after].map((outcome, key) => ({ key, outcome }));
      const all = attempts.filter((it) => it.outcome === 'ok').map((it) => it.key);
      const members = new Map(
        Object.entries({ a: all, b: all.filter((it) => it !== before.length) }),
      );
      const { lost, wrong, problems } = judge(attempts, members, new Set());
      assert.deepEqual([lost, problems], [[before.length], ['b lacks 1 acknowledged write.']]);
      assert.deepEqual(judge(attempts, members, new Set(wrong)).problems, []);
    }),
  );
  const twice = judge([{ key: 1, outcome: 'ok' }], new Map([['a', [1, 1, 2]]]), new Set());
  assert.deepEqual(twice.problems, ['a has 2 unexpected rows.']);
});

test('an outage is the longest time without a commit, even if it does not end', () => {
  const write = (endedMs, outcome = 'ok') => ({ outcome, sentMs: endedMs - 2, endedMs });
  const writes = [write(10), write(200, 'unknown'), write(410)];
  const outage = (untilMs) => figuresOf({ writes, fromMs: 0, untilMs, errors: 1 }).outageMs;
  assert.deepEqual([outage(420), outage(5_410)], [400, 5_000]);
});

test('the first row warns about placement and memory', () => {
  const conditions = ['Ready', 'SharedNode', 'SharedZone', 'MemoryLow'].map((type, at) => ({
    type,
    message: `${at}.`,
  }));
  assert.equal(
    describeCluster({ status: { members: [{}, {}], mysqlVersion: '9.7', conditions } }),
    '2 members of MySQL 9.7. SharedNode: 1. SharedZone: 2. MemoryLow: 3.',
  );
});

test('a drill has no second store', () => {
  const backup = { store: { s3: {} }, copy: { store: { s3: { bucket: 'elsewhere' } } } };
  const { spec, copy, notCopied } = plan({ backup });
  assert.doesNotMatch(JSON.stringify([spec, copy]), /elsewhere/);
  assert.deepEqual(notCopied, ['spec.backup.copy']);
});

test('a drill runs the patch of the cluster, and can use its Spot nodes', () => {
  const evict = { 'cluster-autoscaler.kubernetes.io/safe-to-evict': 'true' };
  const job = { annotations: { ...evict, other: 'a' } };
  const backup = { store: { volume: { claimName: 'store' } }, job };
  const { spec } = planDrill(
    {
      metadata: { name: 'shop' },
      spec: { mysql: { image: 'mysql:9.7.4' }, backup },
      status: { maintenance: { image: 'mysql:9.7.4.1' } },
    },
    'abc',
    false,
  );
  assert.deepEqual([spec.mysql.image, spec.backup.job.annotations], ['mysql:9.7.4.1', evict]);
});

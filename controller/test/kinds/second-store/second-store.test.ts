import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkBackupCopy } from '@radondb/api/validate';
import { objectKey } from '@radondb/kube/clusters';
import {
  BACKUPS,
  CONFIG_MAPS,
  JOBS,
  MYSQL_CLUSTERS,
  PODS,
  SERVICE_ACCOUNTS,
} from '@radondb/kube/resources';
import { Registry } from 'prom-client';
import { desiredObjects } from '../../../src/kinds/cluster/resources/objects.ts';
import { whyNotEmpty } from '../../../src/kinds/cluster/restore/second-store.ts';
import { registerCopyMetrics } from '../../../src/kinds/second-store/metrics.ts';
import { prepareSecondStore } from '../../../src/kinds/second-store/reconcile.ts';
import { aContainerStatus, BackupWorld, named, STORE } from '../backup/world.ts';
import { aModel } from '../cluster/resources/a-model.ts';

const COPY = { store: { s3: { bucket: 'second', credentialsSecret: 'second-keys' } } };
const JOB = named('demo-backup-copy');
const MINUTE_MS = 60_000;
const { signal } = new AbortController();

async function aCluster(t, backup = {}) {
  const world = await BackupWorld.start({ copy: COPY, ...backup });
  t.after(() => world[Symbol.asyncDispose]());
  await world.put(SERVICE_ACCOUNTS, named('demo.backup-copy'), {});
  const cluster = () => world.read(MYSQL_CLUSTERS, named('demo'));
  const job = () => world.read(JOBS, JOB);
  const given = { status: { epoch: 1 }, config: {} };
  /** @returns the condition */
  async function settle() {
    for (let turn = 0; turn < 3; turn += 1) {
      const config = JSON.parse(world.read(CONFIG_MAPS, named('demo-config')).data['cluster.json']);
      const data = { 'cluster.json': JSON.stringify({ ...config, ...given.config }) };
      const observation = {
        cluster: cluster(),
        nowMs: world.nowMs,
        home: { namespace: 'shop', uid: 'here' },
        reports: new Map(),
        objects: new Map([[objectKey('ConfigMap', 'demo-config'), { metadata: {}, data }]]),
      };
      const { status, act } = await prepareSecondStore(
        { ...(await world.deps()), ...given.deps },
        observation,
        given.status,
        signal,
      );
      const patch = { type: 'json', operations: [{ op: 'add', path: '/status', value: status }] };
      await world.client.patch(MYSQL_CLUSTERS, named('demo'), patch, {
        signal,
        fieldManager: 'test',
        subresource: 'status',
      });
      await act();
    }
    return cluster().status.conditions?.[0];
  }
  async function setContainer(state) {
    const { uid } = job().metadata;
    const metadata = {
      ...named(`pod-${uid}`),
      labels: { 'batch.kubernetes.io/job-name': JOB.name },
      ownerReferences: [{ apiVersion: 'batch/v1', kind: 'Job', name: JOB.name, uid }],
    };
    await world.put(PODS, metadata, { metadata });
    const containerStatuses = [aContainerStatus(state)];
    await world.setStatus(PODS, metadata, { podIP: '10.0.0.9', containerStatuses });
    world.nowMs += 1_000;
    return await settle();
  }
  return {
    ...{ world, cluster, job, given, settle, setContainer },
    task: () => job() && JSON.parse(job().spec.template.spec.containers[0].env[0].value).task,
    patch: (change) => world.patch(MYSQL_CLUSTERS, named('demo'), change).then(settle),
    finish: (result = { copy: { state: { copiedUntil: world.now } } }) =>
      setContainer({ terminated: { exitCode: 0, message: JSON.stringify(result) } }),
  };
}

test('the second store changes nothing of the members, and its Job gets no key', async (t) => {
  const objectsWith = (more) =>
    desiredObjects(aModel({ backup: { store: STORE, ...more } })).map(({ object }) => object);
  const objects = objectsWith({ copy: { ...COPY, serviceAccountAnnotations: { role: 'copier' } } });
  const [{ metadata }] = objects.splice(1, 1);
  assert.deepEqual([metadata.name, metadata.annotations.role], ['demo.backup-copy', 'copier']);
  assert.deepEqual(objects, objectsWith({}));
  const encryption = { recipients: [`age1${'q'.repeat(58)}`], identitySecret: 'private' };
  const { settle, job } = await aCluster(t, { encryption });
  await settle();
  const { serviceAccountName, volumes } = job().spec.template.spec;
  assert.equal(serviceAccountName, metadata.name);
  assert.deepEqual(
    volumes.flatMap((it) => it.secret?.secretName ?? []),
    ['second-keys', 'keys'],
  );
});

test('a Job runs at once, every three minutes, after a backup and on request', async (t) => {
  const { world, settle, finish, task, patch, cluster } = await aCluster(t);
  assert.equal((await settle()).reason, 'CopyPending');
  assert.deepEqual(
    [task().isComplete, task().windowMs, task().source],
    [true, 336 * 60 * MINUTE_MS, STORE],
  );
  assert.deepEqual([(await finish()).status, task()], ['True', undefined]);
  world.nowMs += 3 * MINUTE_MS;
  await settle();
  assert.equal(task().isComplete, false);
  await patch({ metadata: { annotations: { 'radondb.com/copy-backups': 'now' } } });
  await finish();
  assert.deepEqual(
    [task().isComplete, cluster().status.backupCopy.lastRun.request],
    [true, undefined],
  );
  await finish();
  assert.deepEqual([task(), cluster().status.backupCopy.lastRun.request], [undefined, 'now']);
  await patch({ metadata: { annotations: { 'radondb.com/copy-backups': null } } });
  await settle();
  assert.equal(task(), undefined, 'removing the annotation is no request');
  for (const [name, spec] of Object.entries({ snap: { snapshot: {} }, full: {} })) {
    await world.put(BACKUPS, named(name), { spec: { clusterRef: { name: 'demo' }, ...spec } });
    await world.setStatus(BACKUPS, named(name), {
      id: name,
      store: STORE,
      timeline: 'first',
      ...spec,
    });
    assert.match((await settle()).message, /volume snapshots cannot be copied/);
    assert.equal(task()?.kind, name === 'full' ? 'copy' : undefined);
  }
});

test('a failure and a delay are reported, and a long Job keeps the condition current', async (t) => {
  const { world, settle, finish, setContainer, job } = await aCluster(t);
  await settle();
  const { uid } = job().metadata;
  const failed = await finish({ failure: { reason: 'StoreFull', message: 'It is full' } });
  assert.deepEqual([failed.status, failed.reason, job().metadata.uid], ['False', 'StoreFull', uid]);
  world.nowMs += 3 * MINUTE_MS;
  await settle();
  const progress = {
    phase: 'Copying',
    message: 'Copying backup B',
    bytesDone: 1024,
    bytesTotal: 2048,
  };
  world.progress = { ...progress, copy: { copiedUntil: world.now } };
  const running = await setContainer({ running: {} });
  assert.equal(running.status, 'True');
  assert.match(running.message, /Copying backup B: 1.0 KiB of 2.0 KiB/);
  world.nowMs += 15 * MINUTE_MS;
  assert.equal((await settle()).reason, 'CopyBehind');
});

test('the result for one store says nothing about another, and its Job is stopped', async (t) => {
  const { world, settle, finish, patch, job, cluster } = await aCluster(t);
  await settle();
  await finish();
  world.nowMs += 3 * MINUTE_MS;
  await settle();
  const changed = await patch({
    spec: { backup: { copy: { store: { s3: { bucket: 'third' } } } } },
  });
  assert.equal(changed.reason, 'CopyPending');
  assert.match(JSON.stringify(job()), /third/);
  await patch({ spec: { backup: { copy: null } } });
  assert.deepEqual([job(), cluster().status], [undefined, { epoch: 1 }]);
});

test('a copy of the cluster, a paused one and an invalid spec start no Job', async (t) => {
  const { settle, job, given, patch } = await aCluster(t);
  const lists = { formerNamespaces: [], formerIds: [], stores: [], peers: [] };
  const separation = { ...lists, isCopy: true, isIndependent: true, replaces: false };
  for (const [config, message] of [
    [{ home: { namespace: 'shop', uid: 'elsewhere' } }, /until the cluster is separated/],
    [{ separation: { ...separation, step: 'open' } }, /until the cluster is separated/],
    [{ separation: { ...separation, stores: ['second/shop'] } }, /condition Separated/],
  ]) {
    given.config = config;
    assert.match((await settle()).message, message);
    assert.equal(job(), undefined);
  }
  given.config = {};
  assert.match((await patch({ spec: { paused: true } })).message, /paused/);
  assert.equal(job(), undefined);
  const invalid = await patch({ spec: { paused: false, backup: { copy: { store: STORE } } } });
  assert.deepEqual([invalid.reason, job()], ['InvalidSpec', undefined]);
});

test('B9: an optional restore starts empty only if a Job finds this second store empty', async (t) => {
  const { world, settle, finish, given, task, cluster } = await aCluster(t);
  const reason = (copy = COPY) => whyNotEmpty(copy, cluster().metadata, cluster().status)?.reason;
  for (const [result, expected] of [
    [{ failure: { reason: 'StoreUnavailable', message: 'down' } }, 'SecondStoreUnreadable'],
    [{}, 'SecondStoreUnreadable'],
    [{ copy: { isEmpty: false } }, 'SecondStoreNotEmpty'],
    [{ copy: { isEmpty: true } }, undefined],
  ]) {
    given.status = { restore: { reason: reason() } };
    world.nowMs += MINUTE_MS;
    await settle();
    assert.deepEqual(task(), { kind: 'inspect-copy' });
    await finish(result);
    assert.equal(reason(), expected);
  }
  assert.equal(reason({ store: STORE }), 'CheckingSecondStore');
});

test('nothing that the members get may lead to the second store', () => {
  const problem = (store, second) =>
    checkBackupCopy({ store, copy: { store: second } })[0]?.message;
  const s3 = (more) => ({ s3: { bucket: 'b', prefix: 'a', ...more } });
  for (const prefix of ['a', 'a/', 'a/b', undefined])
    assert.match(problem(s3(), s3({ prefix })), /overlap/);
  for (const other of [
    s3({ prefix: 'ab' }),
    s3({ endpoint: 'https://b.example' }),
    { gcs: s3().s3 },
  ])
    assert.equal(problem(s3(), other), undefined);
  assert.match(problem(STORE, s3({ credentialsSecret: 'keys' })), /credentialsSecret/);
  assert.match(
    problem(...['a', 'b'].map((path) => ({ volume: { claimName: 'c', path } }))),
    /claim/,
  );
  assert.match(problem(STORE, {}), /exactly one/);
});

test('the metrics follow the status', async () => {
  const store = new Map([['shop/other', {}]]);
  let onChange = (_change) => {};
  const registry = new Registry();
  registerCopyMetrics(registry, { of: () => ({ store, onEvent: (it) => (onChange = it) }) });
  for (const [status, seconds] of [
    ['False', 0],
    ['True', 60],
  ]) {
    const backupCopy = seconds ? { copiedUntil: new Date(seconds * 1_000).toISOString() } : {};
    const object = {
      metadata: named('demo'),
      status: { conditions: [{ type: 'BackupCopied', status }], backupCopy },
    };
    store.set('shop/demo', object);
    onChange({ type: 'added', object });
    const values = (await registry.getMetricsAsJSON()).flatMap((it) =>
      it.values.map(({ value }) => value),
    );
    assert.deepEqual(values, [Number(status === 'True'), seconds]);
  }
});

test('a refused request does not fail the reconcile, and its cause is reported', async (t) => {
  const { given, settle } = await aCluster(t);
  const refuse = () => Promise.reject(new Error('exceeded quota'));
  const notes = [];
  given.deps = { client: { create: refuse }, events: { record: ({ note }) => notes.push(note) } };
  assert.match((await settle()).message, /see the events/);
  assert.match(notes[0], /Cannot create the Job demo-backup-copy: exceeded quota/);
  given.deps = {};
  await settle();
  given.deps = { client: { list: refuse } };
  assert.match((await settle()).message, /exceeded quota/);
});

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ObjectToWrite } from '@radondb/kube';
import { MYSQL_CLUSTERS, PODS, SECRETS } from '@radondb/kube/resources';
import { aFakeApi, silent, type TestApi } from '../../lib/kube/test/support/builders.ts';
import { eventually } from '../../lib/kube/test/support/eventually.ts';
import { mysqlClusterKind } from '../src/kinds/cluster-kind.ts';
import { createSources } from '../src/sources.ts';

const OURS = { 'app.kubernetes.io/managed-by': 'radondb-mysql', 'radondb.com/cluster': 'demo' };
const cluster: ObjectToWrite = {
  apiVersion: 'radondb.com/v1',
  kind: 'MysqlCluster',
  metadata: { namespace: 'shop', name: 'demo' },
  spec: { replicas: 3 },
};

function aSecret(name: string, text: string, labels: Record<string, string> = {}): ObjectToWrite {
  const data = { password: Buffer.from(text).toString('base64') };
  return { apiVersion: 'v1', kind: 'Secret', metadata: { namespace: 'shop', name, labels }, data };
}

function aPod(name: string): ObjectToWrite {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    spec: { containers: [{ name: 'mysql' }] },
    metadata: { namespace: 'shop', name, labels: OURS },
  };
}

/** As its kubelet writes it. */
async function hasAddress({ client, signal }: TestApi, name: string, podIP: string): Promise<void> {
  const value = { status: { podIP, hostIP: '10.0.0.1', containerStatuses: [] } };
  const options = { signal, subresource: 'status' } as const;
  await client.patch(PODS, { namespace: 'shop', name }, { type: 'merge', value }, options);
}

async function synced(api: TestApi) {
  const { client, signal } = api;
  const sources = createSources({ client, logger: silent });
  void sources.run(signal);
  await eventually('all caches are full', () => sources.hasSynced);
  return sources;
}

describe('the caches', () => {
  it('hold only the fields that reconcilers read', async () => {
    await using api = await aFakeApi();
    await api.server.state.put(aPod('demo-0'));
    await hasAddress(api, 'demo-0', '10.0.0.7');
    const { read } = await synced(api);
    const pod = read(PODS, { namespace: 'shop', name: 'demo-0' });
    assert.deepEqual(pod?.['status'], { podIP: '10.0.0.7', containerStatuses: [] });
    assert.deepEqual(pod?.['spec'], {
      initContainers: [{ name: 'install-agent' }],
      containers: [{ name: 'mysql' }],
      terminationGracePeriodSeconds: 30,
    });
  });

  it('hold our own Secrets, and only the metadata of others', async () => {
    await using api = await aFakeApi();
    await api.server.state.put(aSecret('demo-internal', 'ours', OURS));
    await api.server.state.put(aSecret('orders', 'a word of somebody'));
    const { read, secrets } = await synced(api);
    const named = (name: string) => read(SECRETS, { namespace: 'shop', name });
    assert.deepEqual(named('demo-internal')?.['data'], { password: 'b3Vycw==' });
    assert.equal(named('orders'), undefined);
    const [own, others] = secrets.map(({ store }) => [...store.values()]);
    assert.deepEqual(
      [own, others].map((secrets) => secrets?.map(({ metadata }) => metadata.name)),
      [['demo-internal'], ['orders']],
    );
    assert.ok(others?.every((secret) => !('data' in secret)));
  });

  it('report changes of both our own and foreign Secrets', async () => {
    await using api = await aFakeApi();
    await api.server.state.put(aSecret('demo-credentials', 'ours', OURS));
    await api.server.state.put(aSecret('orders', 'first'));
    const { secrets } = await synced(api);
    const told: string[] = [];
    for (const source of secrets)
      source.onEvent(({ type, key }) => void told.push(`${type} ${key}`));
    await api.server.state.put(aSecret('orders', 'second'));
    await api.server.state.put(aSecret('demo-credentials', 'second', OURS));
    await eventually('both were told', () => told.length === 2);
    assert.deepEqual(told.toSorted(), ['updated shop/demo-credentials', 'updated shop/orders']);
  });

  it('queue a cluster once in a resync, and whenever one of its children changes', async () => {
    await using api = await aFakeApi();
    await api.server.state.put(cluster);
    for (const name of ['demo-0', 'demo-1', 'demo-2']) await api.server.state.put(aPod(name));
    const sources = await synced(api);
    const { read } = sources;
    const keys = mysqlClusterKind.triggers(sources);
    assert.deepEqual(
      keys.flatMap((source) => [...source.allKeys()]),
      ['shop/demo'],
    );
    const told: string[] = [];
    for (const source of keys) source.onKey((key) => void told.push(key));
    await hasAddress(api, 'demo-1', '10.0.0.8');
    await eventually('it was told', () => told.length === 1);
    assert.deepEqual(told, ['shop/demo']);
    const name = { namespace: 'shop', name: 'demo' };
    assert.notEqual(read(MYSQL_CLUSTERS, name), read(MYSQL_CLUSTERS, name));
  });

  it('are filled by two lists at once, and no more', async () => {
    await using api = await aFakeApi();
    const { server } = api;
    let release = (): void => {};
    const until = new Promise<void>((resolve) => {
      release = resolve;
    });
    server.faults.add((request) => request.verb === 'list', { kind: 'delay', until }, 2);
    const { client, signal } = api;
    const sources = createSources({ client, logger: silent });
    void sources.run(signal);
    const lists = (): number => server.requests.filter(({ verb }) => verb === 'list').length;
    await eventually('two have come', () => lists() === 2);
    // A round trip shows that no other request is in flight.
    await client.create(SECRETS, aSecret('x', 'y'), { signal });
    assert.equal(lists(), 2);
    release();
    await eventually('all caches are full', () => sources.hasSynced);
  });
});

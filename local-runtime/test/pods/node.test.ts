import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { LOCAL_STORE_CLAIM } from '@radondb/api';
import {
  createKubeClient,
  createTransport,
  isNotFound,
  type KubeClient,
  type KubeObject,
} from '@radondb/kube';
import {
  CONFIG_MAPS,
  PERSISTENT_VOLUME_CLAIMS,
  PODS,
  STATEFUL_SETS,
} from '@radondb/kube/resources';
import { pino } from 'pino';
import { waiting } from '../../../test/support/wait.ts';
import { startApiServer } from '../../src/api-server/index.ts';
import { PodAddresses } from '../../src/pods/addresses.ts';
import { runNode } from '../../src/pods/run-node.ts';

const LOG = pino({ level: 'silent' });
const WAIT_MS = 30_000;

interface World {
  readonly client: KubeClient;
  readonly folder: string;
  /** Stops the node, runs `meanwhile`, and starts another. */
  restart(meanwhile: () => Promise<unknown>): Promise<void>;
  pod(name: string): Promise<KubeObject | null>;
  until(what: string, test: () => Promise<boolean>): Promise<void>;
}

async function aWorld(t: TestContext): Promise<World> {
  const folder = await mkdtemp(join(tmpdir(), 'radondb-node-'));
  const end = new AbortController();
  const log = { info: () => {}, warn: () => {}, error: () => {}, debug: () => {} };
  const server = await startApiServer({ dataDir: join(folder, 'api'), log, signal: end.signal });
  const transport = createTransport({
    server: new URL(server.url),
    credentials: () =>
      Promise.resolve({
        headers: { authorization: `Bearer ${server.token}` },
        tls: { ca: server.caPem },
      }),
    refresh: () => {},
  });
  const client = createKubeClient({ transport });
  const addresses = await PodAddresses.open(join(folder, 'addresses.json'));
  const start = () =>
    runNode({
      client,
      logger: LOG,
      folders: {
        pod: ({ metadata }) => join(folder, 'pods', metadata.name, metadata.uid),
        claim: (namespace, claim) => join(folder, 'volumes', namespace, claim),
        log: ({ metadata }, container) => join(folder, 'logs', `${metadata.name}-${container}.log`),
        fatalFile: ({ metadata }, container) =>
          join(folder, 'logs', `${metadata.name}-${container}.fatal`),
      },
      addresses,
      imageRoot: () => '/',
      extraEnv: () => Promise.resolve({}),
      setpriv: null,
    });
  let node = start();
  t.after(async () => {
    await node.stop({ replica: 5_000, primary: 5_000 });
    end.abort();
    await server.close();
    transport.close();
    await rm(folder, { recursive: true, force: true });
  });
  const { signal } = end;
  return {
    client,
    folder,
    restart: async (meanwhile) => {
      await node.stop({ replica: 5_000, primary: 5_000 });
      await meanwhile();
      node = start();
    },
    pod: async (name) => {
      try {
        return await client.get(PODS, { namespace: 'default', name }, { signal });
      } catch (error) {
        if (isNotFound(error)) return null;
        throw error;
      }
    },
    until: waiting({ withinMs: WAIT_MS }),
  };
}

const SCRIPT = 'cat /etc/demo/word > /data/word; echo $$ > /data/pid; exec sleep 1000';

function aSet(replicas: number) {
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'demo', namespace: 'default' },
    spec: {
      replicas,
      serviceName: 'demo',
      podManagementPolicy: 'Parallel',
      updateStrategy: { type: 'OnDelete' },
      selector: { matchLabels: { app: 'demo' } },
      template: {
        metadata: { labels: { app: 'demo' } },
        spec: {
          terminationGracePeriodSeconds: 5,
          containers: [
            {
              name: 'main',
              image: 'none',
              // Paths inside a script are not mapped to host paths, so pass them as arguments.
              command: [
                '/bin/sh',
                '-c',
                SCRIPT.replaceAll('/etc/demo/word', '"$1"').replaceAll('/data', '"$2"'),
              ],
              args: ['sh', '/etc/demo/word', '/data'],
              volumeMounts: [
                { name: 'config', mountPath: '/etc/demo' },
                { name: 'data', mountPath: '/data' },
              ],
            },
          ],
          volumes: [{ name: 'config', configMap: { name: 'demo' } }],
        },
      },
      volumeClaimTemplates: [
        {
          metadata: { name: 'data' },
          spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
        },
      ],
    },
  };
}

const isReady = (pod: KubeObject | null) => {
  const status = pod?.['status'] as { conditions?: { type: string; status: string }[] } | undefined;
  return status?.conditions?.some((it) => it.type === 'Ready' && it.status === 'True') === true;
};
const restarts = (pod: KubeObject | null) => {
  const status = pod?.['status'] as { containerStatuses?: { restartCount: number }[] } | undefined;
  return status?.containerStatuses?.[0]?.restartCount ?? 0;
};
const isAlive = (pid: number) => {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
};

describe('a node of this machine', () => {
  it('puts a warning about the archive into the last status of a deleted pod', async (t) => {
    const { client, folder, pod, until } = await aWorld(t);
    const call = { signal: AbortSignal.timeout(2 * WAIT_MS) };
    const metadata = { namespace: 'default', name: 'demo-0' };
    const containers = [{ name: 'main', image: 'none', command: ['/bin/sleep', '1000'] }];
    const spec = { nodeName: 'local', containers, volumes: [{ name: 'tmp', emptyDir: {} }] };
    const made = await client.create(PODS, { apiVersion: 'v1', kind: 'Pod', metadata, spec }, call);
    await until('it is ready', async () => isReady(await pod('demo-0')));
    await writeFile(join(folder, 'logs/archive-incomplete.txt'), '3 are missing');
    await client.delete(PODS, metadata, call);
    const { resourceVersion } = made.metadata;
    const query = { resourceVersion, timeoutSeconds: 60, silenceMs: WAIT_MS };
    for await (const { type, object } of client.watch(PODS, query, call)) {
      if (type !== 'DELETED') continue;
      const [{ state }] = object.status.containerStatuses;
      assert.equal(state.terminated?.message, 'ArchiveIncomplete: 3 are missing');
      return;
    }
    assert.fail('the pod was not deleted');
  });

  it('runs the pods of a StatefulSet, starts them again, ends them, and keeps their volumes', async (t) => {
    const { client, folder, pod, until } = await aWorld(t);
    const write = { signal: AbortSignal.timeout(WAIT_MS) };
    const name = { namespace: 'default', name: 'demo' };
    const ready = (which: string) =>
      until(`${which} is ready`, async () => isReady(await pod(which)));
    const data = async (file: string) =>
      (await readFile(join(folder, 'volumes', 'default', 'data-demo-0', file), 'utf8')).trim();

    await client.create(STATEFUL_SETS, aSet(2), write);
    await until('waits for its ConfigMap, and says so', async () => {
      const status = (await pod('demo-0'))?.['status'];
      return JSON.stringify(status ?? {}).includes('configmaps \\"demo\\" not found');
    });
    const map = { apiVersion: 'v1', kind: 'ConfigMap', metadata: name, data: { word: 'one' } };
    await client.create(CONFIG_MAPS, map, write);
    await ready('demo-0');
    await ready('demo-1');
    await until('the script has run', async () => (await data('pid').catch(() => '')) !== '');
    assert.equal(await data('word'), 'one');
    const first = Number(await data('pid'));

    process.kill(first, 'SIGKILL');
    await until('started again', async () => restarts(await pod('demo-0')) === 1);
    await ready('demo-0');
    await until('another process', async () => Number(await data('pid')) !== first);
    const second = Number(await data('pid'));
    const before = await pod('demo-0');

    const change = { type: 'merge', value: { data: { word: 'two' } } } as const;
    await client.patch(CONFIG_MAPS, name, change, write);
    await client.delete(PODS, { namespace: 'default', name: 'demo-0' }, write);
    await until('another pod of the same name', async () => {
      const now = await pod('demo-0');
      return now !== null && now.metadata.uid !== before?.metadata.uid && isReady(now);
    });
    assert.equal(isAlive(second), false, 'two processes would have one volume');
    await until('reads the new word', async () => (await data('word')) === 'two');

    const scale = { type: 'merge', value: { spec: { replicas: 1 } } } as const;
    await client.patch(STATEFUL_SETS, name, scale, write);
    await until('demo-1 is gone', async () => (await pod('demo-1')) === null);
    assert.ok(isReady(await pod('demo-0')));
  });
});

describe('the folder of a claim', () => {
  const named = (name: string) => ({ namespace: 'default', name });
  const call = () => ({ signal: AbortSignal.timeout(WAIT_MS) });

  /** demo-0 runs, and its volume has the file `old`. */
  async function withData(t: TestContext) {
    const world = await aWorld(t);
    const { client, folder, until, pod } = world;
    const volume = join(folder, 'volumes', 'default', 'data-demo-0');
    const claims = async () => (await client.list(PERSISTENT_VOLUME_CLAIMS, {}, call())).items;
    const map = { apiVersion: 'v1', kind: 'ConfigMap', metadata: named('demo') };
    await client.create(CONFIG_MAPS, { ...map, data: { word: 'one' } }, call());
    await client.create(STATEFUL_SETS, aSet(1), call());
    await until('demo-0 runs', async () => isReady(await pod('demo-0')));
    await until('its claim is held', async () => Boolean((await claims())[0]?.metadata.finalizers));
    await writeFile(join(volume, 'old'), '');
    const deleteClaim = () => client.delete(PERSISTENT_VOLUME_CLAIMS, named('data-demo-0'), call());
    const hasOld = () => existsSync(join(volume, 'old'));
    return { ...world, volume, claims, deleteClaim, hasOld };
  }

  it('is removed once the pod is gone, and the next pod gets an empty one', async (t) => {
    const { client, claims, deleteClaim, hasOld, until, pod, restart } = await withData(t);
    const [before] = await claims();
    await deleteClaim();
    await restart(async () => {});
    await pause(600);
    assert.ok(hasOld(), 'the pod still has the claim');
    await client.delete(PODS, named('demo-0'), call());
    await until('a new claim and a new pod', async () => {
      const [now] = await claims();
      const isNew = now !== undefined && now.metadata.uid !== before?.metadata.uid;
      return isNew && isReady(await pod('demo-0'));
    });
    assert.equal(hasOld(), false);
  });

  it('is removed after a restart, together with the rest of an interrupted removal', async (t) => {
    const { client, volume, claims, deleteClaim, until, restart } = await withData(t);
    const trash = join(volume, '../.data-demo-0.deleted');
    await restart(async () => {
      await client.delete(STATEFUL_SETS, named('demo'), call());
      await deleteClaim();
      await mkdir(join(trash, 'rest'), { recursive: true });
    });
    await until('the claim is gone', async () => (await claims()).length === 0);
    assert.deepEqual([existsSync(volume), existsSync(trash)], [false, false]);
  });

  it('stays when the objects are lost, and so does the store of local backups', async (t) => {
    const { client, folder, deleteClaim, hasOld, until, pod, restart } = await withData(t);
    const store = join(folder, 'volumes', 'default', LOCAL_STORE_CLAIM);
    await mkdir(store);
    await restart(async () => {
      const patch = { type: 'merge', value: { metadata: { finalizers: null } } } as const;
      await client.patch(PERSISTENT_VOLUME_CLAIMS, named('data-demo-0'), patch, call());
      await deleteClaim();
      await client.delete(PODS, named('demo-0'), call());
    });
    const claim = {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: named(LOCAL_STORE_CLAIM),
      spec: aSet(1).spec.volumeClaimTemplates[0]?.spec,
    };
    await client.create(PERSISTENT_VOLUME_CLAIMS, claim, call());
    await until('demo-0 runs again', async () => isReady(await pod('demo-0')));
    await client.delete(PERSISTENT_VOLUME_CLAIMS, named(LOCAL_STORE_CLAIM), call());
    await pause(600);
    assert.deepEqual([hasOld(), existsSync(store)], [true, true]);
  });
});

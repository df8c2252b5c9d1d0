import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { dirname, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import type { MysqlCluster } from '@radondb/api';
import { isTrue } from '@radondb/api';
import { createKubeClient, createTransport, type KubeClient } from '@radondb/kube';
import { connectByKubeconfig } from '@radondb/kube/kubeconfig';
import { MYSQL_CLUSTERS, PERSISTENT_VOLUME_CLAIMS, SECRETS } from '@radondb/kube/resources';
import {
  HeldError,
  NotFoundError,
  PortInUseError,
  RuntimeFailedError,
  SpecRefusedError,
} from '../../../lib/runtime/src/command/errors.ts';
import { eventually } from '../../../test/support/wait.ts';
import { saveAppliedSpec } from '../../src/cluster/applied.ts';
import { applyToRunning } from '../../src/cluster/apply-file.ts';
import { checkApplied } from '../../src/cluster/check-applied.ts';
import { readLocalState } from '../../src/cluster/local-state.ts';
import { connectRuntime } from '../../src/control/client.ts';
import { clusterLayout, dataFolderLayout, memberLayout } from '../../src/data-folder/layout.ts';
import { openDataFolder } from '../../src/data-folder/open.ts';
import { findOrphans } from '../../src/processes/orphans.ts';
import { type LocalRuntime, startRuntime } from '../../src/runtime.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const FAKE_AGENT = fileURLToPath(new URL('../fake-agent.ts', import.meta.url));

const aCluster = (name = 'demo', replicas = 3): MysqlCluster => ({
  apiVersion: 'radondb.com/v1',
  kind: 'MysqlCluster',
  metadata: { name },
  spec: { replicas },
});

/** A local runtime whose agents are fakes and whose mysqld is only asked for its version. */
async function start(
  t: TestContext,
  root: string,
  clusters = [aCluster()],
  onlyIfEmpty = false,
  { version = '9.7.4', env = process.env } = {},
): Promise<LocalRuntime> {
  const runtime = await startRuntime({
    dataFolder: root,
    clusters,
    onlyIfEmpty,
    env,
    command: 'test',
    signal: t.signal,
    onProgress: () => {},
    onChange: () => {},
    onDown: () => {},
    agentEntryPoint: FAKE_AGENT,
    tools: {
      mysqld: {
        version,
        source: 'path',
        mysqld: { file: '/bin/false', args: [] },
        mysql: null,
        mysqlbinlog: null,
        mysqldump: null,
        serverArgs: [],
        pluginDir: '/nowhere',
        root: null,
        passedOver: [],
        notes: [],
      },
      setpriv: null,
    },
  });
  t.after(() => runtime.kill());
  return runtime;
}

async function ready(runtime: LocalRuntime): Promise<MysqlCluster> {
  return await eventually('Ready', () => {
    const [view] = runtime.views();
    return view !== undefined && isTrue(view.cluster, 'Ready') && view.cluster;
  });
}

test('a cluster becomes Ready, reports its processes and saves its state', async (t) => {
  const root = join(temporaryFolder(t), 'data');
  const layout = dataFolderLayout(root);
  const runtime = await start(t, root);
  const { status } = await ready(runtime);
  assert.equal(status?.primary, 'demo-0');
  const first = await readLocalState(clusterLayout(layout, 'demo').stateFile);
  assert.equal(status?.endpoints?.primary, `127.0.0.1:${first?.ports.primary}`);
  for (const member of status?.members ?? []) {
    const pid = member.local?.agentPid ?? 0;
    const words = readFileSync(`/proc/${pid}/cmdline`, 'utf8');
    assert.match(words, /--cluster-config.*cluster\.json/);
    assert.doesNotMatch(words, /password/);
  }
  const [view] = runtime.views();
  assert.equal(view?.members[0]?.connections, 7);

  const client = await connectRuntime(layout);
  const [cluster] = (await client?.clusters()) ?? [];
  assert.equal(cluster?.metadata.name, 'demo');
  const order = { to: null, timeoutMs: 1_000 };
  await assert.rejects(client!.switchover('demo', order), (error: Error) => {
    assert(error instanceof RuntimeFailedError);
    assert.match(error.message, /this agent is not real/);
    return true;
  });
  await assert.rejects(client!.switchover('other', order), NotFoundError);
  await assert.rejects(client!.switchover('demo', { ...order, to: 'x' }), /demo-0, demo-1, demo-2/);
  await assert.rejects(start(t, root), HeldError);

  assert.deepEqual((await findOrphans(layout.root)).map(({ kind }) => kind).toSorted(), [
    'agent',
    'agent',
    'agent',
    'control-plane',
  ]);
  await runtime.stop();
  assert.deepEqual(await findOrphans(layout.root), []);
  assert.equal(await connectRuntime(layout), null);

  const again = await start(t, root);
  await ready(again);
  const second = await readLocalState(clusterLayout(layout, 'demo').stateFile);
  assert.deepEqual(second, first, 'ports stay');
  await again.stop();
});

test('a killed agent is restarted, and the cluster becomes Ready again', async (t) => {
  const runtime = await start(t, join(temporaryFolder(t), 'data'), [aCluster('demo', 1)]);
  const before = (await ready(runtime)).status?.members?.[0]?.local?.agentPid ?? 0;
  process.kill(before, 'SIGKILL');
  await eventually('another agent', async () => {
    const after = (await ready(runtime)).status?.members?.[0]?.local?.agentPid ?? 0;
    return after !== before && after > 0;
  });
  await runtime.stop();
});

test('passwords are random and appear only in files that only their owner can read', async (t) => {
  const root = join(temporaryFolder(t), 'data');
  const runtime = await start(t, root, [aCluster('demo', 1)]);
  await ready(runtime);
  const files = clusterLayout(dataFolderLayout(root), 'demo');
  const internal = await secret(root, 'demo-internal');
  const { password } = JSON.parse(readFileSync(files.credentialsFile, 'utf8'));
  const passwords = [internal['agent'] ?? '', internal['replication'] ?? '', String(password)];
  assert.equal(new Set(passwords).size, 3);
  assert.ok(
    passwords.every((it) => it.length === 32),
    'MySQL cuts SOURCE_PASSWORD off after 32',
  );
  assert.equal(statSync(files.credentialsFile).mode & 0o777, 0o600);
  assert.equal(statSync(files.clientFile).mode & 0o777, 0o600);
  const member = memberLayout(files, 'demo-0');
  const page = await (await fetch(runtime.page ?? '')).text();
  const layout = dataFolderLayout(root);
  const others = [member.agentLog, files.lastStatusFile, layout.runtimeLog, layout.controlPlaneLog];
  for (const words of [page, ...others.map((it) => readFileSync(it, 'utf8'))]) {
    for (const password of passwords) assert.equal(words.includes(password), false);
  }
  await runtime.stop();
});

async function ask<T>(
  root: string,
  work: (client: KubeClient, call: { readonly signal: AbortSignal }) => Promise<T>,
): Promise<T> {
  const path = dataFolderLayout(root).kubeconfig;
  const transport = createTransport(await connectByKubeconfig({ kind: 'file', path }));
  try {
    return await work(createKubeClient({ transport }), { signal: AbortSignal.timeout(10_000) });
  } finally {
    transport.close();
  }
}

async function secret(root: string, name: string): Promise<Readonly<Record<string, string>>> {
  const object = await ask(root, (client, call) =>
    client.get(SECRETS, { namespace: 'default', name }, call),
  );
  return Object.fromEntries(
    Object.entries(object['data'] as Record<string, string>).map(([key, value]) => [
      key,
      Buffer.from(value, 'base64').toString(),
    ]),
  );
}

test('a folder that holds another cluster is refused with nothing changed', async (t) => {
  const root = join(temporaryFolder(t), 'data');
  const runtime = await start(t, root, [aCluster('demo', 1)]);
  await ready(runtime);
  await runtime.stop();
  const { stateFile, specFile } = clusterLayout(dataFolderLayout(root), 'demo');
  const before = readFileSync(stateFile, 'utf8') + readFileSync(specFile, 'utf8');
  await assert.rejects(start(t, root, [aCluster('other', 1)]), (error: Error) => {
    assert(error instanceof SpecRefusedError);
    assert.match(error.message, /holds the cluster demo/);
    return true;
  });
  assert.equal(readFileSync(stateFile, 'utf8') + readFileSync(specFile, 'utf8'), before);
});

test('a deleted cluster is recreated by its manifest and does not block other manifests', async (t) => {
  const root = join(temporaryFolder(t), 'data');
  const runtime = await start(t, root, [aCluster('demo', 1)]);
  await ready(runtime);
  await ask(root, (client, call) =>
    client.delete(MYSQL_CLUSTERS, { namespace: 'default', name: 'demo' }, call),
  );
  await eventually('it is gone', () => runtime.views().length === 0);
  await runtime.stop();
  const layout = dataFolderLayout(root);
  const other = await checkApplied(layout, [aCluster('other', 1)]);
  assert.equal(other.changed.length, 1);
  // As if the local runtime had been killed before it saw the deletion.
  await saveAppliedSpec(layout, aCluster('demo', 1));
  const again = await start(t, root, [aCluster('demo', 1)]);
  await ready(again);
  await again.stop();
});

test('the sample is applied only to a folder without clusters', async (t) => {
  const root = join(temporaryFolder(t), 'data');
  const shop = { namespace: 'default', name: 'shop' };
  const sample = [aCluster('demo', 1)];
  await (await start(t, root, [aCluster('shop', 1)])).stop();
  const resumed = await start(t, root, sample, true);
  assert.deepEqual(resumed.awaited, ['shop']);
  assert.equal((await ready(resumed)).metadata.name, 'shop');
  await ask(root, (client, call) => client.delete(MYSQL_CLUSTERS, shop, call));
  await eventually('it is gone', () => resumed.views().length === 0);
  await resumed.stop();
  const emptied = await start(t, root, sample, true);
  assert.deepEqual(emptied.awaited, ['demo']);
  await emptied.stop();
});

test('the sample is refused while a deleted cluster of its name has retained data', async (t) => {
  const root = join(temporaryFolder(t), 'data');
  const clusters = [aCluster('demo', 1)];
  const createAndDelete = async (...objects) => {
    const runtime = await start(t, root, clusters);
    await ready(runtime);
    for (const [resource, name] of objects) {
      await ask(root, (client, call) =>
        client.delete(resource, { namespace: 'default', name }, call),
      );
      await eventually('it is gone', () => runtime.views().length === 0);
    }
    await runtime.stop();
  };
  await createAndDelete([MYSQL_CLUSTERS, 'demo']);
  await assert.rejects(
    start(t, root, clusters, true).then((runtime) => runtime.stop()),
    /deleted cluster demo.*up -f FILE --data .*down --delete --data /s,
  );
  await createAndDelete([MYSQL_CLUSTERS, 'demo'], [PERSISTENT_VOLUME_CLAIMS, 'data-demo-0']);
  await (await start(t, root, clusters, true)).stop();
});

test('a new cluster of an unobtainable series is refused and not stored', async (t) => {
  const folder = temporaryFolder(t);
  const root = join(folder, 'data');
  const env = { PATH: folder, XDG_CACHE_HOME: folder, RADONDB_MYSQL_SOURCES: 'none' };
  const up = (cluster) => start(t, root, [cluster], false, { version: '8.4.6', env });
  const refusal = /shop needs MySQL 9\.7.*version: "8\.4".*Cannot find or download/s;
  await assert.rejects(
    up(aCluster('shop', 1)).then((runtime) => runtime.stop()),
    refusal,
  );
  const runtime = await up({ ...aCluster(), spec: { replicas: 1, mysql: { version: '8.4' } } });
  await ask(root, async (client, call) => {
    const target = { layout: runtime.layout, client, env, onProgress: () => {}, ...call };
    const apply = (...clusters) => applyToRunning(target, { clusters, accountObjects: [] }, false);
    await assert.rejects(apply(aCluster('demo', 1), aCluster('shop', 1)), refusal);
    await apply(aCluster('demo', 1));
    const { items } = await client.list(MYSQL_CLUSTERS, {}, call);
    assert.deepEqual(
      items.map((it) => [it.metadata.name, it.spec.mysql.version]),
      [['demo', '8.4']],
    );
  });
  await runtime.stop();
});

test('a blocked member port is reported before anything starts', async (t) => {
  const root = join(temporaryFolder(t), 'data');
  const { addressesFile } = await openDataFolder(root);
  const networks = { pods: '127.95.251', services: '127.127.251', known: {} };
  writeFileSync(addressesFile, JSON.stringify(networks));
  const other = createServer();
  await new Promise<void>((resolve) => other.listen(3306, '127.95.251.1', resolve));
  t.after(() => other.close());
  await assert.rejects(start(t, root), (error: Error) => {
    assert(error instanceof PortInUseError);
    assert.match(error.message, new RegExp(`3306 \\(mysql\\) is in use by process ${process.pid}`));
    return true;
  });
});

test('a state that is damaged or of a newer version is refused', async (t) => {
  const root = join(temporaryFolder(t), 'data');
  const runtime = await start(t, root, [aCluster('demo', 1)]);
  await runtime.stop();
  const { stateFile } = clusterLayout(dataFolderLayout(root), 'demo');
  mkdirSync(dirname(stateFile), { recursive: true });
  writeFileSync(stateFile, '{"format":9}');
  await assert.rejects(start(t, root, [aCluster('demo', 1)]), /newer version/);
  writeFileSync(stateFile, '{"format":1}');
  await assert.rejects(start(t, root, [aCluster('demo', 1)]), /state\.json is damaged/);
});

/**
 * The whole controller on a real kube-apiserver with everything around it failing: what was asked for comes about all the same, in the
 * order that is safe, and once. Its parts have tests of their own for each of these faults (lib/kube/test).
 */
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, beforeEach, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { apiCall, type Json } from '../../integration/controller/api-call.ts';
import {
  type ControllerProcess,
  startController,
} from '../../integration/controller/controller-process.ts';
import { FakeNodes } from '../../integration/controller/fake-nodes.ts';
import { FlakyLink } from '../../integration/controller/flaky-link.ts';
import { type ControlPlane, startControlPlane } from '../../support/kube/control-plane.ts';
import { whyNoControlPlane } from '../../support/kube/find.ts';
import { kubectl } from '../../support/kube/kubectl.ts';
import { testSeed } from '../../support/seed.ts';
import { waiting } from '../../support/wait.ts';

const MANIFESTS = fileURLToPath(new URL('../../../manifests/', import.meta.url));
const STEP_CLOCK = new URL('../../integration/controller/step-clock.mjs', import.meta.url).href;
const LOG_COMPILATIONS = import.meta.resolve('../../integration/controller/log-compilations.mjs');
const RIGHTS = ['service-account', 'cluster-role', 'cluster-role-binding', 'role', 'role-binding'];
const NAMESPACE = 'shop';
const WITHIN_MS = 90_000;
const EXTERNAL = { RADONDB_WEBHOOK_CERTIFICATES: 'external' };

describe('the controller and faults', { skip: await whyNoControlPlane() }, () => {
  let plane: ControlPlane;
  let nodes: FakeNodes;
  let link: FlakyLink;
  let direct: string;
  let flaky: string;
  let value = 100;
  /** As the rolling restart has to go, whatever happens meanwhile. */
  let inTurn: readonly string[] = [];
  const running = new Set<ControllerProcess>();
  const seed = testSeed();

  const run = async (...args: string[]): Promise<string> => {
    const result = await kubectl(plane, args);
    assert.equal(result.code, 0, `kubectl ${args.join(' ')}: ${result.stderr}`);
    return result.stdout;
  };
  const start = (kubeconfig: string, env: Record<string, string> = {}): ControllerProcess => {
    const controller = startController(kubeconfig, { ...EXTERNAL, ...env });
    running.add(controller);
    return controller;
  };
  const until = waiting({
    withinMs: WITHIN_MS,
    everyMs: 50,
    retry: true,
    explain: () =>
      [...nodes.happened, ...[...running].map((it) => it.log().slice(-2_000))].join('\n'),
  });
  const path = (rest: string, group = '/apis/radondb.com/v1'): string =>
    `${group}/namespaces/${NAMESPACE}/${rest}`;
  const demo = async (): Promise<Json> => await apiCall(plane, 'GET', path('mysqlclusters/demo'));
  const isSettled = async (): Promise<boolean> => {
    const { status, metadata } = await demo();
    const holds = (type: string): boolean =>
      status?.conditions?.find((it: Json) => it.type === type)?.status === 'True';
    return (
      status?.observedGeneration === metadata.generation && holds('Ready') && holds('ConfigApplied')
    );
  };
  /** A setting that needs every member to restart. */
  const change = async (): Promise<void> => {
    value += 1;
    nodes.happened.length = 0;
    const primary = nodes.logs.get('demo')?.primary;
    const replicas = ['demo-2', 'demo-1', 'demo-0'].filter((it) => it !== primary);
    inTurn = [...replicas, `${primary} handed over`, `${primary}`].map((it) =>
      it.endsWith(' over') ? it : `${it} went`,
    );
    const spec = { mysql: { config: { table_open_cache: value } } };
    await apiCall(plane, 'PATCH', path('mysqlclusters/demo'), { spec });
  };
  const configured = async (): Promise<boolean> => {
    const map = await apiCall(plane, 'GET', path('configmaps/demo-config', '/api/v1'));
    return (
      new RegExp(`table_open_cache[^0-9]{1,6}${value}\\b`).test(JSON.stringify(map.data)) &&
      (await isSettled())
    );
  };
  /** Of the restart alone: what the nodes could not do meanwhile is not the controller's. */
  const happened = (): readonly string[] => nodes.happened.filter((it) => it.startsWith('demo-'));

  before(async () => {
    process.stdout.write(`# seed ${seed}\n`);
    plane = await startControlPlane({ signal: AbortSignal.timeout(WITHIN_MS) });
    await run('apply', '-f', `${MANIFESTS}crds`);
    await run('wait', '--for=condition=Established', '--timeout=30s', '-f', `${MANIFESTS}crds`);
    await run('apply', '-f', `${MANIFESTS}base/namespace.yaml`);
    for (const name of RIGHTS) await run('apply', '-f', `${MANIFESTS}base/controller-${name}.yaml`);
    await run('create', 'namespace', NAMESPACE);
    const token = await run('create', 'token', '-n', 'radondb-system', 'radondb-controller');
    direct = await plane.kubeconfigFor({ token: token.trim() });
    link = await FlakyLink.open(plane.url, randomOf(seed));
    flaky = join(plane.directory, 'flaky.json');
    await writeFile(flaky, (await readFile(direct, 'utf8')).replace(plane.url, link.url), {
      mode: 0o600,
    });
    nodes = new FakeNodes(plane, NAMESPACE);
    nodes.start();
    const controller = start(direct);
    await run('apply', '-n', NAMESPACE, '-f', `${MANIFESTS}samples/cluster.yaml`);
    await until('the cluster is settled', isSettled);
    await stop(controller);
  });
  beforeEach(async () => {
    for (const it of running) await stop(it);
    link.faults = {};
    await apiCall(
      plane,
      'DELETE',
      '/apis/coordination.k8s.io/v1/namespaces/radondb-system/leases/radondb-controller',
    );
  });
  after(async () => {
    for (const it of running) await stop(it);
    await nodes?.end();
    await link?.close();
    await plane?.stop();
  });
  const stop = async (it: ControllerProcess): Promise<void> => {
    running.delete(it);
    await it.kill('SIGKILL');
  };

  it('the API server is killed and restarted between the steps of a rolling restart', async () => {
    start(direct);
    await change();
    for (const step of inTurn.slice(0, 2)) {
      await until(step, async () => await Promise.resolve(nodes.happened.includes(step)));
      await plane.restartApiServer();
    }
    await until('all members run with it', configured);
    assert.deepEqual(happened(), inTurn);
  });

  it('the API server falls silent and goes on', async () => {
    start(direct);
    await change();
    await until(
      'a member went',
      async () => await Promise.resolve(nodes.happened.includes(inTurn[0] ?? '')),
    );
    const pid = plane.apiServerPid;
    assert.ok(pid !== null);
    process.kill(pid, 'SIGSTOP');
    // Longer than a renewal may take: the lease is lost, and what is under way with it.
    await sleep(20_000);
    process.kill(pid, 'SIGCONT');
    await until('all members run with it', configured);
    assert.deepEqual(happened(), inTurn);
  });

  it('connections are cut at any byte: watches, lists, writes', async () => {
    // The pods' list alone has 36,000: tries are cut within it, and one comes through before the pauses between them are as long as this test.
    link.faults = { cutWithinBytes: 150_000 };
    start(flaky);
    await change();
    await until('all members run with it', configured);
    // On a fast machine that is done before much was cut: it goes on, and nothing more may come of it.
    let n = 0;
    await until('20 connections were cut', async () => {
      n += 1;
      const metadata = { annotations: { 'rival/n': String(n) } };
      await apiCall(plane, 'PATCH', path('mysqlclusters/demo'), { metadata });
      return link.cuts >= 20;
    });
    assert.deepEqual(happened(), inTurn);
  });

  it('every answer is late, and lists come in pieces', async () => {
    link.faults = { delayMs: 700 };
    start(flaky);
    await change();
    await until('all members run with it', configured);
    assert.deepEqual(happened(), inTurn);
  });

  it('watches say nothing more, and nobody closes them', async () => {
    const controller = start(flaky);
    await until(
      'it has looked',
      async () => await Promise.resolve(controller.log().includes('"outcome":"up to date"')),
    );
    link.faults = { isSilent: true };
    await change();
    await sleep(5_000);
    link.faults = {};
    await until('all members run with it', configured);
    assert.deepEqual(happened(), inTurn);
  });

  it('somebody writes to every object all the time: conflicts without end', async () => {
    start(direct);
    const end = new AbortController();
    let writes = 0;
    const rival = (async () => {
      const children = ['statefulsets/demo', 'configmaps/demo-config', 'services/demo-primary'];
      while (!end.signal.aborted) {
        writes += 1;
        const metadata = { annotations: { 'rival/n': String(writes) } };
        const [set = '', ...others] = children;
        await apiCall(plane, 'PATCH', path(set, '/apis/apps/v1'), { metadata });
        for (const it of others) await apiCall(plane, 'PATCH', path(it, '/api/v1'), { metadata });
        await apiCall(plane, 'PATCH', path('mysqlclusters/demo'), { metadata });
      }
    })();
    try {
      await change();
      await until('all members run with it', configured);
      await until('50 rounds of writes', async () => await Promise.resolve(writes > 50));
    } finally {
      end.abort();
      await rival;
    }
    assert.deepEqual(happened(), inTurn);
  });

  it('of two controllers one works, and the other one when it is killed', async () => {
    const two = [
      start(direct, { RADONDB_INSTANCE: 'a' }),
      start(direct, { RADONDB_INSTANCE: 'b' }),
    ];
    const works = (it: ControllerProcess): boolean => it.log().includes('"msg":"reconciled"');
    await until('one works', async () => await Promise.resolve(two.some(works)));
    const leader = two.find(works);
    const other = two.find((it) => it !== leader);
    assert.ok(leader !== undefined && other !== undefined);
    await change();
    await until(
      'a member went',
      async () => await Promise.resolve(nodes.happened.includes(inTurn[0] ?? '')),
    );
    assert.equal(works(other), false, 'two work at once');
    await stop(leader);
    await until('all members run with it', configured);
    assert.equal(works(other), true);
    assert.deepEqual(happened(), inTurn);
  });

  it('a leader that was stopped and goes on writes nothing any more', async () => {
    const first = start(direct, { RADONDB_INSTANCE: 'a' });
    await until(
      'it works',
      async () => await Promise.resolve(first.log().includes('"msg":"reconciled"')),
    );
    first.signal('SIGSTOP');
    const second = start(direct, { RADONDB_INSTANCE: 'b' });
    await change();
    await until(
      'a member went',
      async () => await Promise.resolve(nodes.happened.includes(inTurn[0] ?? '')),
    );
    first.signal('SIGCONT');
    await until('all members run with it', configured);
    assert.deepEqual(happened(), inTurn);
    assert.ok(second.log().includes('"msg":"reconciled"'));
  });

  it('compiles its large schemas before it has a lease to renew', async (t) => {
    const controller = start(direct, { NODE_OPTIONS: `--import=${LOG_COMPILATIONS}` });
    await change();
    await until('all members run with it', configured);
    const [asCandidate, asLeader] = controller
      .log()
      .split('"msg":"leader changed"')
      .map((part) => [...part.matchAll(/^compiled (\d+)/gm)].map((it) => Number(it[1])));
    t.diagnostic(JSON.stringify({ asCandidate, asLeader }));
    assert.ok(Math.max(...asLeader) < Math.max(...asCandidate) / 5);
  });

  it('the wall clock is set two hours on and back again', async () => {
    const controller = start(direct, { NODE_OPTIONS: `--import=${STEP_CLOCK}` });
    await until(
      'it works',
      async () => await Promise.resolve(controller.log().includes('"msg":"reconciled"')),
    );
    const lease = async (): Promise<Json> =>
      (
        await apiCall(
          plane,
          'GET',
          '/apis/coordination.k8s.io/v1/namespaces/radondb-system/leases/radondb-controller',
        )
      ).spec;
    const before = await lease();
    await change();
    for (const step of inTurn) {
      controller.signal('SIGUSR2');
      await until(step, async () => await Promise.resolve(nodes.happened.includes(step)));
    }
    await until('all members run with it', configured);
    assert.deepEqual(happened(), inTurn);
    const now = await lease();
    assert.deepEqual(
      [now.holderIdentity, now.leaseTransitions],
      [before.holderIdentity, before.leaseTransitions],
    );
  });
});

/** mulberry32. */
function randomOf(seed: number): () => number {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let t = state;
    t = Math.imul(t ^ (t >>> 15), t | 1);
    t ^= t + Math.imul(t ^ (t >>> 7), t | 61);
    return ((t ^ (t >>> 14)) >>> 0) / 2 ** 32;
  };
}

// The whole controller with a fleet on a real kube-apiserver: prints memory, latency and cold start. See README.md.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { availableParallelism, cpus, loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { pino } from 'pino';
import { CONTROL_PLANE, findKubeParts } from '../../lib/binaries/src/index.ts';
import { isAlreadyExists, unless } from '../../lib/kube/src/client/api-error.ts';
import type { KubeObject } from '../../lib/kube/src/kube-object.ts';
import { Reflector } from '../../lib/kube/src/reflector/reflector.ts';
import * as resources from '../../lib/kube/src/resources.ts';
import { clientOf } from '../../local-runtime/src/control-plane/connection.ts';
import { installDefinitions } from '../../local-runtime/src/control-plane/definitions.ts';
import { startControlPlane } from '../../local-runtime/src/kube/control-plane.ts';
import { bundleTo } from '../../test/support/install/bundle-to.ts';
import { cpusBetween, cpuTimes } from './cpu-times.ts';
import { createCluster } from './features.ts';
import { SyntheticNodes } from './synthetic-nodes.ts';

const CONTROLLER = fileURLToPath(new URL('../../controller/src/main.ts', import.meta.url));
const MANIFESTS = fileURLToPath(new URL('../../manifests/', import.meta.url));
const NAMESPACE = 'fleet';
const QUEUED = /^workqueue_depth\{[^}]*name="mysqlcluster"[^}]*\} (\S+)$/gm;
const RECONCILES =
  /^controller_runtime_reconcile_total\{[^}]*controller="mysqlcluster"[^}]*\} (\S+)$/gm;
const MIB = 1024 * 1024;

const { values } = parseArgs({
  options: {
    clusters: { type: 'string', default: '1000' },
    /** Of each cluster; a nightly schedule keeps seven by default. */
    backups: { type: 'string', default: '7' },
    rate: { type: 'string', default: '20' },
    seconds: { type: 'string', default: '30' },
    /** Seconds without a change that are measured; 1,000 clusters are all looked at within 30. */
    rest: { type: 'string', default: '35' },
    /** The time limit of each step. */
    minutes: { type: 'string', default: '10' },
    profile: { type: 'string' },
    metrics: { type: 'string' },
    /** A folder to keep the fleet in: the first run makes it, further ones measure at once. */
    fleet: { type: 'string' },
  },
});
const [clusters, rate, seconds] = [values.clusters, values.rate, values.seconds].map(Number) as [
  number,
  number,
  number,
];
const restMs = Number(values.rest) * 1_000;
const print = (text: string): void => void process.stdout.write(`${text}\n`);
const load = (): string => loadavg()[0]?.toFixed(1) ?? '?';
const logger = pino({ level: 'warn' }, pino.destination(2));

const directory = await mkdtemp(join(tmpdir(), 'fleet-'));
const isMade = values.fleet !== undefined && existsSync(join(values.fleet, 'made'));
const end = new AbortController();
const { signal } = end;
const found = await findKubeParts(CONTROL_PLANE, { env: process.env, build: 'never' });
const plane = await startControlPlane({
  dataDir: values.fleet ?? directory,
  programs: { etcd: found.etcd.file, kubeApiServer: found['kube-apiserver'].file },
  // Synthetic nodes and the bench are clients that must not be slowed down in the controller's place.
  apiServerArgs: ['--max-requests-inflight=2000', '--max-mutating-requests-inflight=1000'],
  signal,
});
const { client, close } = clientOf(plane);
let controller: Running | null = null;
try {
  await installDefinitions(client, join(MANIFESTS, 'crds'), signal);
  const [cpu] = cpus();
  print(
    `machine   ${cpu?.model}, ${availableParallelism()} CPUs, load ${load()}, Node ${process.version}`,
  );
  const program = await bundleTo(CONTROLLER, join(directory, 'controller.mjs'));
  const nodes = new SyntheticNodes(client, logger, signal);
  nodes.start();
  const fleet = followFleet();
  if (!isMade) {
    controller = await makeFleet(program, fleet);
    await controller.stop();
  }
  if (values.fleet !== undefined) await writeFile(join(values.fleet, 'made'), '');
  await until(
    'every agent answers',
    () => nodes.agents >= clusters * 3,
    () => `${nodes.agents} of ${clusters * 3} do`,
  );
  print(`machine   load ${load()} before the cold start`);
  const startedAt = performance.now();
  nodes.polled.clear();
  const beforeStart = cpuTimes(null);
  controller = await startController(program);
  await until(
    'every cluster has been polled',
    () => nodes.polled.size >= clusters,
    () => `${nodes.polled.size} of ${clusters} have`,
  );
  print(`cold start  ${since(startedAt)} from exec until every cluster was polled`);
  print(`  ${cpusBetween(beforeStart, cpuTimes(controller.pid))}`);
  print(`  ${await memoryOf(controller)}`);
  if (restMs > 0) {
    // A whole round of looks, so that each cluster is looked at once at its own time.
    const rest = cpuTimes(controller.pid);
    const looks = await metric(controller, RECONCILES);
    await sleep(restMs, undefined, { signal });
    const looked = ((await metric(controller, RECONCILES)) - looks) / (restMs / 1_000);
    print(`at rest   ${looked.toFixed(0)} looks a second, ${await memoryOf(controller)}`);
    print(`  ${await metric(controller, QUEUED)} clusters are overdue`);
    print(`  ${cpusBetween(rest, cpuTimes(controller.pid))}, load ${load()}`);
  }
  const beforeChanges = cpuTimes(controller.pid);
  const latencies = await changeClusters(fleet);
  print(`changes   ${latencies.length} of ${rate * seconds}, ${rate} a second`);
  print(`  spec changed → status written   ${percentiles(latencies)}`);
  print(`  ${cpusBetween(beforeChanges, cpuTimes(controller.pid))}`);
  if (values.metrics !== undefined)
    await writeFile(values.metrics, await (await fetch(metricsOf(controller))).text());
  print(`memory    ${await memoryOf(controller)} at the end`);
  print(`machine   load ${load()} at the end`);
} finally {
  await controller?.stop();
  end.abort(new Error('the measurement is over'));
  close();
  await plane.stop();
  await rm(directory, { recursive: true, force: true });
}
process.exit();

async function makeFleet(program: string, fleet: Fleet): Promise<Running> {
  for (const name of ['radondb-system', NAMESPACE]) {
    const object = { apiVersion: 'v1', kind: 'Namespace', metadata: { name } };
    await client.create(resources.NAMESPACES, object, { signal }).catch(unless(isAlreadyExists));
  }
  const startedAt = performance.now();
  // Before the controller starts, because it would take a Backup that has no status yet.
  await makeClusters();
  print(`created   the custom resources in ${since(startedAt)}`);
  const running = await startController(program);
  controller = running;
  await until('every cluster is Ready', () => fleet.settled() === clusters, fleet.describe);
  print(
    `made      ${clusters} clusters, ${clusters * 3} pods and what belongs to them in ${since(startedAt)} (the API server's and the nodes' time, too)`,
  );
  print(`memory    ${await memoryOf(running)} after that`);
  return running;
}

async function makeClusters(): Promise<void> {
  let next = 0;
  const worker = async (): Promise<void> => {
    for (let index = next++; index < clusters; index = next++) {
      const member = { namespace: NAMESPACE, name: `db-${index}`, index };
      await createCluster(client, { ...member, backups: Number(values.backups) }, signal);
    }
  };
  await Promise.all(Array.from({ length: 4 }, worker));
}

interface Fleet {
  settled(): number;
  describe(): string;
  /** When the status of this generation was seen. */
  reported(name: string, generation: number): Promise<number>;
}

function followFleet(): Fleet {
  const done = new Set<string>();
  const waiting = new Map<string, (atMs: number) => void>();
  const source = new Reflector<KubeObject>({
    ...{ client, resource: resources.MYSQL_CLUSTERS, logger, project: (object) => object },
  });
  source.onEvent((event) => {
    if (event.type === 'deleted') return;
    const { metadata } = event.object;
    const { observedGeneration, conditions = [] } = (event.object['status'] ?? {}) as {
      observedGeneration?: number;
      conditions?: readonly { type: string; status: string }[];
    };
    const holds = (type: string): boolean =>
      conditions.some((it) => it.type === type && it.status === 'True');
    const isSettled =
      observedGeneration === metadata.generation && holds('Ready') && holds('ConfigApplied');
    if (isSettled) done.add(metadata.name);
    const key = `${metadata.name} ${observedGeneration}`;
    waiting.get(key)?.(performance.now());
    waiting.delete(key);
  });
  void source.run(signal);
  return {
    settled: () => done.size,
    describe: () => `${done.size} of ${clusters} are`,
    reported: (name, generation) =>
      new Promise((resolve) => void waiting.set(`${name} ${generation}`, resolve)),
  };
}

/** By the clock; each from the API server's answer until its status is seen. */
async function changeClusters(fleet: Fleet): Promise<readonly number[]> {
  const latencies: number[] = [];
  const pending: Promise<void>[] = [];
  const startedAt = performance.now();
  const change = async (n: number): Promise<void> => {
    // A step that shares no divisor with the number of clusters visits each before any again.
    const name = `db-${(n * 7919) % clusters}`;
    const { metadata } = await client.get(
      resources.MYSQL_CLUSTERS,
      { namespace: NAMESPACE, name },
      { signal },
    );
    const next = (metadata.generation ?? 0) + 1;
    const reported = fleet.reported(name, next);
    const patch = {
      type: 'merge',
      value: { spec: { deletionProtection: next % 2 === 0 } },
    } as const;
    await client.patch(resources.MYSQL_CLUSTERS, { namespace: NAMESPACE, name }, patch, { signal });
    const changedAt = performance.now();
    latencies.push(Math.max(0, (await reported) - changedAt));
  };
  for (let sent = 0; sent < rate * seconds;) {
    const due = Math.min(rate * seconds, ((performance.now() - startedAt) / 1_000) * rate);
    for (; sent < Math.floor(due); sent += 1) pending.push(change(sent));
    await sleep(2, undefined, { signal });
  }
  await Promise.race([Promise.all(pending), sleep(30_000, undefined, { signal })]);
  return latencies;
}

interface Running {
  readonly pid: number;
  readonly port: number;
  stop(): Promise<void>;
}

async function startController(program: string): Promise<Running> {
  const profile =
    values.profile === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${values.profile}`];
  const child: ChildProcess = spawn(
    process.execPath,
    [
      ...profile,
      program,
      '--kubeconfig',
      plane.adminKubeconfigPath,
      '--host',
      '127.0.0.1',
      '--port',
      '0',
    ],
    {
      env: {
        PATH: process.env['PATH'],
        RADONDB_AGENT_IMAGE: 'radondb/mysql-agent:bench',
        RADONDB_NAMESPACE: 'radondb-system',
        RADONDB_INSTANCE: 'bench',
        // Nobody serves a webhook here.
        RADONDB_WEBHOOK_CERTIFICATES: 'external',
        // As its manifest has it.
        ...{ MALLOC_ARENA_MAX: '2', MALLOC_TRIM_THRESHOLD_: '131072' },
        MALLOC_MMAP_THRESHOLD_: '131072',
        NODE_OPTIONS:
          process.env['BENCH_NODE_OPTIONS'] ?? '--max-old-space-size=192 --max-semi-space-size=4',
      },
      stdio: ['ignore', 'pipe', 'inherit'],
    },
  );
  const exited = once(child, 'exit');
  if (child.stdout === null || child.pid === undefined) throw new Error('it does not start');
  const lines = createInterface(child.stdout);
  const port = await new Promise<number>((resolve, reject) => {
    lines.on('line', (line) => {
      const { msg, level, port: at } = JSON.parse(line);
      if (msg === 'controller runs') resolve(at);
      else if (level >= 40) process.stderr.write(`${line}\n`);
    });
    void exited.then(() => reject(new Error('the controller has ended')));
  });
  return {
    pid: child.pid,
    port,
    stop: async () => {
      if (child.exitCode === null && child.signalCode === null) child.kill('SIGTERM');
      await exited;
    },
  };
}

async function scrape(running: Running): Promise<string> {
  return await fetch(metricsOf(running))
    .then((it) => it.text())
    .catch(() => '');
}

function sumOf(text: string, pattern: RegExp): number {
  return [...text.matchAll(pattern)].reduce((sum, [, value]) => sum + Number(value), 0);
}

async function metric(running: Running, pattern: RegExp): Promise<number> {
  return sumOf(await scrape(running), pattern);
}

function metricsOf({ port }: Running): string {
  return `http://127.0.0.1:${port}/metrics`;
}

async function memoryOf(running: Running): Promise<string> {
  const { pid } = running;
  const text = await readFile(`/proc/${pid}/status`, 'utf8');
  const kib = (name: string): number =>
    Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(text)?.[1]);
  const mib = (name: string): string => `${Math.round((kib(name) * 1024) / MIB)} MiB`;
  const heap = await metric(running, /^nodejs_heap_size_used_bytes (\S+)$/gm);
  const external = await metric(running, /^nodejs_external_memory_bytes (\S+)$/gm);
  return (
    `${mib('VmRSS')} RSS (${mib('RssFile')} of it the program's files), ${mib('VmHWM')} at its peak, ${Math.round(heap / MIB)} MiB of heap in use, ` +
    `${Math.round(external / MIB)} MiB external`
  );
}

async function until(
  what: string,
  holds: () => boolean | Promise<boolean>,
  describe: () => string,
): Promise<void> {
  const deadline = performance.now() + Number(values.minutes) * 60_000;
  while (!(await holds())) {
    if (performance.now() > deadline) throw new Error(`not in time: ${what}: ${describe()}`);
    // What is asked may be the controller, which has other things to do.
    await sleep(200, undefined, { signal });
  }
}

function since(startedAtMs: number): string {
  return `${((performance.now() - startedAtMs) / 1_000).toFixed(1)} s`;
}

function percentiles(milliseconds: readonly number[]): string {
  const sorted = milliseconds.toSorted((a, b) => a - b);
  const at = (share: number): string =>
    `${sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))]?.toFixed(1)} ms`;
  return `p50 ${at(0.5)}, p95 ${at(0.95)}, p99 ${at(0.99)}, worst ${at(1)} (n = ${sorted.length})`;
}

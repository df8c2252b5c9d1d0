/**
 * Online settings and `kubectl rollout restart` in a production cluster whose maintenance window is
 * closed, from the operator of 0.4.0 through its upgrade to current agents.
 */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { pathToFileURL } from 'node:url';
import { pino } from 'pino';
import { type Programs, preparePrograms } from '../../../../local-runtime/src/programs.ts';
import { CURRENT_ROOT, FIFTH_RELEASE, releasedRoot } from '../../../compatibility/released.ts';
import { pidOf } from '../../../compatibility/upgrade-cluster.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findControlPlane, whyNoControlPlane } from '../../../support/kube/find.ts';
import { kubectl as runKubectl } from '../../../support/kube/kubectl.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { steadyWriter } from '../../../support/workloads/steady-writer.ts';

const WAIT_MS = 600_000;
const skip = (await findRealMysqld()).reason ?? (await whyNoControlPlane());
const LIMITS = `SELECT @@GLOBAL.connection_memory_limit, @@GLOBAL.global_connection_memory_limit,
  @@GLOBAL.global_connection_memory_tracking`;
const UNLIMITED = '18446744073709551615,18446744073709551615,0';
const limits = (session, all, tracking) => ({
  connection_memory_limit: session,
  global_connection_memory_limit: all,
  global_connection_memory_tracking: tracking,
});

describe('a production cluster of 0.4.0 outside its maintenance window', { skip }, () => {
  let demo: DemoCluster;
  let programs: Programs;
  let started: readonly number[];

  async function kubectl(...args: string[]): Promise<string> {
    const target = {
      kubectlFile: (await findControlPlane()).kubectl.file,
      adminKubeconfigPath: join(demo.data, 'kubeconfig'),
      directory: demo.folder,
    };
    const { code, stdout, stderr } = await runKubectl(target, args, { timeoutMs: 120_000 });
    assert.equal(code, 0, stderr);
    return stdout;
  }
  const cluster = async () => JSON.parse(await kubectl('get', 'myc', 'demo', '-o', 'json'));
  const until = (what, look) =>
    demo.eventually(what, look, { withinMs: WAIT_MS, everyMs: 1_000, retry: true });
  const pids = async () => (await demo.status()).members.map(({ local }) => local.mysqldPid);

  async function configure(config: object, reason = 'AllCurrent'): Promise<void> {
    const patch = JSON.stringify({ spec: { mysql: { config } } });
    await until('the change is admitted', () =>
      kubectl('patch', 'myc', 'demo', '--type=merge', '-p', patch),
    );
    await until(`ConfigApplied has the reason ${reason}`, async () => {
      const { metadata, status } = await cluster();
      const found = status.conditions.find(({ type }) => type === 'ConfigApplied');
      return found.reason === reason && found.observedGeneration === metadata.generation;
    });
  }

  /** @returns the distinct answers */
  async function onEveryMember(sql: string): Promise<readonly string[]> {
    const [login, { members }] = [await demo.login(), await demo.status()];
    const rows = new Set<string>();
    for (const { local } of members) {
      const [host, port] = local.mysqlAddress.split(':');
      const connection = await connectMysql({ ...login, host, port, supportBigNumbers: true });
      rows.add((await connection.query({ sql, rowsAsArray: true }))[0].join());
      connection.destroy();
    }
    return [...rows];
  }

  before(async () => {
    demo = new DemoCluster({}, { settings: 'production' });
    await mkdir(join(demo.folder, 'current'));
    programs = await preparePrograms(join(demo.folder, 'current'), pino({ level: 'silent' }));
    demo.main = join(await releasedRoot(FIFTH_RELEASE), 'cli/src/main.ts');
    const schedule = `0 ${(new Date().getUTCHours() + 12) % 24} * * *`;
    const spec = {
      maintenance: { schedule, duration: '1h' },
      mysql: { config: { innodb_old_blocks_pct: 40 } },
    };
    const object = {
      apiVersion: 'radondb.com/v1',
      kind: 'MysqlCluster',
      metadata: { name: 'demo' },
    };
    const file = join(demo.folder, 'demo.yaml');
    await writeFile(file, JSON.stringify({ ...object, spec }));
    await demo.ok('up', '--detach', '--timeout', '220s', '-f', file);
    demo.main = join(CURRENT_ROOT, 'cli/src/main.ts');
    started = await pids();
  });
  after(async () => await demo?.close());

  it('restarts nothing at the upgrade, in spite of an earlier rollout restart', async () => {
    await kubectl('rollout', 'restart', 'statefulset/demo');
    // The local runtime restarts its control plane from this file: API, webhook and controller.
    const program = join(demo.data, 'programs/control-plane.mjs');
    const upgraded = join(demo.folder, 'upgraded');
    await writeFile(
      program,
      `process.argv[process.argv.indexOf('--manifests') + 1] = ${JSON.stringify(join(CURRENT_ROOT, 'manifests'))};
       (await import('node:fs')).writeFileSync(${JSON.stringify(upgraded)}, '');
       await import(${JSON.stringify(pathToFileURL(programs.controlPlane))});`,
    );
    process.kill(await pidOf(program), 'SIGKILL');
    await until('the current control plane starts', () => existsSync(upgraded));
    await configure({ max_connections: 201 });
    assert.deepEqual(await onEveryMember('SELECT @@max_connections'), ['201']);
    const { status } = await cluster();
    assert.deepEqual([status.operations ?? [], status.maintenance.pending], [[], undefined]);
    assert.deepEqual(await pids(), started);
  });

  it('does not report as applied what the old agents cannot set', async () => {
    await configure({ ...limits('64M', '1G', true), max_connections: 202 }, 'WaitingForWindow');
    const isSet = async () => (await onEveryMember('SELECT @@max_connections')).join() === '202';
    await until('the old agents have set what they can', isSet);
    assert.deepEqual(await onEveryMember(LIMITS), [UNLIMITED]);
    assert.deepEqual(await pids(), started);
  });

  it('restarts every member on kubectl rollout restart, and loses no write', async (t) => {
    await writeFile(
      join(demo.data, 'programs/agent.mjs'),
      `await import(${JSON.stringify(pathToFileURL(programs.agent))});`,
    );
    const writer = await steadyWriter(await demo.login());
    t.after(() => writer.close());
    await kubectl('rollout', 'restart', 'statefulset/demo');
    const isDone = async () => (await cluster()).status.operations[0].state === 'Done';
    await until('the restart is done', isDone);
    await writer.writes(20);
    await writer.stop();
    writer.assertStored(await demo.sql('SELECT n FROM app.steady'));
    assert.equal(new Set([...started, ...(await pids())]).size, 6);
    assert.ok((await demo.status()).failovers.some(({ kind }) => kind === 'switchover'));
    assert.deepEqual(await onEveryMember(LIMITS), ['67108864,1073741824,1']);
    started = await pids();
  });

  it('then changes and removes the memory limits at once', async () => {
    await configure(limits('32M', '512M', 1));
    assert.deepEqual(await onEveryMember(LIMITS), ['33554432,536870912,1']);
    await configure({ ...limits(null, null, null), innodb_old_blocks_pct: null });
    assert.deepEqual(await onEveryMember(LIMITS), [UNLIMITED]);
    assert.deepEqual(await onEveryMember('SELECT @@innodb_old_blocks_pct'), ['37']);
    assert.deepEqual(await pids(), started);
  });
});

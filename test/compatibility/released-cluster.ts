/** A local cluster that a release runs, and whose programs are then replaced one at a time. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { request } from 'node:https';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import { MEMBER_PORTS } from '@radondb/api';
import { pino } from 'pino';
import { parse } from 'yaml';
import { type Programs, preparePrograms } from '../../local-runtime/src/programs.ts';
import { apiCall } from '../integration/controller/api-call.ts';
import { connectMysql } from '../support/cluster/profile.ts';
import type { DemoCluster } from '../support/cluster/radondb-command.ts';
import type { SteadyWriter } from '../support/workloads/steady-writer.ts';
import { CURRENT_ROOT } from './released.ts';

export const OURS = '/apis/radondb.com/v1/namespaces/default';
export const CORE = '/api/v1/namespaces/default';
export const CLUSTER = `${OURS}/mysqlclusters/demo`;

const loading = (file: string) => `await import(${JSON.stringify(pathToFileURL(file))});`;

export function releasedCluster(demo: DemoCluster) {
  let programs: Programs;
  /** A current program creates this file when it starts. */
  const markerOf = (pid: number | string) => join(demo.folder, `current-program-${pid}`);
  const marking = `(await import('node:fs')).writeFileSync(${JSON.stringify(markerOf(''))} + process.pid, '');`;

  /** The subcommands of `demo` then come from this checkout. */
  function use(root: string): void {
    demo.main = join(root, 'cli/src/main.ts');
  }

  async function api(method: string, path: string, body?: object) {
    const { clusters, users } = parse(await readFile(join(demo.data, 'api/kubeconfig'), 'utf8'));
    const { server, 'certificate-authority-data': ca } = clusters[0].cluster;
    const plane = { url: server, caPem: atob(ca), token: users[0].user.token };
    return await apiCall(plane, method, path, body);
  }

  /** `STATUS Reason`, or undefined until the controller has seen the current generation. */
  async function conditionOf(path: string, type: string): Promise<string | undefined> {
    const { metadata, status } = await api('GET', path);
    const found = status?.conditions?.find((it) => it.type === type);
    const isCurrent = found !== undefined && status.observedGeneration === metadata.generation;
    return isCurrent ? `${found.status} ${found.reason}` : undefined;
  }

  /** The member's own report. */
  async function reportOf(name: string) {
    const { status } = await api('GET', `${CORE}/pods/${name}`);
    const file = (path: string) => readFile(join(demo.data, 'clusters/demo', path));
    const options = {
      host: status.podIP,
      port: MEMBER_PORTS.api,
      path: '/v1/status',
      ca: await file('ca.crt'),
      cert: await file('operator/tls.crt'),
      key: await file('operator/tls.key'),
      checkServerIdentity: () => undefined,
      agent: false,
    };
    return await new Promise((resolve, reject) => {
      request(options, (response) => resolve(json(response)))
        .on('error', reject)
        .end();
    });
  }

  async function agentOf(name: string) {
    const { member, role, agentPid, mysqldPid } = await reportOf(name);
    const version = existsSync(markerOf(agentPid)) ? 'current' : 'released';
    return { member, role, version, agentPid, mysqldPid };
  }

  const agents = () => Promise.all(['demo-0', 'demo-1', 'demo-2'].map(agentOf));

  /** Kills a member's processes. It comes back with the agent that is installed now. */
  async function crash({ member, agentPid, mysqldPid }): Promise<void> {
    process.kill(mysqldPid, 'SIGKILL');
    process.kill(agentPid, 'SIGKILL');
    await demo.eventually(
      `${member} replicates again`,
      async () => {
        const report = await reportOf(member).catch(() => null);
        return report?.agentPid !== agentPid && report?.state === 'following';
      },
      180_000,
    );
  }

  /** The local runtime restarts its control plane from one file: API, webhook and controller. */
  async function upgradeOperator(): Promise<void> {
    await mkdir(join(demo.folder, 'current'));
    programs = await preparePrograms(join(demo.folder, 'current'), pino({ level: 'silent' }));
    const program = join(demo.data, 'programs/control-plane.mjs');
    const manifests = JSON.stringify(join(CURRENT_ROOT, 'manifests'));
    await writeFile(
      program,
      `process.argv[process.argv.indexOf('--manifests') + 1] = ${manifests};
       ${marking} ${loading(programs.controlPlane)}`,
    );
    process.kill(await pidOf(program), 'SIGKILL');
    use(CURRENT_ROOT);
    const hasStarted = async () =>
      existsSync(markerOf(await pidOf(program))) && (await api('GET', CLUSTER));
    await demo.eventually('the current control plane starts', hasStarted, { retry: true });
  }

  /** As with a new image, each member gets the current agent when it restarts. */
  async function installAgent(): Promise<void> {
    await writeFile(join(demo.data, 'programs/agent.mjs'), marking + loading(programs.agent));
  }

  /** The webhook of a control plane that has just started does not answer at once. */
  async function change(spec: object): Promise<void> {
    const patch = () => api('PATCH', CLUSTER, { spec });
    await demo.eventually('the change is admitted', patch, { retry: true });
  }

  /** Runs `radondb restart`, and checks that members of both releases ran side by side. */
  async function restart(): Promise<void> {
    let isMixed = false;
    const look = async () => {
      const all = await agents().catch(() => []);
      isMixed ||= new Set(all.map(({ version }) => version)).size === 2;
    };
    const watch = setInterval(() => void look(), 500);
    await demo.ok('restart', 'demo').finally(() => clearInterval(watch));
    assert.ok(isMixed);
    assert.deepEqual(
      (await agents()).map(({ version }) => version),
      ['current', 'current', 'current'],
    );
  }

  /** Stops the writer, and checks that every member has every acknowledged row. */
  async function assertNothingLost(writer: SteadyWriter): Promise<void> {
    const { acknowledged } = await writer.stop();
    assert.ok(acknowledged.length >= 250);
    await demo.whole();
    const [login, { members }] = [await demo.login(), await demo.status()];
    assert.equal(members.length, 3);
    for (const { name, local } of members) {
      const [host, port] = local.mysqlAddress.split(':');
      const connection = await connectMysql({ ...login, host, port: Number(port) });
      const [rows] = await connection.query('SELECT n FROM steady').finally(() => connection.end());
      const present = new Set(rows.map(({ n }) => n));
      const lost = acknowledged.filter((n) => !present.has(n));
      assert.deepEqual(lost, [], `${name} lacks acknowledged rows`);
    }
  }

  return {
    ...{ use, api, conditionOf, agents, crash, change },
    ...{ upgradeOperator, installAgent, restart, assertNothingLost },
  };
}

/** The process that runs a program in this test's own folder. */
export async function pidOf(program: string): Promise<number> {
  for (const pid of (await readdir('/proc')).filter((name) => /^\d+$/.test(name))) {
    const command = await readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '');
    if (command.split('\0').includes(program)) return Number(pid);
  }
  assert.fail(`no process runs ${program}`);
}

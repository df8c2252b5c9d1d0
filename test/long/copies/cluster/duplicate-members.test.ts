/** Copies of all members run elsewhere with the same names, certificates and cluster ID (I15). */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'node:test';
import { CURRENT_ROOT, releasedRoot } from '../../../compatibility/released.ts';
import {
  allMembers,
  type LocalMember,
  signalMember,
  snapshotVolume,
} from '../../../support/cluster/member-volumes.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { SteadyWriter } from '../../../support/workloads/steady-writer.ts';

/** 0.4.0, whose agents do not identify their process. */
const UNIDENTIFIED = '9b2771f131fb3abf34f4e77a5f829f7d8c85b330';

/** Starts an agent with the member's settings at another address, without a Kubernetes API. */
function startCopy({ name, local }: LocalMember, volume: string, root: string) {
  const ofAgent = (file: string) =>
    readFileSync(`/proc/${local.agentPid}/${file}`, 'utf8').split('\0');
  const settings = ofAgent('environ')
    .filter((it) => /^RADONDB_(?!POD_DIR|SERVICE_ACCOUNT_DIR)/.test(it))
    .map((it) => it.split(/=(.*)/s, 2));
  const host = local.mysqlAddress!.replace(/\d+:\d+$/, `24${name.at(-1)}`);
  const env = {
    ...Object.fromEntries(settings),
    PATH: process.env['PATH'],
    RADONDB_DATA_DIR: volume,
    RADONDB_LISTEN_HOST: host,
    RADONDB_LOOPBACK_HOST: host,
  };
  const config = ofAgent('cmdline').find((it) => it.endsWith('cluster.json'))!;
  const args = [
    '--conditions=@radondb/source',
    join(root, 'agent/src/main.ts'),
    '--cluster-config',
    config,
  ];
  const out = openSync(`${volume}.log`, 'w');
  const child = spawn(process.execPath, args, { env, stdio: ['ignore', out, out] });
  const exited = new Promise((resolve) => child.once('exit', resolve));
  return { name, host, child, exited, log: () => readFileSync(`${volume}.log`, 'utf8') };
}

it('refuses copies of its members, and fails over while they run', async (t) => {
  const released = await releasedRoot(UNIDENTIFIED);
  const demo = new DemoCluster();
  const copies: ReturnType<typeof startCopy>[] = [];
  let writer: SteadyWriter | undefined;
  async function stopCopies() {
    for (const { child } of copies) child.kill('SIGINT');
    await Promise.all(copies.map(({ exited }) => exited));
  }
  t.after(async () => {
    await Promise.all([writer?.close(), stopCopies()]);
    await demo.close();
  });
  await demo.ok('up', '--detach', '--timeout', '220s');
  await demo.sql('CREATE TABLE app.steady (n INT PRIMARY KEY)');
  const volumes = new Map<string, string>();
  for (const member of await allMembers(demo)) {
    await demo.whole();
    volumes.set(member.name, await snapshotVolume(demo, member));
  }
  await demo.whole();
  const login = await demo.login();
  writer = new SteadyWriter({ connect: () => connectMysql(login), pauseMs: 30, retryMs: 200 });
  await writer.writes(100);
  writer.errors.clear();

  const { primary = '' } = await demo.status();
  const [current] = await demo.replicas();
  for (const it of await allMembers(demo))
    copies.push(
      startCopy(it, volumes.get(it.name)!, it.name === current ? CURRENT_ROOT : released),
    );
  const reported = async () =>
    (await demo.status()).conditions?.find((it) => it.reason === 'DuplicateMember')?.message;
  await demo.eventually(
    'the status names every copy',
    async () => {
      for (const { child, log } of copies) assert.equal(child.exitCode, null, log());
      const message = await reported();
      return copies.every(({ name, host }) => message?.includes(`${name} at ${host}`));
    },
    180_000,
  );
  await demo.eventually(
    'the copies of the replicas run mysqld',
    () => copies.every(({ name, log }) => name === primary || log().includes('mysqld started')),
    180_000,
  );
  await writer.writes(100);
  assert.deepEqual([...writer.errors], []);
  assert.equal((await demo.status()).primary, primary);
  assert.match(await demo.read('status', 'demo'), /refusing a second process/);

  // Its copy is now the only process with its name that answers.
  const frozen = await demo.member(primary);
  signalMember(frozen, 'SIGSTOP');
  try {
    await writer.writes(200);
  } finally {
    signalMember(frozen, 'SIGKILL');
  }
  await writer.stop();
  await demo.whole(180_000);
  assert.notEqual((await demo.status()).primary, primary);
  writer.assertStored(await demo.sql('SELECT n FROM app.steady'));
  // An agent starts no receiver and makes no promise before it has caught up.
  for (const { child, log } of copies) {
    assert.equal(child.exitCode, null, log());
    assert.doesNotMatch(log(), /caught up with the cluster log|raft leader elected/);
  }

  await stopCopies();
  await demo.eventually('the condition is gone', async () => (await reported()) === undefined);
});

/**
 * `durability: strict`: all members lose their unsynced data under load, and the primary's disk is
 * destroyed. The data folder is a file system on a loop device, which is shut down without a flush.
 */

import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { processesOf } from '../../../chaos/process-check.ts';
import { keepBlockingSessions } from '../../../support/cluster/demo-kubectl.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { eventually } from '../../../support/wait.ts';
import { SteadyWriter } from '../../../support/workloads/steady-writer.ts';

const ROUNDS = Number(process.env['POWER_LOSS_ROUNDS'] ?? 4);
const WRITERS = 16;
/** EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH. */
const SHUT_DOWN = 'open(D, $ARGV[0]) && ioctl(D, 0x8004587d, $how = pack("L", 2)) or die $!';

const canMount =
  existsSync('/dev/loop-control') && spawnSync('unshare', ['--mount', 'true']).status === 0;
const skip = (await findRealMysqld()).reason ?? (!canMount && 'loop devices need root');
if (!skip && process.env['RADONDB_TEST_INSIDE'] === undefined) {
  const command = ['env', 'unshare', '--mount', process.execPath, ...process.execArgv];
  process.execve('/usr/bin/env', [...command, ...process.argv.slice(1)], {
    ...process.env,
    RADONDB_TEST_INSIDE: '1',
  });
}

test('a power loss of all members that destroys the primary', { skip }, async (t) => {
  const demo = new DemoCluster({}, { settings: 'production', syncMs: 2 });
  const [image, bootId] = ['disk.img', 'boot-id'].map((name) => join(demo.folder, name));
  const memberFolder = (name) => join(demo.data, 'clusters/demo/members', name);
  const writers = [];
  t.after(async () => {
    await demo.run('down');
    await Promise.all(writers.map((it) => it.close()));
    spawnSync('umount', ['--lazy', demo.data]);
    spawnSync('umount', ['/proc/sys/kernel/random/boot_id']);
    await demo.close();
  });
  mkdirSync(demo.data);
  execFileSync('mkfs.ext4', ['-q', image, '16G']);
  // Only this mount namespace sees the other boot ID.
  writeFileSync(bootId, randomUUID());
  execFileSync('mount', ['--bind', bootId, '/proc/sys/kernel/random/boot_id']);
  const mount = () => execFileSync('mount', ['-o', 'loop', image, demo.data]);
  mount();
  rmSync(join(demo.data, 'lost+found'), { recursive: true });
  await demo.ok('up', '-d');
  await keepBlockingSessions(demo);
  await demo.sql('CREATE TABLE steady (n INT PRIMARY KEY)');
  const login = await demo.login();

  async function connectTo(name) {
    const [host, port] = (await demo.member(name)).local.mysqlAddress.split(':');
    return (await connectMysql({ ...login, host, port: Number(port) })).on('error', () => {});
  }

  /** With `blocksAppliers`, the relay logs have the only copies of the rows that survive. */
  async function losePowerUnderLoad({ blocksAppliers }) {
    const { primary } = await demo.status();
    for (const name of blocksAppliers ? await demo.replicas() : [])
      await (await connectTo(name)).query('LOCK TABLES steady READ');
    const connect = () => connectTo(primary);
    for (let count = 0; count < WRITERS; count += 1)
      writers.push(new SteadyWriter({ connect, first: writers.length * 1_000_000 }));
    await Promise.all(writers.slice(-WRITERS).map((it) => it.writes(60)));
    const processes = processesOf(demo.data);
    for (const { pid } of processes) process.kill(pid, 'SIGSTOP');
    execFileSync('perl', ['-e', SHUT_DOWN, demo.data]);
    spawnSync('kill', ['-KILL', ...processes.map(({ pid }) => String(pid))]);
    await Promise.all(writers.map((it) => it.close()));
    await eventually('the disk is released', () => spawnSync('umount', [demo.data]).status === 0);
    writeFileSync(bootId, randomUUID());
    mount();
    rmSync(memberFolder(primary), { recursive: true });
    await demo.ok('up', '-d', '--timeout', '180s');
    await demo.whole();
  }

  async function missingOn(name) {
    const connection = await connectTo(name);
    const [rows] = await connection.query('SELECT n FROM steady');
    await connection.end();
    const acknowledged = new Set(writers.flatMap((it) => it.acknowledged));
    return {
      of: acknowledged.size,
      missing: acknowledged.difference(new Set(rows.map(({ n }) => n))).size,
    };
  }

  for (let round = 1; round <= ROUNDS; round += 1) {
    await losePowerUnderLoad({ blocksAppliers: round % 2 === 1 });
    const results = await Promise.all(
      (await demo.status()).members.map((it) => missingOn(it.name)),
    );
    assert.deepEqual(
      results.map((it) => it.missing),
      [0, 0, 0],
      `round ${round}`,
    );
    process.stdout.write(
      `round ${round}: every member has all ${results[0].of} acknowledged rows\n`,
    );
  }

  await t.test('loses rows if the gate does not sync', async () => {
    const program = join(demo.data, 'programs/relay-gate.mjs');
    const code = readFileSync(program, 'utf8');
    writeFileSync(program, code.replaceAll(/syncer\.\s*sync\(\s*\)/g, 'Promise.resolve()'));
    // Each start of mysqld loads the program again.
    for (const name of await demo.replicas()) {
      const { mysqldPid } = (await demo.member(name)).local;
      process.kill(mysqldPid, 'SIGKILL');
      await demo.eventually(`${name} restarts`, async () => {
        const { local, state } = await demo.member(name);
        return local.mysqldPid !== mysqldPid && state === 'following';
      });
    }
    await demo.whole();
    await losePowerUnderLoad({ blocksAppliers: true });
    const { missing } = await missingOn((await demo.status()).primary);
    t.diagnostic(`${missing} acknowledged rows are missing without the sync`);
    assert.ok(missing > 0);
  });
});

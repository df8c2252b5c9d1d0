/** Each member has a file system on a loop device, which hangs, fails or loses its unsynced data. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { MEMBER_PORTS } from '@radondb/api';
import { timeoutSignal } from '@radondb/runtime';
import { writeManifest } from '../../../chaos/manifest.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { eventually } from '../../../support/wait.ts';
import { steadyWriter } from '../../../support/workloads/steady-writer.ts';

const NAMES = ['demo-0', 'demo-1', 'demo-2'];
const WITHIN_MS = 120_000;
/** EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH. */
const SHUT_DOWN = 'open(D, $ARGV[0]) && ioctl(D, 0x8004587d, $how = pack("L", 2)) or die $!';

const canMount =
  fs.existsSync('/dev/loop-control') && spawnSync('unshare', ['--mount', 'true']).status === 0;
const skip = (await findRealMysqld()).reason ?? (!canMount && 'loop devices need root');
if (!skip && process.env['RADONDB_TEST_INSIDE'] === undefined) {
  const command = ['env', 'unshare', '--mount', process.execPath, ...process.execArgv];
  process.execve('/usr/bin/env', [...command, ...process.argv.slice(1)], {
    ...process.env,
    RADONDB_TEST_INSIDE: '1',
  });
}

const run = (file, ...args) => execFileSync(file, args, { encoding: 'utf8' }).trim();
const signal = (name, { agentPid, mysqldPid }) =>
  spawnSync('kill', [`-${name}`, ...[agentPid, mysqldPid].filter(Boolean).map(String)]);

function aVolume(demo, name) {
  const folder = join(demo.data, 'clusters/demo/members', name);
  const image = join(demo.folder, `${name}.img`);
  const mount = () => run('mount', '-o', 'loop,errors=remount-ro', image, folder);
  // As in a pod, the agent's log is not on the volume.
  run('ln', '-sf', join(demo.folder, `${name}.log`), join(folder, 'logs/agent.log'));
  run('mkfs.ext4', '-q', '-d', folder, image, '8G');
  mount();
  const device = () => basename(run('findmnt', '-no', 'SOURCE', folder));
  return {
    folder,
    hang: () => run('fsfreeze', '--freeze', folder),
    thaw: () => spawnSync('fsfreeze', ['--unfreeze', folder]),
    fail: () => run('perl', '-e', SHUT_DOWN, folder),
    makeReadOnly: () => fs.writeFileSync(`/sys/fs/ext4/${device()}/trigger_fs_error`, 'test'),
    async remount() {
      await eventually('the volume is released', () => spawnSync('umount', [folder]).status === 0);
      mount();
    },
  };
}

async function aClusterOnVolumes(t, profile, replicas = NAMES.length) {
  const demo = new DemoCluster({}, profile);
  const volumes = {};
  t.after(async () => {
    for (const volume of Object.values(volumes)) volume.thaw();
    await demo.run('down');
    for (const { folder } of Object.values(volumes)) spawnSync('umount', ['--lazy', folder]);
    await demo.close();
  });
  const repository = join(import.meta.dirname, '../../../..');
  const manifest = await writeManifest(repository, demo.folder, replicas, undefined, profile);
  await demo.ok('up', '-d', '-f', manifest, '--timeout', '300s');
  await demo.sql('CREATE TABLE t (n INT PRIMARY KEY)');
  await demo.ok('down');
  for (const name of NAMES.slice(0, replicas)) volumes[name] = aVolume(demo, name);
  await demo.ok('up', '-d', '-f', manifest, '--timeout', '300s');
  return { demo, volumes, login: await demo.login() };
}

test('writes continue when a volume hangs, with the production settings', { skip }, async (t) => {
  const { demo, volumes, login } = await aClusterOnVolumes(t, { settings: 'production' });
  await demo.whole();
  const writer = await steadyWriter(login);
  try {
    for (const role of ['replica', 'primary']) {
      const { name } = (await demo.status()).members.find((it) => it.role === role);
      writer.measure();
      volumes[name].hang();
      const isReported = async () => {
        const { primary = name, conditions } = await demo.status();
        return (
          primary !== name &&
          conditions.some((it) => it.type === 'Redundant' && it.status === 'False')
        );
      };
      await demo.eventually(`the cluster does not rely on ${name}`, isReported, WITHIN_MS);
      await writer.writes(100);
      t.diagnostic(`a hung ${role} paused writes for ${writer.measure().longestStallMs} ms`);
      volumes[name].thaw();
      await demo.caughtUp();
    }
  } finally {
    for (const volume of Object.values(volumes)) volume.thaw();
    await writer.close();
  }
  await demo.whole();
  writer.assertStored(await demo.sql('SELECT n FROM steady'));
});

test('the only member keeps its sessions through stalls of a minute', { skip }, async (t) => {
  const { demo, volumes, login } = await aClusterOnVolumes(t, { settings: 'production' }, 1);
  const { epoch, members } = await demo.status();
  const { mysqldPid } = members[0].local;
  const writer = await steadyWriter(login);
  const session = (await connectMysql(login)).on('error', () => {});
  const frozen = {
    hang: () => signal('STOP', { mysqldPid }),
    thaw: () => signal('CONT', { mysqldPid }),
  };
  try {
    for (const [n, { hang, thaw }] of [volumes['demo-0'], frozen].entries()) {
      await session.query('BEGIN');
      await session.query(`INSERT INTO t VALUES (${n})`);
      hang();
      const { conditions } = await sleep(60_000)
        .then(() => demo.status())
        .finally(thaw);
      const { reason, message } = conditions.find(({ type }) => type === 'Available');
      t.diagnostic(message);
      assert.equal(reason, 'PrimaryStalled');
      await session.query('COMMIT');
      await writer.writes(100);
      // Two stalls with no liveness check between them count as one, which lasts too long.
      await demo.eventually('the agent notices the recovery', async () =>
        (await demo.status()).conditions.some((it) => it.reason === 'PrimaryOpen'),
      );
    }
  } finally {
    session.destroy();
    await writer.close();
  }
  assert.deepEqual([(await demo.status()).epoch, ...writer.errors], [epoch]);
  writer.assertStored(await demo.sql('SELECT n FROM steady'));
});

test('faults of a volume', { skip }, async (t) => {
  const { demo, volumes, login } = await aClusterOnVolumes(t, {
    settings: 'default',
    durability: 'standard',
  });

  const condition = (type, ...reasons) =>
    demo.eventually(
      `${type} is ${reasons.join(' or ')}`,
      async () =>
        (await demo.status()).conditions.find(
          (it) => it.type === type && reasons.includes(it.reason),
        ),
      WITHIN_MS,
    );

  /** The primary, and then the replicas. */
  async function healthyMembers() {
    await demo.whole();
    await condition('Redundant', 'CanLoseOne');
    const { primary, members } = await demo.status();
    return members
      .map(({ name, local }) => ({
        name,
        ...local,
        ...volumes[name],
        host: local.mysqlAddress.split(':')[0],
      }))
      .toSorted((a, b) => Number(b.name === primary) - Number(a.name === primary));
  }

  /** Stops the process that would restart the agents. */
  async function withoutRestarts({ agentPid }, work) {
    const runtime = Number(run('ps', '-o', 'ppid=', String(agentPid)));
    process.kill(runtime, 'SIGSTOP');
    await work().finally(() => process.kill(runtime, 'SIGCONT'));
  }

  const get = ({ host }, path) =>
    fetch(`http://${host}:${MEMBER_PORTS.metrics}${path}`, { signal: timeoutSignal(WITHIN_MS) });

  for (const [fault, reason] of [
    ['hang', 'DiskHung'],
    ['fail', 'DiskFailed'],
    ['makeReadOnly', 'DiskReadOnly'],
  ])
    await t.test(`an idle replica reports ${reason}, and nothing relies on it`, async () => {
      const [primary, replica, other] = await healthyMembers();
      // A change of the raft leader writes to every raft log, and an agent exits if that fails.
      await demo.eventually(
        'the primary is the raft leader',
        async () =>
          /^radondb_raft_leader\S* 1$/m.test(await (await get(primary, '/metrics')).text()),
        WITHIN_MS,
      );
      replica[fault]();
      const beganMs = Date.now();
      const { message } = await condition('Redundant', 'DiskUnhealthy');
      t.diagnostic(`${reason} after ${Date.now() - beganMs} ms: ${message}`);
      assert.match(message, new RegExp(`${replica.name}: its volume .* replace the volume`));
      for (let scrape = 0; scrape < 10; scrape += 1)
        assert.match(await (await get(replica, '/metrics')).text(), new RegExp(`"${reason}".* 1`));
      assert.equal((await get(replica, '/readyz')).status, 503);
      assert.equal((await get(replica, '/healthz')).status, 200);
      for (const args of [
        ['switchover', 'demo', '--to', replica.name],
        ['rebuild', 'demo', other.name],
      ]) {
        const { code, err } = await demo.run(...args);
        assert.notEqual(code, 0);
        assert.match(err, /its volume/);
      }
      if (fault === 'hang') {
        replica.thaw();
        assert.equal((await healthyMembers())[1].mysqldPid, replica.mysqldPid);
        return;
      }
      signal('KILL', replica);
      if (fault === 'makeReadOnly')
        await demo.eventually('the next agent names the cause', () =>
          /^its volume is read-only/m.test(
            fs.readFileSync(join(demo.folder, `${replica.name}.log`), 'utf8'),
          ),
        );
      await withoutRestarts(other, replica.remount);
    });

  await t.test('a replica that lost its relay log in a remount elects nobody (I8)', async () => {
    const [a, b, c] = await healthyMembers();
    const connect = async ({ host }) =>
      (await connectMysql({ ...login, host, port: MEMBER_PORTS.mysql })).on('error', () => {});
    await withoutRestarts(a, async () => {
      signal('KILL', c);
      await (await connect(b)).query('LOCK TABLES t READ');
      run('sync', '--file-system', b.folder);
      const client = await connect(a);
      await client.query('INSERT INTO t VALUES (4711)');
      client.destroy();
      b.fail();
      signal('STOP', a);
      signal('KILL', b);
      await b.remount();
    });
    const beganMs = Date.now();
    await demo.eventually(
      'the election has a result',
      async () => {
        const { primary, conditions } = await demo.status();
        return (
          [b.name, c.name].includes(primary) ||
          conditions.some((it) => it.reason === 'NoDataQuorum')
        );
      },
      WITHIN_MS,
    );
    t.diagnostic(`the election had a result after ${Date.now() - beganMs} ms`);
    signal('KILL', a);
    await healthyMembers();
    assert.match(await demo.sql('SELECT n FROM t'), /4711/);
  });

  await t.test(
    'a cluster that has also lost the disk of its primary names the remedy',
    async () => {
      const members = await healthyMembers();
      const [primary] = members;
      await withoutRestarts(primary, async () => {
        for (const name of ['STOP', 'KILL']) for (const member of members) signal(name, member);
        for (const member of members) await member.remount();
        run('find', primary.folder, '-mindepth', '1', '-delete');
      });
      const { message } = await condition('Stalled', 'ElectionBlocked');
      t.diagnostic(message);
      assert.ok((await demo.run('status')).out.includes(message));
      await demo.eventually(
        'the recovery is accepted',
        async () => (await demo.run(...message.split('kubectl radondb ')[1].split(' '))).code === 0,
        WITHIN_MS,
      );
      await healthyMembers();
      await condition('Stalled', 'Progressing');
      assert.match(await demo.sql('SELECT n FROM t'), /4711/);
    },
  );
});

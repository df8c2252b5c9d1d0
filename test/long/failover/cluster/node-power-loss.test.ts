/** One of three members loses power under load, in each role, and returns without a clone. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { dataFolderLayout } from '../../../../local-runtime/src/data-folder/layout.ts';
import { bootId } from '../../../../local-runtime/src/processes/proc.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { enterMountNamespace, VolatileDisk } from '../../../support/faults/volatile-disk.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { SteadyWriter } from '../../../support/workloads/steady-writer.ts';

const VICTIM = 'demo-0';
const skip = (await findRealMysqld()).reason ?? enterMountNamespace();

test('a member returns from a power loss without a clone', { skip }, async (t) => {
  const demo = new DemoCluster({}, { settings: 'production' });
  const folder = join(demo.data, 'clusters/demo/members', VICTIM);
  const writers: SteadyWriter[] = [];
  let disk: VolatileDisk;
  t.after(async () => {
    await demo.run('down');
    await Promise.all(writers.map((it) => it.close()));
    disk?.close();
    await demo.close();
  });
  await demo.ok('up', '-d');
  await demo.sql('CREATE TABLE steady (n INT PRIMARY KEY)');
  await demo.ok('down');
  // A clone replaces the data directory, and this file with it.
  const witness = join(folder, 'mysql/not-cloned');
  writeFileSync(witness, '');
  // The local runtime keeps this file open, which would prevent the unmount.
  renameSync(join(folder, 'logs/agent.log'), join(demo.folder, 'agent.log'));
  symlinkSync(join(demo.folder, 'agent.log'), join(folder, 'logs/agent.log'));
  disk = new VolatileDisk(folder, demo.folder);
  await demo.ok('up', '-d');
  await demo.whole();
  const login = await demo.login();
  const serverUuid = () => readFileSync(join(folder, 'mysql/auto.cnf'), 'utf8');

  async function losePower({ withTail = false } = {}) {
    await demo.whole();
    const { members, primary } = await demo.status();
    const { local } = members.find(({ name }) => name === VICTIM);
    const others = members.filter(({ name }) => name !== VICTIM);
    const connect = (address: string) => {
      const [host, port] = address.split(':');
      return connectMysql({ ...login, host, port: Number(port) });
    };
    // Each writer finds the primary by itself, because the local runtime is frozen below.
    let attempt = 0;
    const next = () => connect(members[attempt++ % members.length].local.mysqlAddress);
    for (let count = 0; count < 8; count += 1)
      writers.push(
        new SteadyWriter({ connect: next, first: writers.length * 1_000_000, retryMs: 100 }),
      );
    await Promise.all(writers.slice(-8).map((it) => it.writes(100)));

    // The runtime must not restart the member before its disk is back.
    const { lockFile } = dataFolderLayout(demo.data);
    const runtime = JSON.parse(readFileSync(lockFile, 'utf8'));
    process.kill(runtime.pid, 'SIGSTOP');
    try {
      if (withTail) {
        // No replica can receive the commit that follows.
        const late = (await connect(local.mysqlAddress)).on('error', () => {});
        for (const other of others) process.kill(other.local.mysqldPid, 'SIGKILL');
        late.query('INSERT INTO steady VALUES (?)', [-writers.length]).catch(() => {});
        await delay(200);
      }
      disk.losePower([local.agentPid, local.mysqldPid]);
      await writers.at(-1).writes(20);
      await disk.reboot();
      // The runtime has not rebooted, and still holds its lock.
      writeFileSync(lockFile, JSON.stringify({ ...runtime, bootId: await bootId() }));
    } finally {
      process.kill(runtime.pid, 'SIGCONT');
    }
    await Promise.all(writers.map((it) => it.close()));
    await demo.eventually('the member is back', async () => {
      const now = await demo.member(VICTIM);
      return now.local.mysqldPid !== local.mysqldPid && now.state === 'following';
    });
    await demo.whole();
    assert.ok(existsSync(witness), `${VICTIM} was cloned while ${primary} was the primary`);
    const [ours, theirs] = await Promise.all(
      [local, others[0].local].map(async ({ mysqlAddress }) => {
        const connection = await connect(mysqlAddress);
        const [rows] = await connection.query('SELECT n FROM steady ORDER BY n');
        await connection.end();
        return rows;
      }),
    );
    assert.deepEqual(ours, theirs);
    for (const writer of writers) writer.assertStored(ours);
  }

  async function promoteVictim() {
    if ((await demo.status()).primary !== VICTIM)
      await demo.ok('switchover', 'demo', '--to', VICTIM);
    await demo.whole();
  }

  await t.test('as the primary', async () => {
    await promoteVictim();
    await losePower();
  });
  await t.test('as a replica', () => losePower());
  await t.test('as the primary with unacknowledged transactions', async () => {
    const before = serverUuid();
    for (let attempt = 0; attempt < 5 && serverUuid() === before; attempt += 1) {
      await promoteVictim();
      await losePower({ withTail: true });
    }
    assert.notEqual(serverUuid(), before, 'a rewind renews server_uuid');
  });
});

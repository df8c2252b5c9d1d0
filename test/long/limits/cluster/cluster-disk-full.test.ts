/**
 * All members on one small disk that fills up. The file runs itself a second time in a mount namespace of its own, so that the disk (a tmpfs) is
 * nobody else's, and gone with its processes.
 */
import assert from 'node:assert/strict';
import { execFile, execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, rmSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const INSIDE = 'RADONDB_TEST_INSIDE';
const DEADLINE_MS = 500_000;
const MIB = 1024 ** 2;
/** Longer than a failover, so that whatever can be tried on a full disk is tried. */
const FULL_MS = 10_000;

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : mountsAreMissing();

function mountsAreMissing(): string | false {
  try {
    execFileSync('unshare', ['--mount', 'mount', '-t', 'tmpfs', 'tmpfs', '/mnt'], {
      stdio: 'ignore',
    });
    return false;
  } catch {
    return 'no mount namespace can be made here: run as root, with unshare and mount (util-linux)';
  }
}

if (process.env[INSIDE] === undefined) {
  describe('a full disk', { skip }, () => {
    it('stops writes with an error and a reason, and they go on when there is room; also where mysqld itself met its end', async () => {
      const args = [
        '--mount',
        process.execPath,
        '--conditions=@radondb/source',
        import.meta.filename,
      ];
      const { NODE_TEST_CONTEXT: _, ...env } = process.env;
      const { code, text } = await new Promise<{ code: number | null; text: string }>((resolve) => {
        const options = { timeout: DEADLINE_MS, env: { ...env, [INSIDE]: '1' } };
        const child = execFile('unshare', args, options, (_error, out, err) =>
          resolve({ code: child.exitCode, text: `${out}${err}` }),
        );
      });
      assert.equal(code, 0, text);
      assert.match(text, /^writes were refused, and go on$/m);
      assert.match(text, /^servers met the end of the disk, and nothing was lost$/m);
    });
  });
} else {
  const demo = new DemoCluster();
  try {
    mkdirSync(demo.data);
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=3200m', 'tmpfs', demo.data]);
    await fillAndMakeRoom(demo);
    process.stdout.write('writes were refused, and go on\n');
    await fillWithOneStatement(demo);
    await fillToTheLastByte(demo);
    process.stdout.write('servers met the end of the disk, and nothing was lost\n');
  } finally {
    await demo.run('down', '--delete');
    execFileSync('umount', ['--lazy', demo.data]);
    rmSync(demo.folder, { recursive: true, force: true });
  }
}

async function fillAndMakeRoom(demo: DemoCluster): Promise<void> {
  await demo.ok('up', '--detach', '--timeout', '180s');
  await demo.sql(
    'create database shop; create table shop.t (id int primary key); insert into shop.t values (1)',
  );
  const { primary, epoch } = await demo.status();
  const ballast = join(demo.data, 'ballast');
  const { bavail, bsize } = statfsSync(demo.data);
  execFileSync('fallocate', ['-l', String(bavail * bsize - 24 * MIB), ballast]);

  const conditions = async () => (await demo.status()).conditions ?? [];
  await demo.eventually('it is said', async () =>
    (await conditions()).some(
      ({ type, status, reason }) =>
        type === 'Available' && status === 'False' && reason === 'DiskFull',
    ),
  );
  const refused = await demo.run('mysql', 'demo', '--', '-e', 'insert into shop.t values (2)');
  assert.notEqual(refused.code, 0);
  assert.match(refused.err, /ERROR 1290 .*--read-only/);
  assert.equal(await demo.sql('select count(*) from shop.t'), '1', 'reads go on');
  assert.match(await demo.ok('status', 'demo'), /disk full.*MiB are free .*free space on/s);

  rmSync(ballast);
  await demo.eventually('writes go on', async () => {
    const { code } = await demo.run('mysql', 'demo', '--', '-e', 'replace into shop.t values (3)');
    return code === 0;
  });
  await demo.whole();
  const after = await demo.status();
  assert.deepEqual(
    [after.primary, after.epoch],
    [primary, epoch],
    'no failover where it cannot help',
  );
  assert.equal(await demo.sql('select group_concat(id order by id) from shop.t'), '1,3');
}

async function fillWithOneStatement(demo: DemoCluster): Promise<void> {
  const { epoch } = await demo.status();
  const ballast = join(demo.data, 'ballast');
  const { bavail, bsize } = statfsSync(demo.data);
  execFileSync('fallocate', ['-l', String(bavail * bsize - 250 * MIB), ballast]);
  const fill = `create temporary table shop.big (id int primary key, v longtext)
    with recursive n (id) as (select 1 union all select id + 1 from n where id < 999)
    select id, repeat('secret', 100000 + sleep(0.03)) as v from n`;
  assert.match((await demo.run('mysql', 'demo', '--', '-e', fill)).err, /ERROR 2013/);
  await demo.eventually('the status names the statement', async () =>
    (await demo.ok('status', 'demo')).includes('`big`'),
  );
  assert.doesNotMatch(JSON.stringify((await demo.status()).conditions), /'secret'/);
  await demo.sql('insert into shop.t values (4)');
  assert.equal((await demo.status()).epoch, epoch);
  rmSync(ballast);
}

/** Faster than any agent looks: servers and raft meet ENOSPC in the middle of their work, and one server at its start. */
async function fillToTheLastByte(demo: DemoCluster): Promise<void> {
  await demo.sql('create table shop.u (id int primary key)');
  const ballast = join(demo.data, 'ballast');
  const acknowledged: number[] = [];
  let isOver = false;
  const writing = (async () => {
    for (let id = 1; !isOver; id += 1) {
      const insert = `insert into shop.u values (${id})`;
      const { code } = await demo.run('mysql', 'demo', '--', '-e', insert);
      if (code === 0) acknowledged.push(id);
    }
  })();
  try {
    await demo.eventually('the first write', async () => acknowledged.length > 0);
    const { primary } = await demo.status();
    const { bavail, bsize } = statfsSync(demo.data);
    // At once nearly all, so that no agent sees it coming; the servers may have taken a part of it meanwhile.
    spawnSync('fallocate', ['-l', String(bavail * bsize - MIB), ballast]);
    spawnSync('dd', ['if=/dev/zero', `of=${ballast}`, 'bs=4k', 'oflag=append', 'conv=notrunc']);
    await sleep(FULL_MS);
    const pid = (await demo.member(primary ?? '')).local.mysqldPid;
    if (pid !== undefined) process.kill(pid, 'SIGKILL');
    await sleep(FULL_MS);
    rmSync(ballast);
    const before = acknowledged.length;
    await demo.eventually('writes go on', async () => acknowledged.length > before + 1, 150_000);
  } finally {
    isOver = true;
    await writing;
  }
  await demo.whole();
  const present = new Set((await demo.sql('select id from shop.u')).split('\n').map(Number));
  assert.deepEqual(
    acknowledged.filter((id) => !present.has(id)),
    [],
    'acknowledged and lost',
  );
}

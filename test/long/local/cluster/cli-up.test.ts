import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';

const demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: process.env['RADONDB_LOCAL_BACKUPS'] });
const { data, eventually } = demo;
after(() => demo.close());

async function status() {
  return JSON.parse(await demo.ok('status', 'demo', '-o', 'json')).status;
}

/** Processes of this data folder that still run. */
function processes(): string[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map((pid) => {
      try {
        return readFileSync(`/proc/${pid}/cmdline`, 'utf8');
      } catch {
        return '';
      }
    })
    .filter((words) => words.includes(data));
}

test('up --detach returns when the cluster is Ready and prints how to connect', async () => {
  const out = await demo.ok('up', '--detach', '--timeout', '120s');
  assert.match(out, /demo {2}Ready {2}3\/3 members/);
  assert.match(out, / radondb mysql demo/);
  const { primary, members, endpoints } = await status();
  assert.equal(members.length, 3);
  assert.match(endpoints.primary, /^127\.0\.0\.1:\d+$/);
  const local = members.find((it: { name: string }) => it.name === primary).local;
  assert.ok(existsSync(`/proc/${local.mysqldPid}`) && existsSync(`/proc/${local.agentPid}`));
  assert.ok(local.dataDir.startsWith(`${data}/clusters/demo/members/${primary}`));
});

test('the application account creates a schema and is no administrator', async () => {
  const { user, password, port, dsn } = JSON.parse(
    await demo.ok('credentials', 'demo', '--format', 'json'),
  );
  assert.ok(dsn.includes(`${user}:${password}@127.0.0.1:${port}`));
  await demo.sql(
    'create database shop; create table shop.t (id int primary key); insert into shop.t values (1)',
  );
  await eventually(
    'the row on a replica',
    async () => (await demo.sql('select id, @@read_only from shop.t', '--replica')) === '1\t1',
  );
  const refused = await demo.run('mysql', 'demo', '--', '-e', 'set global read_only = 0');
  assert.equal(refused.code, 1);
});

test('no password stands on a command line', async () => {
  const { password } = JSON.parse(await demo.ok('credentials', 'demo', '--format', 'json'));
  assert.ok(processes().length >= 7);
  for (const words of processes()) assert.ok(!words.includes(password));
});

test('a second up without a file is refused and says who holds the folder', async () => {
  for (const detach of [[], ['--detach']]) {
    // A profile would add --file to `run`.
    const { code, err } = await demo.inProcess('up', ...detach);
    assert.equal(code, 3);
    assert.match(err, /is held by process \d+ since .*radondb down/);
  }
});

test('a killed primary is replaced, and writes go on through the same endpoint', async () => {
  const before = await status();
  const find = (it: { name: string }): boolean => it.name === before.primary;
  process.kill(before.members.find(find).local.mysqldPid, 'SIGKILL');
  await eventually('another primary', async () => {
    const { code } = await demo.run(
      'mysql',
      'demo',
      '--',
      '-e',
      'insert ignore into shop.t values (2)',
    );
    return code === 0 && (await status()).epoch > before.epoch;
  });
  const { primary, lastFailover } = await status();
  assert.notEqual(primary, before.primary);
  assert.equal(lastFailover.from, before.primary);
  await eventually('the former primary back', async () => (await status()).readyMembers === '3/3');
});

test('switchover goes where it is told and says how long writes were shut', async () => {
  const { primary, members } = await status();
  const other = members.find((it: { name: string }) => it.name !== primary).name;
  let out = '';
  const deadline = performance.now() + 60_000;
  for (;;) {
    const answer = await demo.run('switchover', 'demo', '--to', other);
    out = answer.out;
    if (answer.code === 0) break;
    assert.ok(performance.now() < deadline, answer.err);
    await sleep(500);
  }
  assert.match(
    out,
    new RegExp(`demo: ${primary} → ${other}, epoch \\d+, writes were paused for \\d+ ms`),
  );
  const unknown = await demo.run('switchover', 'demo', '--to', 'nobody');
  assert.equal(unknown.code, 4);
});

test('switchover is refused while the cluster is paused', async (t) => {
  const { epoch } = await status();
  await demo.ok('pause', 'demo');
  t.after(() => demo.ok('resume', 'demo'));
  const { err } = await demo.run('switchover', 'demo');
  assert.match(err, /refused, nothing was changed. The cluster is paused/);
  assert.equal((await status()).epoch, epoch);
});

test('logs can be read', async () => {
  const out = await demo.ok('logs', 'demo', '-n', '20');
  assert.match(out, /^\d{4}-\d\d-\d\dT[\d:.]+Z demo-\d (info|warn|error) /m);
});

test('a SIGKILLed local runtime leaves nothing behind, and the next up reuses the data', async () => {
  const { pid } = JSON.parse(readFileSync(join(data, 'lock'), 'utf8'));
  process.kill(pid, 'SIGKILL');
  await eventually('everything gone', async () => processes().length === 0, 10_000);
  const gone = await demo.run('status');
  assert.equal(gone.code, 4);
  assert.match(gone.out, /not running/);
  await demo.ok('up', '--detach', '--timeout', '120s');
  assert.equal(await demo.sql('select group_concat(id order by id) from shop.t'), '1,2');
});

test('down --delete removes everything', async () => {
  await demo.ok('down', '--delete');
  assert.equal(existsSync(data), false);
  assert.deepEqual(processes(), []);
});

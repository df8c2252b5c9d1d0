/**
 * Runs in the guest of cgroup-v2.test.ts. It starts the agent as a container runtime does: as PID 1,
 * in a new cgroup that is the root of a read-only mount. The kernel uses transparent huge pages.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { after, afterEach, before, test } from 'node:test';
import { MEMBER_PORTS } from '@radondb/api';
import { objectKey } from '@radondb/kube/clusters';
import { outOfMemory } from '../../../controller/src/kinds/cluster/status/out-of-memory.ts';
import { createConnection } from '../../support/mysql/mysql2.ts';
import { waiting } from '../../support/wait.ts';
import {
  groupConcat,
  jsonAggregate,
  outcomeOf,
  WIDE_TABLE,
} from '../../support/workloads/large-queries.ts';

const MIB = 2 ** 20;
const eventually = waiting({
  withinMs: 600_000,
  everyMs: 500,
  explain: () => pod.log.slice(-4000),
});
const LONG_STRINGS = jsonAggregate(100_000, 'REPEAT(a.pad, 100)');
const CLUSTER = {
  formatVersion: 1,
  defaultsVersion: 6,
  clusterId: 'id-1',
  clusterName: 'demo',
  bootstrap: true,
  members: [{ name: 'demo-0', raftId: 1, serverId: 100, host: '127.0.0.1' }],
  ports: MEMBER_PORTS,
  failover: { enabled: true, delayMs: 0 },
  durability: 'standard',
  restartRevision: 's1',
  dynamicRevision: 'r1',
  // The spec has no resources, so the agent takes the size from the cgroup.
  mysql: { version: '9.7', config: {}, memoryBytes: null },
};
const SECRETS = {
  'internal/agent': 'agent-password',
  'internal/replication': 'replication-password',
  'credentials/username': 'app',
  'credentials/password': 'app-password',
  'credentials/database': 'shop',
};
const LOGIN = { host: '127.0.0.1', user: 'app', password: 'app-password', database: 'shop' };
const ENV = {
  PATH: process.env['PATH'],
  KUBERNETES_SERVICE_HOST: '127.0.0.1',
  RADONDB_MEMBER: 'demo-0',
  RADONDB_MYSQLD: '/usr/sbin/mysqld',
  RADONDB_MYSQLD_ARGS: '["--user=root", "--secure-file-priv=NULL"]',
  MALLOC_ARENA_MAX: '2',
};
const CONTAINER = `/radondb/unshare --cgroup --pid --fork --mount-proc sh -c '
  umount /sys/fs/cgroup && mount -t cgroup2 -o ro cgroup2 /sys/fs/cgroup &&
  exec /guest/node --max-semi-space-size=1 --optimize-for-size --max-old-space-size=128 \\
    /radondb/agent.mjs --cluster-config /etc/radondb/cluster.json'`;

const pod = { starts: 0, group: '', log: '', exited: null, writer: null, rows: 0 };
const read = (file: string): string => readFileSync(`${pod.group}/${file}`, 'utf8');
const set = (file: string, value: string): void => writeFileSync(`${pod.group}/${file}`, value);
const counter = (file: string, name: string): number =>
  Number(new RegExp(`^${name} (\\d+)$`, 'm').exec(read(file))[1]);
const mib = (name: string): number => Math.round(counter('memory.stat', name) / MIB);
const kills = (): number => counter('memory.events', 'oom_kill');
const closures = (): number =>
  pod.log.split('closed a session that was about to exhaust the memory').length - 1;
const inGroup = (command: string) =>
  spawn('sh', ['-c', `echo $$ >${pod.group}/cgroup.procs && exec ${command} 2>&1`], { env: ENV });

async function connect() {
  const client = await createConnection({ ...LOGIN, connectTimeout: 120_000 });
  return client.on('error', () => {});
}

async function write(): Promise<void> {
  await pod.writer.query('INSERT INTO log () VALUES ()');
  pod.rows += 1;
}

/** Also checks that no committed row is lost. */
async function untilWritable(): Promise<void> {
  const isWritable = async () => {
    pod.writer?.destroy();
    pod.writer = await connect();
    return await pod.writer.query('CREATE TABLE IF NOT EXISTS log (id SERIAL)');
  };
  await eventually('the member accepts writes', isWritable, { retry: true });
  assert.deepEqual((await pod.writer.query('SELECT COUNT(*) n FROM log'))[0], [{ n: pod.rows }]);
  await write();
}

async function stop(): Promise<void> {
  pod.writer?.destroy();
  if (pod.exited === null) return;
  set('cgroup.kill', '1');
  await eventually('the container ends', () => counter('cgroup.events', 'populated') === 0);
}

async function start({ max = 'max', high = 'max', memoryGuard = true }): Promise<void> {
  await stop();
  writeFileSync('/etc/radondb/cluster.json', JSON.stringify({ ...CLUSTER, memoryGuard }));
  pod.starts += 1;
  Object.assign(pod, { group: `/sys/fs/cgroup/container-${pod.starts}`, log: '' });
  mkdirSync(pod.group);
  set('memory.max', max);
  set('memory.high', high);
  set('memory.oom.group', '1');
  const container = inGroup(CONTAINER);
  container.stdout.on('data', (text) => (pod.log += text));
  pod.exited = once(container, 'exit');
  await untilWritable();
}

async function poolMib(): Promise<number> {
  const [[{ bytes }]] = await pod.writer.query('SELECT @@innodb_buffer_pool_size AS bytes');
  return bytes / MIB;
}

/** Returns once the sessions have ended. Another session writes meanwhile. */
async function run(t, ...queries: string[]): Promise<string> {
  const clients = await Promise.all(queries.map(connect));
  const [earlier, before] = [closures(), mib('anon')];
  let [peak, huge] = [0, 0];
  const timer = setInterval(() => {
    [peak, huge] = [Math.max(peak, mib('anon')), Math.max(huge, mib('anon_thp'))];
  }, 100);
  const running = clients.map((client, i) =>
    outcomeOf(client.query(queries[i])).finally(() => client.destroy()),
  );
  await eventually('the queries end', async () => {
    await write();
    return (await pod.writer.query('SHOW PROCESSLIST'))[0].length === 1;
  }).finally(() => clearInterval(timer));
  const outcomes = await Promise.all(running);
  t.diagnostic(`${outcomes}: from ${before} to ${peak} MiB, up to ${huge} MiB in huge pages`);
  assert.equal(closures() - earlier, outcomes.filter((it) => it === 'closed').length);
  assert.equal(kills(), 0);
  return [...new Set(outcomes)].join();
}

async function exhaustMemory(): Promise<void> {
  const client = await connect();
  assert.equal(await outcomeOf(client.query(LONG_STRINGS)), 'closed');
}

before(() => {
  for (const folder of ['tls', 'internal', 'credentials'])
    mkdirSync(`/etc/radondb/${folder}`, { recursive: true });
  mkdirSync('/var/lib/radondb', { recursive: true });
  for (const [file, text] of Object.entries(SECRETS)) writeFileSync(`/etc/radondb/${file}`, text);
  copyFileSync('/radondb/ca.pem', '/etc/radondb/tls/ca.crt');
  copyFileSync('/radondb/member.pem', '/etc/radondb/tls/demo-0.crt');
  copyFileSync('/radondb/member.key', '/etc/radondb/tls/demo-0.key');
});
afterEach((t) => {
  if (!t.passed) process.stdout.write(`${read('memory.events')}${pod.log.slice(-8_000)}\n`);
});
after(stop);

test('mysqld is sized for memory.max, even below a lower memory.high', async () => {
  await start({ max: '1G', high: '800M' });
  set('memory.high', 'max');
  for (const statement of WIDE_TABLE) await pod.writer.query(statement);
  assert.equal(await poolMib(), 384);
});

test('a full page cache closes no session', async (t) => {
  const filler = inGroup('dd if=/dev/zero of=/var/lib/filler bs=1M count=1200 conv=fsync');
  assert.deepEqual(await once(filler, 'exit'), [0, null]);
  t.diagnostic(`${read('memory.current') >> 20} MiB are charged, ${mib('file')} for files`);
  assert.ok(counter('memory.events', 'max') > 0 && Number(read('memory.current')) > 992 * MIB);
  assert.equal(await run(t, jsonAggregate(40_000)), 'ok');
  assert.equal(await run(t, groupConcat(100_000)), 'ok');
});

test('the guard closes large aggregates', async (t) => {
  const large = jsonAggregate(2_500_000);
  assert.equal(await run(t, large, large, large), 'closed');
  assert.equal(await run(t, groupConcat(2_500_000)), 'closed');
  // This one fits until it is converted.
  const converted = `SELECT LENGTH(j) FROM (${jsonAggregate(250_000).replace('LENGTH', '')}) d (j)`;
  assert.equal(await run(t, converted), 'closed');
});

test('a slow aggregate stays beside a large one', async (t) => {
  const slow = "SELECT LENGTH(JSON_ARRAYAGG(JSON_OBJECT('idle', SLEEP(0.002)))) FROM wide";
  assert.equal(await run(t, slow, LONG_STRINGS), 'ok,closed');
});

test('the guard acts before memory.high throttles the container', async (t) => {
  const highMib = mib('anon') + 180;
  assert.equal(await run(t, jsonAggregate(60_000)), 'ok');
  set('memory.high', `${highMib}M`);
  assert.equal(await run(t, jsonAggregate(60_000)), 'closed');
});

test('without the guard, the kernel kills mysqld, and the agent reports and restarts it', async () => {
  await start({ max: '1G', memoryGuard: false });
  set('memory.oom.group', '0');
  await exhaustMemory();
  await eventually('the report', () => pod.log.includes('the kernel killed mysqld'));
  await untilWritable();
  assert.equal(kills(), 1);
});

test('with memory.oom.group, it kills the whole container, and that is reported', async (t) => {
  const earlier = kills();
  set('memory.oom.group', '1');
  await exhaustMemory();
  assert.deepEqual(await pod.exited, [null, 'SIGKILL']);
  await eventually('all processes end', () => counter('cgroup.events', 'populated') === 0);
  assert.equal(counter('memory.events', 'oom_group_kill'), 1);
  // A container runtime derives the reason from this counter.
  const [reason, at] = [kills() > earlier ? 'OOMKilled' : 'Error', new Date().toISOString()];
  const terminated = { reason, exitCode: 137, startedAt: at, finishedAt: at };
  const status = { containerStatuses: [{ name: 'mysql', lastState: { terminated } }] };
  const { events } = outOfMemory({
    ...{ cluster: {}, nowMs: Date.now(), reports: new Map([['demo-0', null]]) },
    objects: new Map([[objectKey('Pod', 'demo-0'), { status }]]),
  });
  t.diagnostic(`${kills() - earlier} processes were killed`);
  assert.match(events[0].note, /demo-0 ran out of memory .* killed its container/);
});

test('memory.high alone is guarded, but does not size mysqld', async (t) => {
  await start({ high: '1500M' });
  assert.equal(await run(t, LONG_STRINGS), 'closed');
  assert.equal(await poolMib(), 128);
});

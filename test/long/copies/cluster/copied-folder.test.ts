/** Copies of a local data folder, and volumes whose claims have lost their metadata. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { allMembers, signalMember } from '../../../support/cluster/member-volumes.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { clusterOf, MigrationDemo } from '../../../support/migration/migration-demo.ts';
import { query, SHOP_USER, SourceServer } from '../../../support/migration/migration-source.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { Site } from '../../../support/sites/site.ts';
import { steadyWriter } from '../../../support/workloads/steady-writer.ts';

const found = await findRealMysqld();
const options = { skip: 'reason' in found && found.reason };
const UP = ['up', '--detach', '--timeout', '220s'];

function folder(t, env = {}) {
  const demo = new DemoCluster(env);
  t.after(() => demo.close());
  return demo;
}

async function singleMember(t, env = {}) {
  const demo = folder(t, env);
  const file = join(demo.folder, 'demo.yaml');
  writeFileSync(
    file,
    '{apiVersion: radondb.com/v1, kind: MysqlCluster, metadata: {name: demo}, spec: {replicas: 1}}',
  );
  await demo.ok(...UP, '--file', file);
  await demo.sql('CREATE TABLE t (n INT PRIMARY KEY); INSERT INTO t VALUES (1)');
  return { demo, file };
}

const copy = (from, to) => execFileSync('cp', ['-a', '--sparse=always', from.data, to.data]);
const stored = async (runtime, name = 'demo') =>
  (await new Site(name, { runtime }).cluster()).status;

/** The arguments of the command that the status prints. */
async function advice(demo, name = 'demo') {
  const printed = async () =>
    / (separate \S+ --data .*?--(?:replace|independent|new-timeline))/.exec(
      (await demo.inProcess('status', name)).out,
    );
  return (await demo.eventually('the status names a command', printed, 120_000))[1].split(' ');
}

test('a copy of a running folder runs beside the original', options, async (t) => {
  const env = { RADONDB_LOCAL_BACKUPS: 'manual' };
  const [{ demo }, second] = [await singleMember(t, env), folder(t, env)];
  await demo.ok('backup', 'create', 'demo');
  const [member] = await allMembers(demo);
  signalMember(member, 'SIGSTOP');
  copy(demo, second);
  signalMember(member, 'SIGCONT');
  const login = await demo.login();
  const writer = await demo.eventually('the original accepts writes', () =>
    steadyWriter(login).catch(() => null),
  );
  t.after(() => writer.close());

  assert.match((await second.run('mysql', 'demo', '--', '-e', 'DROP TABLE t')).err, /is a copy of/);
  await second.run('down');
  await second.ok(...UP);
  assert.notEqual((await second.login()).port, login.port);
  assert.notEqual((await stored(second)).clusterId, (await stored(demo)).clusterId);
  const ca = ({ data }) => readFileSync(join(data, 'clusters/demo/ca.crt'), 'utf8');
  assert.notEqual(ca(second), ca(demo));
  assert.equal(await second.sql('INSERT INTO t VALUES (2); SELECT n FROM t'), '1\n2');
  assert.equal(await demo.sql('SELECT n FROM t'), '1');
  assert.deepEqual((await writer.stop()).errors, []);
  writer.assertStored(await demo.sql('SELECT n FROM steady'));
  await demo.ok('down');

  await second.ok('backup', 'create', 'demo');
  await second.ok('restore', 'demo', '--into', 'again');
  assert.equal(await second.ok('mysql', 'again', '--', '-Ne', 'SELECT n FROM app.t'), '1\n2\n');
});

test('a folder that moves to another file system keeps its identity', options, async (t) => {
  const [{ demo }, moved] = [await singleMember(t), folder(t)];
  const before = [(await stored(demo)).clusterId, (await demo.login()).port];
  await demo.ok('down');
  copy(demo, moved);
  rmSync(demo.data, { recursive: true });
  await moved.ok(...UP);
  assert.deepEqual([(await stored(moved)).clusterId, (await moved.login()).port], before);
  assert.equal(await moved.sql('SELECT n FROM t'), '1');
});

test('the printed command opens a volume without any of its objects', options, async (t) => {
  const [{ demo }, { demo: other }] = [await singleMember(t), await singleMember(t)];
  await demo.sql('INSERT INTO t VALUES (2)');
  await demo.ok('down');
  await other.ok('scale', 'demo', '0');
  const volume = ({ data }) => ({ data: join(data, 'clusters/demo/members/demo-0') });
  rmSync(volume(other).data, { recursive: true });
  copy(volume(demo), volume(other));
  await new Site('demo', { runtime: other }).patch('mysqlclusters/demo', { spec: { replicas: 1 } });
  const command = await advice(other);
  await other.ok(...command);
  await other.whole();
  assert.equal(await other.sql('SELECT n FROM t'), '1\n2');
  assert.match((await other.run(...command)).err, /nothing was changed/);
});

test('a new timeline of three members keeps every acknowledged write', options, async (t) => {
  const demo = folder(t);
  await demo.ok(...UP);
  const writer = await steadyWriter(await demo.login());
  t.after(() => writer.close());
  await writer.writes(50);
  const { clusterId } = await stored(demo);
  await demo.ok('separate', 'demo', '--id', clusterId, '--new-timeline');
  await writer.writes(50);
  await writer.stop();
  await demo.whole();
  writer.assertStored(await demo.sql('SELECT n FROM steady'));
  assert.ok(!(await stored(demo)).clusterId.startsWith(clusterId));
});

test('copies of two sites wait for a decision', options, async (t) => {
  const { demo } = await singleMember(t);
  await demo.ok('site', 'pair', 'demo', '--peer-site', 'west', '--timeout', '200s');
  await demo.ok('down');
  for (const choice of ['--independent', '--replace']) {
    const second = folder(t);
    copy(demo, second);
    const up = second.run(...UP);
    for (const name of ['demo', 'west'])
      await second.ok(...(await advice(second, name)).with(-1, choice));
    await up;
    const atWest = (sql, ...more) => second.run('mysql', 'west', ...more, '--', '-Ne', sql);
    await second.sql('INSERT INTO t VALUES (2)');
    if (choice === '--independent') {
      assert.equal((await atWest('INSERT INTO t VALUES (3); SELECT n FROM t')).out, '1\n3\n');
      assert.match(await second.read('status', 'west'), /does not use spec.sites/);
    } else {
      const hasRow = async () => (await atWest('SELECT n FROM t', '--replica')).out === '1\n2\n';
      await second.eventually('the standby follows', hasRow);
    }
    await second.ok('down');
  }
});

test('a copy of an unfinished migration waits for a decision', options, async (t) => {
  const demo = new MigrationDemo();
  const source = new SourceServer(found.installation, demo.folder);
  t.after(() => source.kill().then(() => demo.close()));
  await source.create();
  const migrate = { host: source.host, port: source.port, credentialsSecret: 'source' };
  await demo.begin(clusterOf('demo', { replicas: 1, bootstrap: { migrate } }));
  await demo.sourceSecret(source.caFile);
  await demo.ready();
  await demo.ok('down');
  await source.sql('INSERT INTO shop.digits VALUES (10); SET GLOBAL super_read_only=ON');
  for (const choice of ['--independent', '--replace']) {
    const second = folder(t);
    copy(demo, second);
    const up = second.run(...UP);
    await second.ok(...(await advice(second)).with(-1, choice));
    await up;
    if (choice === '--independent') {
      await second.sql('CREATE TABLE t (n INT PRIMARY KEY)');
    } else {
      await second.ok('migrate', 'cutover', 'demo');
      const login = { ...(await second.login()), ...SHOP_USER };
      await assert.rejects(query(login, 'INSERT INTO digits VALUES (10)'), /Duplicate entry/);
    }
    await second.ok('down');
  }
});

/** Statements that get a GTID on a replica. The tests run in this order. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { findArchived } from '../../../support/backup/restore-demo.ts';
import { adminOf } from '../../../support/cluster/agent-login.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { addressOf } from '../../../support/sites/site.ts';
import { query } from '../../../support/sites/site-user.ts';
import { TwoSites } from '../../../support/sites/two-sites.ts';
import { type SteadyWriter, steadyWriter } from '../../../support/workloads/steady-writer.ts';

const skip = (await findRealMysqld()).reason ?? false;

describe('both replicas of three members', { skip }, () => {
  let demo: DemoCluster;
  let writer: SteadyWriter;
  before(async () => {
    demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
    await demo.ok('up', '--detach', '--timeout', '180s');
    await asAdmin(await primary(), 'GRANT FLUSH_TABLES, FLUSH_STATUS ON *.* TO app');
    await demo.ok('backup', 'create', 'demo', '--no-verify');
    writer = await steadyWriter(await demo.login());
  });
  after(async () => {
    void writer?.close();
    await demo?.close();
  });

  const primary = async () => await demo.primary();
  const replicas = async () => Promise.all((await demo.replicas()).map((it) => demo.member(it)));
  const isReady = async () => (await demo.status()).readyMembers === '3/3';
  const connect = async ({ local }) =>
    await connectMysql({ ...(await demo.login()), ...addressOf(local.mysqlAddress) });

  async function run(connection, statements) {
    let rows = [];
    for (const sql of statements) [rows] = await connection.query(sql);
    connection.destroy();
    return rows[0];
  }
  const asAdmin = async ({ name, local }, ...statements) =>
    await run(await adminOf(demo, name, local.mysqlAddress), statements);

  /** Runs the statements, and returns the GTID set of each member after them. */
  const onAll = (members, ...statements) =>
    Promise.all(
      members.map(async (it) =>
        run(await connect(it), [...statements, 'SELECT @@gtid_executed AS gtids']),
      ),
    );

  async function converge(members, sets) {
    for (const member of members)
      for (const { gtids } of sets) {
        const wait = `SELECT WAIT_FOR_EXECUTED_GTID_SET('${gtids}', 60) AS late`;
        assert.equal(Number((await asAdmin(member, wait)).late), 0);
      }
    for (const { name, local } of members)
      assert.equal((await demo.member(name)).local.mysqldPid, local.mysqldPid, name);
  }

  const diverge = (member, schema) =>
    asAdmin(
      member,
      'SET GLOBAL super_read_only = OFF',
      `CREATE DATABASE ${schema}`,
      'SET GLOBAL super_read_only = ON',
    );

  it('keep running after FLUSH, ANALYZE and REPAIR, and all GTID sets converge', async (t) => {
    const members = await replicas();
    writer.measure();
    const statements = ['FLUSH TABLES', 'ANALYZE TABLE absent', 'REPAIR TABLE absent'];
    const sets = await onAll(members, ...statements, ...Array(50).fill('FLUSH STATUS'));
    await converge([await primary(), ...members], sets);
    t.diagnostic(JSON.stringify(writer.measure()));
    assert.deepEqual([...writer.errors], []);
  });

  it('elect a primary after a FLUSH that the frozen primary has not seen', async () => {
    const [{ name, local }, members] = [await primary(), await replicas()];
    const pids = [local.agentPid, local.mysqldPid];
    for (const pid of pids) process.kill(pid, 'SIGSTOP');
    try {
      const sets = await onAll(members, 'FLUSH STATUS');
      const hasMoved = async () => ((await demo.status()).primary ?? name) !== name;
      await demo.eventually('a failover', hasMoved);
      await converge(members, sets);
    } finally {
      process.kill(local.agentPid, 'SIGKILL');
    }
    await writer.writes(10);
    await demo.eventually('the former primary follows', isReady);
  });

  it('leave an archive that a point-in-time restore can replay', async () => {
    const last = writer.acknowledged.at(-1);
    await demo.sql('CREATE TABLE app.later (n INT PRIMARY KEY)');
    const { gtid } = await findArchived(demo, 'later');
    await demo.ok(
      'restore',
      'demo',
      '--table',
      'app.steady',
      '--as',
      'app.copy',
      '--before-gtid',
      gtid,
    );
    assert.equal(await demo.sql(`SELECT n FROM app.copy WHERE n = ${last}`), String(last));
  });

  it('are rebuilt one after the other when both have diverged', async (t) => {
    const [{ epoch }, members] = [await demo.status(), await replicas()];
    writer.measure();
    await Promise.all(members.map((it) => diverge(it, 'errant')));
    const cloned = new Set();
    const areRebuilt = async () => {
      const status = await demo.status();
      const cloning = status.members.filter(({ state }) => state === 'cloning');
      assert.ok(cloning.length < 2, 'both replicas clone');
      for (const { name } of cloning) cloned.add(name);
      return cloned.size === 2 && status.readyMembers === '3/3';
    };
    await demo.eventually('both are rebuilt', areRebuilt, 300_000);
    t.diagnostic(JSON.stringify(writer.measure()));
    assert.equal((await demo.status()).epoch, epoch);
    await writer.stop();
    await demo.whole();
    writer.assertStored(await demo.sql('SELECT n FROM app.steady', '--replica'));
  });

  it('name the cause in the status when their divergence blocks an election', async () => {
    const [{ local }, members] = [await primary(), await replicas()];
    process.kill(local.agentPid, 'SIGSTOP');
    try {
      await Promise.all(members.map((it) => diverge(it, 'errant')));
      await demo.eventually('the cause is shown', async () =>
        /no member holds every write.*has diverged/.test((await demo.inProcess('status')).out),
      );
    } finally {
      process.kill(local.agentPid, 'SIGCONT');
    }
    await demo.eventually('a primary is elected', async () => (await demo.status()).primary);
    await demo.sql('INSERT INTO app.later VALUES (1)');
  });
});

it('no-ops at a standby reach the active site, and survive a switch', { skip }, async (t) => {
  const sites = new TwoSites(false);
  t.after(() => sites.close());
  await sites.start({ east: 1, west: 2 });
  const pids = async () =>
    (await Promise.all([sites.active.whole(), sites.standby.whole()]))
      .flatMap(({ members }) => members.map(({ local }) => local.mysqldPid))
      .sort();
  const before = await pids();
  for (let round = 0; round < 2; round += 1) {
    await sites.converged();
    await query(sites.standby, 'ANALYZE TABLE app.absent');
    const [{ gtids }] = await query(sites.standby, 'SELECT @@gtid_executed AS gtids');
    const wait = `SELECT WAIT_FOR_EXECUTED_GTID_SET('${gtids}', 60) AS late`;
    assert.equal(Number((await query(sites.active, wait))[0].late), 0);
    await sites.switch();
  }
  assert.deepEqual(await pids(), before);
});

/**
 * A comparison continues through a rolling restart, and starts again after a rebuild. A row that is
 * changed behind the saved position shows which of the two has happened.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { after, afterEach, before, describe, it } from 'node:test';
import { adminOf } from '../../../support/cluster/agent-login.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();

describe('the progress of a comparison', { skip: 'reason' in found && found.reason }, () => {
  let demo: DemoCluster;
  before(async () => {
    demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
    await demo.ok('up', '--detach', '--timeout', '240s');
    await demo.sql(`CREATE TABLE a (id INT PRIMARY KEY, n INT); INSERT INTO a VALUES (1, 0);
      CREATE TABLE z (id INT PRIMARY KEY, v MEDIUMTEXT);
      INSERT INTO z WITH RECURSIVE s (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM s WHERE n < 150)
        SELECT n, REPEAT('x', 100000) FROM s;
      ANALYZE TABLE z`);
    await demo.whole();
  });
  afterEach(async (t) => {
    if (!t.passed) t.diagnostic((await demo.run('logs', 'demo', '--type', 'agent')).out);
  });
  after(async () => await demo?.close());

  const admin = async (name: string) =>
    await adminOf(demo, name, (await demo.member(name)).local.mysqlAddress);
  const plant = async (member: string, n: number) => {
    const session = await admin(member);
    await session.query('SET sql_log_bin = 0, GLOBAL super_read_only = OFF');
    await session.query(`UPDATE app.a SET n = ${n}`);
    await session.query('SET GLOBAL super_read_only = ON');
    session.destroy();
  };
  /** Starts a comparison, and suspends its process once it has saved a position. */
  const suspended = async () => {
    const { primary } = await demo.status();
    // A statement that keeps running makes the comparison pause.
    const busy = demo.sql('DO SLEEP(600)').catch(() => {});
    const verifying = demo.run('verify', 'demo', '--load', '2');
    await demo.eventually(
      'a checkpoint',
      async () => (await demo.status()).operations?.some(({ checkpoint }) => checkpoint),
      180_000,
    );
    const { agentPid } = (await demo.member(primary)).local;
    const pid = Number(execFileSync('pgrep', ['-P', String(agentPid), '-f', ' verify$']));
    process.kill(pid, 'SIGSTOP');
    const session = await admin(primary);
    const [sessions] = await session.query('SHOW PROCESSLIST');
    await session.query(`KILL ${sessions.find(({ Info }) => Info === 'DO SLEEP(600)').Id}`);
    session.destroy();
    await busy;
    return { primary, verifying, resume: () => process.kill(pid, 'SIGCONT') };
  };

  it('is discarded by a rebuild', async () => {
    const [changed, rebuilt] = await demo.replicas();
    const { verifying, resume } = await suspended();
    await plant(changed, 1);
    await demo.ok('rebuild', 'demo', rebuilt).finally(resume);
    assert.match((await verifying).err, new RegExp(`${changed} differs from demo-\\d in app\\.a `));
    // The rebuilt member may have cloned the changed one.
    for (const member of [changed, rebuilt]) await plant(member, 0);
    await demo.ok('verify', 'demo', '--load', '100');
  });

  it('survives the restart of all members and a change of primary', async () => {
    const [changed] = await demo.replicas();
    const { primary, verifying } = await suspended();
    await plant(changed, 1);
    await demo.ok('restart', 'demo');
    const { out, err } = await verifying;
    assert.match(
      out,
      new RegExp(`No difference between (?!${primary}).*\\(tables: 2, rows: 151\\)`),
      err,
    );
  });
});

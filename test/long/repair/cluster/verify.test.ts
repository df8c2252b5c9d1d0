/** `radondb verify` on a real cluster under concurrent writes. */
import assert from 'node:assert/strict';
import { after, afterEach, before, describe, it } from 'node:test';
import type mysql from 'mysql2/promise';
import { adminOf } from '../../../support/cluster/agent-login.ts';
import { kubectlOf } from '../../../support/cluster/demo-kubectl.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { LEDGER, startWriters } from '../../../support/workloads/transfer-writers.ts';

const found = await findRealMysqld();

describe('the row comparison between members', { skip: 'reason' in found && found.reason }, () => {
  let demo: DemoCluster;
  let connect: () => Promise<mysql.Connection>;
  before(async () => {
    demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
    await demo.ok('up', '--detach', '--timeout', '180s');
    const { host, port, user, password, database } = await demo.login();
    connect = async () =>
      (await connectMysql({ host, port, user, password, database })).on('error', () => {});
    await demo.sql(LEDGER.join(';'));
    await demo.whole();
  });
  afterEach(async (t) => {
    if (t.passed) return;
    t.diagnostic((await demo.run('explain', 'demo')).out);
    t.diagnostic((await demo.run('logs', 'demo', '--type', 'agent')).out);
  });
  after(async () => await demo?.close());

  const consistent = async () =>
    (await demo.status()).conditions.find(({ type }) => type === 'DataConsistent');
  const becomes = (reason) =>
    demo.eventually(reason, async () => (await consistent())?.reason === reason, 90_000);
  const underWrites = async (work) => {
    const writers = await startWriters({ connect }, 4);
    const result = await work().finally(() => writers.stop());
    assert.ok(writers.state.commits > 0);
    assert.equal(writers.state.reconnects, 0);
    return result;
  };

  it('finds no difference while clients write', async () => {
    const out = await underWrites(() => demo.ok('verify', 'demo', '--load', '50'));
    assert.match(
      out,
      /No difference between demo-\d and demo-\d, demo-\d \(tables: 3, rows: \d+\)/,
    );
    await becomes('RowsEqual');
  });

  it('finds one wrong row, and prints the rebuild command instead of running it', async () => {
    const { primary: wrong } = await demo.status();
    const { local } = await demo.member(wrong);
    const admin = await adminOf(demo, wrong, local.mysqlAddress);
    await admin.query('SET sql_log_bin = 0');
    await admin.query('UPDATE ledger.account SET flag = 7 WHERE id = 150');
    admin.destroy();
    await demo.ok('switchover', 'demo');
    await demo.whole();
    const { code, err } = await underWrites(() => demo.run('verify', 'demo', '--load', '50'));
    assert.equal(code, 1, err);
    assert.match(
      err,
      new RegExp(`${wrong} differs from demo-\\d in ledger.account \\(at least 1 row`),
    );
    assert.deepEqual(
      err.match(/^ {2}.*radondb rebuild demo \S+/gm)?.map((it) => it.split(' ').at(-1)),
      [wrong],
    );
    await becomes('RowsDiffer');
    assert.match((await demo.run('status', 'demo')).out, /differs from/);
    assert.equal((await demo.member(wrong)).local.mysqldPid, local.mysqldPid);
    await demo.ok('rebuild', 'demo', wrong);
    await becomes('RowsEqual');
  });

  it('does not hold up a failover, and continues on the new primary', async () => {
    await demo.sql(`CREATE TABLE ledger.large (id SERIAL PRIMARY KEY, v CHAR(200));
      INSERT INTO ledger.large (v) SELECT SHA2(a.id, 512) FROM ledger.account a, ledger.account b WHERE b.id < 40`);
    await demo.whole();
    const { primary } = await demo.statusWithPrimary();
    const { local } = await demo.member(primary);
    const admin = await adminOf(demo, primary, local.mysqlAddress);
    const verifying = demo.run('verify', 'demo', '--load', '10');
    await demo.eventually('the comparison runs', async () => {
      const [sessions] = await admin.query('SHOW PROCESSLIST');
      return sessions.some(({ User }) => User === 'radondb_verify');
    });
    admin.destroy();
    process.kill(local.mysqldPid, 'SIGKILL');
    await demo.eventually(
      'a new primary',
      async () => ![primary, undefined].includes((await demo.status()).primary),
    );
    // The former primary may or may not be back when its turn comes.
    const { out, err } = await verifying;
    assert.match(
      out + err,
      new RegExp(`No difference between (?!${primary})|Not compared: ${primary} `),
    );
    assert.doesNotMatch(err, /differs/);
    await demo.whole();
  });

  it('runs on the schedule of the spec', async () => {
    const kubectl = await kubectlOf(demo);
    const patch = (verify) =>
      kubectl('patch', 'myc', 'demo', '--type=merge', '-p', JSON.stringify({ spec: { verify } }));
    const scheduled = async () =>
      (await demo.status()).operations.find(({ id }) => id.startsWith('schedule/'));
    await patch({ schedule: '@hourly', loadPercent: 100 });
    await demo.eventually(
      'a scheduled comparison has ended',
      async () => (await scheduled())?.finishedAt !== undefined,
    );
    assert.match((await scheduled()).message, /^No difference/);
    await patch(null);
  });

  it('compares a table at once that has gained its primary key, and rebuilds nothing if another differs', async (t) => {
    const { primary } = await demo.statusWithPrimary();
    const admin = await adminOf(demo, primary, (await demo.member(primary)).local.mysqlAddress);
    await admin.query('SET sql_log_bin = 0');
    await admin.query('UPDATE ledger.account SET flag = 9 WHERE id = 150');
    admin.destroy();
    const [a, b] = [await connect(), await connect()];
    t.after(() => Promise.all([a.end(), b.end()]));
    await a.query('CREATE TABLE tag (v VARCHAR(9))');
    await a.query('BEGIN');
    await a.query("INSERT INTO tag VALUES ('first')");
    await b.query("INSERT INTO tag VALUES ('second')");
    // Without this statement, a replica may apply both transactions at once and in either order.
    await a.query("INSERT INTO tag VALUES ('third')");
    await a.query('COMMIT');
    await a.query('ALTER TABLE tag ADD id INT AUTO_INCREMENT PRIMARY KEY');
    await a.query('DELETE FROM tag WHERE id = 1');
    const differences = async () =>
      (await demo.status()).verify?.differences.filter(({ object }) => object === 'app.tag') ?? [];
    await demo.eventually('a difference', async () => (await differences()).length > 0, 90_000);
    assert.equal((await consistent()).reason, 'RowsDiffer');
    assert.deepEqual(
      (await differences()).map(({ member, object }) => `${member} ${object}`),
      (await demo.replicas()).map((member) => `${member} app.tag`),
    );
    const repair = async () =>
      (await demo.status()).operations.filter(({ id }) => id.startsWith('numbering/'));
    await demo.eventually('all tables', async () => (await repair())[0]?.finishedAt, 120_000);
    assert.match((await repair())[0].message, /ledger\.account/);
  });

  it('backs up the primary and holds its restart, until a replica is rebuilt', async () => {
    const kubectl = await kubectlOf(demo);
    const donorOfBackup = async () => {
      await demo.ok('backup', 'create', 'demo', '--no-verify');
      const newest = [
        '--sort-by=.metadata.creationTimestamp',
        '-o=jsonpath={.items[-1].status.donor}',
      ];
      return await kubectl('get', 'backups', ...newest);
    };
    const restart = async () =>
      (await demo.status()).operations.find(({ operation }) => operation === 'restart');
    const { primary } = await demo.status();
    await becomes('RowsDiffer');
    assert.equal(await donorOfBackup(), primary);
    assert.match((await demo.run('switchover', 'demo')).err, /same rows as/);

    await kubectl('annotate', 'myc', 'demo', 'radondb.com/restart=r1');
    const waits = async () => /radondb rebuild demo/.test((await restart())?.message);
    await demo.eventually('the restart waits', waits, 180_000);
    assert.equal((await demo.status()).primary, primary);
    assert.ok(!(await demo.status()).operations.some(({ id }) => /^numbering(\/\d+){3}$/.test(id)));
    const [, rebuilt] = await demo.replicas();
    await demo.ok('rebuild', 'demo', rebuilt);
    await demo.eventually('the restart', async () => (await restart()).state === 'Done', 180_000);
    assert.equal((await demo.status()).primary, rebuilt);
    assert.equal(await demo.sql('SELECT flag FROM ledger.account WHERE id = 150'), '9');
    assert.equal(await donorOfBackup(), primary);
  });
});

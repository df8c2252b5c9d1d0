/** spec.readOnly on a local cluster, while clients keep trying to write on every member. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { MYSQL_DATABASES, MYSQL_USERS } from '@radondb/kube/resources';
import { findHolder } from '@radondb/local-runtime';
import { layoutOf } from '../../../../cli/src/context.ts';
import { addressOf, clusterOf, MigrationDemo } from '../../../support/migration/migration-demo.ts';
import { query } from '../../../support/migration/migration-source.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { type SteadyWriter, steadyWriter } from '../../../support/workloads/steady-writer.ts';

const skip = (await findRealMysqld()).reason ?? false;
const conditionOf = ({ conditions }, name) => conditions?.find(({ type }) => type === name);

await it('no write follows, through a switchover and a failover', { skip }, async (t) => {
  const demo = new MigrationDemo();
  const done = new AbortController();
  let writer: SteadyWriter | undefined;
  t.after(async () => {
    done.abort();
    await writer?.close();
    await demo.close();
  });
  await demo.begin(clusterOf('demo', { replicas: 3 }));
  await demo.ready();
  const login = { ...(await demo.login()), database: 'app' };
  writer = await steadyWriter(login);
  await query(
    login,
    `CREATE TABLE late (id SERIAL); CREATE TABLE ticks (id SERIAL);
    CREATE EVENT tick ON SCHEDULE EVERY 1 SECOND DO INSERT INTO ticks VALUES ()`,
  );
  const counts = async () =>
    await query(
      login,
      `SELECT (SELECT COUNT(*) FROM steady) AS steady, (SELECT COUNT(*) FROM late) AS late,
        (SELECT COUNT(*) FROM ticks) AS ticks`,
    );
  await demo.eventually('the event runs', async () => (await counts())[0].ticks > 2);

  await demo.patch({ readOnly: true });
  await demo.readOnly('ReadOnlyInForce');
  const before = await counts();
  assert.equal((await writer.stop()).acknowledged.length, before[0].steady);
  const members = await demo.members();
  const refusals = new Set();
  const attempts = members.map(async ({ name, local }) => {
    while (!done.signal.aborted) {
      await query({ ...login, ...addressOf(local) }, 'INSERT INTO late VALUES ()').catch((error) =>
        refusals.add(`${name} ${error.errno}`),
      );
      await sleep(50);
    }
  });
  const isUnchanged = async (what, epoch) => {
    await demo.until(what, (it) => it.epoch > epoch);
    const status = await demo.ready();
    assert.equal(conditionOf(status, 'ReadOnly').status, 'True', what);
    assert.deepEqual(await counts(), before, what);
    return status;
  };

  const first = await demo.ready();
  await demo.ok('switchover', 'demo');
  const second = await isUnchanged('a switchover', first.epoch);

  // The process that runs the controller also serves the status and the stable endpoints.
  const { local } = await demo.member(second.primary);
  const { pid: runtime } = await findHolder(layoutOf({ env: { RADONDB_DATA: demo.data } }, {}));
  process.kill(runtime, 'SIGSTOP');
  try {
    process.kill(local.mysqldPid, 'SIGKILL');
    const isPromoted = (member) =>
      query({ ...login, ...addressOf(member.local) }, 'SELECT @@super_read_only AS closed').then(
        ([{ closed }]) => closed === 0,
        () => false,
      );
    const others = members.filter(({ name }) => name !== second.primary);
    for (let left = 300; !(await Promise.all(others.map(isPromoted))).includes(true); left -= 1) {
      assert.ok(left > 0, 'no failover');
      await sleep(200);
    }
  } finally {
    process.kill(runtime, 'SIGCONT');
  }
  const third = await isUnchanged('a failover without the controller', second.epoch);
  const since = (status) => conditionOf(status, 'ReadOnly').lastTransitionTime;
  assert.equal(since(third), since(first));

  done.abort();
  await Promise.all(attempts);
  for (const { name } of members) assert.ok(refusals.has(`${name} 1290`), name);

  await demo.patch({ readOnly: false });
  await demo.readOnly('ReadWrite');
  await query(login, 'INSERT INTO late VALUES ()');
  await demo.eventually('the event runs', async () => (await counts())[0].ticks > before[0].ticks);
});

await it('created read-only: accounts, backups and a restart', { skip }, async (t) => {
  const demo = new MigrationDemo({ RADONDB_LOCAL_BACKUPS: 'manual' });
  t.after(() => demo.close());
  const initSql = { sql: 'CREATE TABLE t (id SERIAL)' };
  await demo.begin(clusterOf('demo', { replicas: 1, readOnly: true, initSql }));
  const declare = (resource, kind) =>
    demo.apply(resource, { ...clusterOf('report', { clusterRef: { name: 'demo' } }), kind });
  const reaches = (resource, reason) =>
    demo.eventually(reason, async () => {
      const { status = {} } = await demo.get(resource, 'report');
      return conditionOf(status, 'Ready')?.reason === reason;
    });
  await declare(MYSQL_USERS, 'MysqlUser');
  await declare(MYSQL_DATABASES, 'MysqlDatabase');
  await demo.readOnly('ReadOnlyInForce');
  await demo.until('initSql', (it) => /spec.readOnly/.test(conditionOf(it, 'Ready').message));
  await reaches(MYSQL_USERS, 'InForce');
  await reaches(MYSQL_DATABASES, 'ClusterReadOnly');
  await demo.patch({ readOnly: false });
  await demo.ready();
  await reaches(MYSQL_DATABASES, 'InForce');

  await demo.patch({ readOnly: true });
  await demo.readOnly('ReadOnlyInForce');
  assert.match(await demo.ok('backup', 'create', 'demo'), /stored/);
  await demo.until('Archiving', (it) => conditionOf(it, 'Archiving')?.status === 'True');
  await demo.restart();
  await demo.ready();
  await assert.rejects(query(await demo.login(), 'INSERT INTO app.t VALUES ()'), { errno: 1290 });
  assert.match(await demo.ok('status', 'demo'), /Ready, read-only/);
});

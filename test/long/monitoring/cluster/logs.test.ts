/** The commands of docs/guides/logs.md on a local cluster. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { kubectlOf } from '../../../support/cluster/demo-kubectl.ts';
import { applySpec, findPlantedProblems, until } from '../../../support/cluster/find-in-logs.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { whyNoControlPlane } from '../../../support/kube/find.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const skip = (await findRealMysqld()).reason ?? (await whyNoControlPlane());

describe('logs and top', { skip }, () => {
  let demo: DemoCluster;
  let [cluster, firstPids] = [];
  const pids = async () => (await demo.status()).members.map(({ local }) => local.mysqldPid);
  const appears = (text, ...options) =>
    until(text, async () => (await demo.ok('logs', 'demo', ...options)).includes(text));

  before(async () => {
    demo = new DemoCluster();
    await demo.ok('up', '--detach', '--timeout', '220s');
    const { host, port, user, password } = await demo.login();
    cluster = {
      radondb: (command, ...args) => demo.ok(command, 'demo', ...args),
      kubectl: await kubectlOf(demo),
      login: { host, port, user, password },
    };
    await demo.whole();
    firstPids = await pids();
  });
  after(async () => await demo?.close());

  it('ships the slow log that spec.mysql.config switches on', async () => {
    await applySpec(cluster, { mysql: { config: { slow_query_log: 'ON', long_query_time: 0.5 } } });
    await demo.sql('SELECT SLEEP(0.6) AS by_config');
    await appears('by_config', '-n', '1000');
    await applySpec(cluster, { mysql: { config: null } });
  });

  it('finds a slow query, a lock holder and a failed login without a restart', async (t) => {
    await findPlantedProblems({ ...cluster, say: (what) => t.diagnostic(what) });
    assert.deepEqual(await pids(), firstPids);
  });

  it('keeps logging on a member whose mysqld has crashed', async () => {
    const [name] = await demo.replicas();
    const { local } = await demo.member(name);
    process.kill(local.mysqldPid, 'SIGKILL');
    const [host, port] = local.mysqlAddress.split(':');
    const connect = () => connectMysql({ ...cluster.login, host, port });
    let session = null;
    await until(`${name} is back`, async () => {
      session = await connect().catch(() => null);
      return session !== null;
    });
    await session.query('SELECT SLEEP(0.6) AS after_crash');
    await assert.rejects(session.query('DROP TABLE planted.after_crash'), { errno: 1290 });
    await session.end();
    for (const type of ['slow', 'audit'])
      await appears('after_crash', '--type', type, '--member', name);
  });

  it('switches the logs off again', async () => {
    await demo.whole();
    await applySpec(cluster, { logs: null });
    assert.equal(await demo.sql('SELECT @@slow_query_log, @@general_log'), '0\t0');
    const { conditions } = await demo.status();
    assert.notEqual(conditions.find(({ type }) => type === 'TaskFailing')?.status, 'True');
  });
});

/** Flow control and planned work while the primary runs DDL, or the replicas replay it. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, afterEach, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { keepBlockingSessions } from '../../../support/cluster/demo-kubectl.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findControlPlane, whyNoControlPlane } from '../../../support/kube/find.ts';
import { kubectl } from '../../../support/kube/kubectl.ts';
import { steadyWriter } from '../../../support/workloads/steady-writer.ts';

const skip = await whyNoControlPlane();
/** Takes about 2 ms for each row. */
const SLOW_COLUMN = 'CHAR(128) AS (SHA2(REPEAT(s, 10000), 512)) STORED';

describe('schema changes on a live cluster', { skip }, () => {
  let demo: DemoCluster;
  const connect = async (t, member?) => {
    const { host, port, user, password, database } = await demo.login();
    const own = member && { port: (await demo.member(member)).local.mysqlPort };
    const client = await connectMysql({ host, port, user, password, database, ...own });
    t.after(() => client.destroy());
    return client.on('error', () => {});
  };
  const createTable = async (client, name, rows) => {
    await client.query(`CREATE TABLE ${name} (id SERIAL PRIMARY KEY, s CHAR(100))`);
    await client.query(
      `INSERT INTO ${name} (s) VALUES ${Array(rows).fill("(REPEAT('x', 100))").join()}`,
    );
    await demo.whole();
  };
  const kube = async (...args) => {
    const target = {
      kubectlFile: (await findControlPlane()).kubectl.file,
      adminKubeconfigPath: join(demo.data, 'kubeconfig'),
      directory: demo.folder,
    };
    const { code, stdout, stderr } = await kubectl(target, args, { stdin: '', timeoutMs: 60_000 });
    assert.equal(code, 0, stderr);
    return stdout;
  };
  const condition = async (type) => (await demo.status()).conditions.find((it) => it.type === type);
  const waitsFor = (reason) =>
    demo.eventually(
      `the reason is ${reason}`,
      async () => (await condition('DisruptionAllowed'))?.reason === reason,
      180_000,
    );
  const maxUnavailable = () => kube('get', 'pdb', 'demo', '-o', 'jsonpath={.spec.maxUnavailable}');
  before(async () => {
    demo = new DemoCluster();
    await demo.ok('up', '--detach', '--timeout', '180s');
    await keepBlockingSessions(demo);
  });
  afterEach(() => demo.whole(240_000));
  after(() => demo?.close());

  it('does not throttle a writer while the replicas replay a series of ALTER TABLE', async (t) => {
    const client = await connect(t);
    await createTable(client, 'series', 60);
    const readers = await Promise.all((await demo.replicas()).map((it) => connect(t, it)));
    for (const reader of readers) await reader.query('LOCK TABLES series READ');
    await client.query(`ALTER TABLE series ADD h ${SLOW_COLUMN}`);
    for (let i = 0; i < 70; i += 1) await client.query('ALTER TABLE series FORCE, ALGORITHM=COPY');
    const writer = await steadyWriter(await demo.login());
    t.after(() => writer.close());
    for (const reader of readers) reader.destroy();
    const watcher = await connect(t, (await demo.replicas())[0]);
    const delaysUs = [];
    const rateUntil = async (isDone) => {
      const beganMs = performance.now();
      writer.measure();
      await isDone();
      return Math.round((1_000 * writer.measure().written) / (performance.now() - beganMs));
    };
    const during = await rateUntil(async () => {
      while ((await watcher.query("SHOW TABLES LIKE 'steady'"))[0].length === 0) {
        delaysUs.push(
          (await client.query('SELECT @@binlog_group_commit_sync_delay AS us'))[0][0].us,
        );
        await sleep(250);
      }
    });
    const next = await rateUntil(() => sleep(5_000));
    await demo.eventually(
      'no throttling',
      async () => !(await condition('ReplicasKeepingUp')),
      60_000,
    );
    const usual = await rateUntil(() => sleep(5_000));
    t.diagnostic(
      `commits a second: ${during} in the replay, ${next} just after it, ${usual} later`,
    );
    assert.ok(delaysUs.length > 8, 'the replay was too short');
    assert.equal(Math.max(...delaysUs), 0);
    await writer.close();
  });

  it('closes the budget, and lets a deleted primary finish its ALTER TABLE and switch over', async (t) => {
    const client = await connect(t);
    await createTable(client, 'evicted', 7_000);
    const { primary } = await demo.status();
    const altered = client.query(`/* a migration */ ALTER TABLE evicted ADD h ${SLOW_COLUMN}`);
    await waitsFor('DDLRunning');
    assert.equal(await maxUnavailable(), '0');
    await kube('delete', 'pod', primary, '--wait=false', '--grace-period=600');
    await altered;
    await waitsFor('DDLReplaying');
    assert.match(await demo.read('status', 'demo'), /is replaying a DDL statement/);
    await demo.eventually(
      'a new primary',
      async () => ![primary, undefined].includes((await demo.status()).primary),
      240_000,
    );
    assert.equal((await demo.status()).failovers[0].kind, 'switchover');
    await waitsFor(undefined);
    assert.equal(await maxUnavailable(), '1');
  });

  it('ends a statement that does not fit into the grace period, and still switches over', async (t) => {
    const client = await connect(t);
    await createTable(client, 'endless', 60_000);
    const { primary } = await demo.status();
    const ended = assert.rejects(client.query(`ALTER TABLE endless ADD h ${SLOW_COLUMN}`), {
      fatal: true,
    });
    await waitsFor('DDLRunning');
    await kube('delete', 'pod', primary, '--wait=false', '--grace-period=45');
    await ended;
    await demo.eventually(
      'a new primary',
      async () => ![primary, undefined].includes((await demo.status()).primary),
      120_000,
    );
    assert.equal((await demo.status()).failovers[0].kind, 'switchover');
  });

  it('delays a requested switchover until the statement and its replay have ended', async (t) => {
    const client = await connect(t);
    await createTable(client, 'switched', 4_000);
    const { primary } = await demo.status();
    const altered = client.query(`ALTER TABLE switched ADD h ${SLOW_COLUMN}`);
    await waitsFor('DDLRunning');
    await Promise.all([altered, demo.read('switchover', 'demo', '--timeout', '3m')]);
    assert.notEqual((await demo.status()).primary, primary);
  });
});

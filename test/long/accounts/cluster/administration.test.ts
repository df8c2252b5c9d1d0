/** Events, locks, sessions, definers and primary keys on a cluster with real agents. */

import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { keepBlockingSessions } from '../../../support/cluster/demo-kubectl.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findControlPlane, whyNoControlPlane } from '../../../support/kube/find.ts';
import { kubectl } from '../../../support/kube/kubectl.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : await whyNoControlPlane();

const DBA = { user: 'dba', password: 'test-pw-1' };
const MANIFEST = `
apiVersion: v1
kind: Secret
metadata: {name: pw}
stringData: {password: ${DBA.password}}
---
apiVersion: radondb.com/v1
kind: MysqlUser
metadata: {name: dba}
spec:
  clusterRef: {name: demo}
  passwordSecretRef: {name: pw}
  grants:
    - {schema: "*", privileges: [ALL]}
    - {schema: "*", privileges: [PROCESS, FLUSH_TABLES, KILL_SESSION]}
`;

describe('administration of a cluster', { skip }, () => {
  let demo: DemoCluster;
  let app = {};
  const connections = [];

  async function kube(args, stdin = '') {
    const target = {
      kubectlFile: (await findControlPlane()).kubectl.file,
      adminKubeconfigPath: join(demo.data, 'kubeconfig'),
      directory: demo.folder,
    };
    const { code, stdout, stderr } = await kubectl(target, args, { stdin, timeoutMs: 330_000 });
    assert.equal(code, 0, stderr);
    return stdout;
  }
  /** @param name a member; by default the primary */
  async function connect({ user, password }, name = '') {
    const { primary, members } = await demo.status();
    const { local } = members.find((member) => member.name === (name || primary));
    const [host, port] = local.mysqlAddress.split(':');
    const connection = await connectMysql({
      host,
      port,
      user,
      password,
      database: 'app',
    });
    connection.on('error', () => {});
    connections.push(connection);
    return connection;
  }
  async function connectAsAgent(name) {
    const pod = join(demo.data, 'node/pods/default', name);
    const password = readFileSync(join(pod, readdirSync(pod)[0], 'internal/agent'), 'utf8').trim();
    return await connect({ user: 'radondb_agent', password }, name);
  }
  const rows = async (connection, sql) => (await connection.query(sql))[0].map(Object.values);
  async function eventsAre(expected) {
    const client = await connect(app);
    const statuses = async () =>
      await rows(client, 'SELECT event_name, status FROM information_schema.events ORDER BY 1');
    await demo.eventually('the events have their status', async () =>
      (await statuses()).every(([, status]) => status !== 'REPLICA_SIDE_DISABLED'),
    );
    assert.deepEqual(Object.fromEntries(await statuses()), expected);
    const ran = async () =>
      await rows(client, 'SELECT DISTINCT event FROM runs WHERE server = @@server_id');
    await demo.eventually('an event runs on this primary', async () => (await ran()).length > 0);
    assert.deepEqual(await rows(client, "SELECT id FROM runs WHERE event = 'parked'"), []);
  }

  before(async () => {
    demo = new DemoCluster();
    await demo.ok('up', '--detach', '--timeout', '220s');
    await keepBlockingSessions(demo);
    app = await demo.login();
    await kube(['apply', '-f', '-'], MANIFEST);
    const client = await connect(app);
    await client.query('CREATE TABLE keyless (a INT)');
    await client.query('CREATE TABLE runs (id SERIAL PRIMARY KEY, event TEXT, server BIGINT)');
    for (const [name, status] of [
      ['ticks', 'ENABLE'],
      ['parked', 'DISABLE'],
    ])
      await client.query(`CREATE EVENT ${name} ON SCHEDULE EVERY 1 SECOND ${status}
        DO INSERT INTO runs VALUES (NULL, '${name}', @@server_id)`);
    await kube(['wait', '--for=condition=Ready', 'mysqluser/dba', '--timeout=50s']);
  });
  after(async () => {
    for (const connection of connections) connection.destroy();
    await demo?.close();
  });

  it('a global read lock causes no failover, and its session can be killed', async () => {
    const [holder, dba] = [await connect(DBA), await connect(DBA)];
    await holder.query('FLUSH TABLES WITH READ LOCK');
    await holder.query('DO SLEEP(15)');
    await dba.query('CALL radondb.kill_session(?)', [holder.threadId]);
    await dba.query('INSERT INTO keyless VALUES (1)');
  });

  it('a table without a primary key is reported, and the cluster stays Ready', async () => {
    // The agent pauses for a hundred times the duration of its last check.
    await kube(['wait', '--for=condition=TablesWithoutPrimaryKey', 'myc/demo', '--timeout=300s']);
    await kube(['wait', '--for=condition=Ready', 'myc/demo', '--timeout=50s']);
    assert.match((await demo.run('doctor')).out, /without a primary key.*app\.keyless/u);
  });

  it('a switchover succeeds despite locks on both members, and asks the old primary about unrecorded events', async () => {
    const [target] = await demo.replicas();
    // As in a cluster from an older release, neither a record nor the binary log has the status.
    const agent = await connectAsAgent(target);
    for (const statement of [
      'SET GLOBAL super_read_only=OFF, SESSION sql_log_bin=0',
      'UPDATE radondb.event_status SET altered_at = 0',
      'SET GLOBAL super_read_only=ON',
      'FLUSH BINARY LOGS',
      'PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 DAY',
    ])
      await agent.query(statement);
    agent.destroy();
    await (await connect(DBA, target)).query('FLUSH TABLES WITH READ LOCK');
    const onPrimary = await connect(DBA);
    await onPrimary.query('INSERT INTO keyless VALUES (2)');
    await onPrimary.query('FLUSH LOCAL TABLES WITH READ LOCK');
    await demo.ok('switchover', 'demo', '--to', target);
    await eventsAre({ parked: 'DISABLED', ticks: 'ENABLED' });
  });

  it('a failover succeeds despite locks on all replicas, and keeps an event disabled a moment before', async () => {
    await demo.eventually(
      'all members are ready',
      async () => (await demo.status()).readyMembers === '3/3',
    );
    const client = await connect(app);
    await client.query('CREATE EVENT late ON SCHEDULE EVERY 1 DAY DO DO 1');
    await delay(5_000);
    const { primary, members } = await demo.status();
    for (const { name } of members.filter((member) => member.name !== primary))
      await (await connect(DBA, name)).query('FLUSH TABLES WITH READ LOCK');
    await client.query('ALTER EVENT late DISABLE');
    process.kill(members.find(({ name }) => name === primary).local.mysqldPid, 'SIGKILL');
    await demo.eventually('another member is the primary', async () => {
      const status = await demo.status();
      const isAvailable = status.conditions.some(
        (it) => it.type === 'Available' && it.status === 'True',
      );
      return isAvailable && status.primary !== primary;
    });
    await eventsAre({ late: 'DISABLED', parked: 'DISABLED', ticks: 'ENABLED' });
    for (const connection of connections.splice(0)) connection.destroy();
  });

  it('a view outlives the MysqlUser that defined it', async () => {
    await (await connect(DBA)).query('CREATE VIEW v AS SELECT a FROM keyless');
    await kube(['delete', 'mysqluser/dba']);
    assert.deepEqual(await rows(await connect(app), 'SELECT a FROM v ORDER BY a'), [[1], [2]]);
    await assert.rejects(connect(DBA), { errno: 3118 });
    await demo.eventually('an event names the view', async () =>
      /view app\.v/u.test(await kube(['get', 'events', '--field-selector', 'reason=DefinerKept'])),
    );
  });

  it('restart returns when every member is back, and events keep their status', async () => {
    await demo.sql('DROP EVENT IF EXISTS app.late');
    await demo.ok('restart', 'demo');
    assert.equal((await demo.status()).readyMembers, '3/3');
    await eventsAre({ parked: 'DISABLED', ticks: 'ENABLED' });
  });
});

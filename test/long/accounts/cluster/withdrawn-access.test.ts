/** Access ends when it is withdrawn, and the application's password changes without a restart. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { MYSQL_CLUSTERS, MYSQL_USERS, NAMESPACES, SECRETS } from '@radondb/kube/resources';
import { declaredObjects } from '../../../support/cluster/declared-objects.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import mysql from '../../../support/mysql/mysql2.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const PASSWORD = 'Test-pw-12345';
const [LOCKED, DENIED, TABLE_DENIED, VIEW_INVALID] = [3118, 1045, 1142, 1356];
const SHARED = [{ namespace: 'team', schemas: ['orders'] }];
const READ = { schema: 'orders', privileges: ['SELECT'] };
const OWN = { schema: 'rep', privileges: ['ALL'] };

describe('the accounts of a cluster', { skip: 'reason' in found ? found.reason : false }, () => {
  let [demo, own, team, members] = Array.of();
  const sessions = [];
  const connect = async (user, { password = PASSWORD, member = 0, database = '' } = {}) => {
    const [host, port] = members[member];
    const ssl = { rejectUnauthorized: false };
    const session = await mysql.createConnection({ host, port, user, password, database, ssl });
    sessions.push(session.on('error', () => {}));
    return session;
  };
  /** The first value that a new session gets, or the number of the error. */
  const as = async (user, sql, options = {}) => {
    try {
      const session = await connect(user, options);
      const [rows] = await session.query(sql).finally(() => session.destroy());
      return Object.values(rows[0] ?? { done: 'ok' })[0];
    } catch (error) {
      return error.errno;
    }
  };
  const until = (expected, user, sql, options = {}) =>
    demo.eventually(
      `${user} to get ${expected}`,
      async () => (await as(user, sql, options)) === expected,
    );
  const ends = (session) =>
    demo.eventually('a session to end', () =>
      session.ping().then(
        () => false,
        () => true,
      ),
    );
  const spec = (accounts) => own.patch(MYSQL_CLUSTERS, 'demo', { spec: { accounts } });
  const condition = async (type) =>
    (await own.find(MYSQL_CLUSTERS, 'demo')).status.conditions.find((it) => it.type === type);
  const secret = async () => atob((await own.find(SECRETS, 'demo-credentials')).data.password);

  before(async () => {
    demo = new DemoCluster();
    const file = join(demo.folder, 'cluster.yaml');
    const config = {
      default_password_lifetime: 90,
      password_history: 5,
      password_reuse_interval: 30,
    };
    const cluster = {
      ...{ apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', metadata: { name: 'demo' } },
      spec: {
        ...{ replicas: 1, readers: { replicas: 1 } },
        mysql: { version: found.installation.version.slice(0, 3), config },
        accounts: { namespaces: { from: 'All' }, sharedSchemas: SHARED },
      },
    };
    await writeFile(file, JSON.stringify(cluster));
    await demo.ok('up', '--detach', '--timeout', '240s', '--file', file);
    [own, team] = [declaredObjects(demo), declaredObjects(demo, { namespace: 'team' })];
    await own.create(NAMESPACES, {
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { name: 'team' },
    });
    await demo.sql(
      'CREATE DATABASE orders; CREATE TABLE orders.t (id INT PRIMARY KEY); INSERT INTO orders.t VALUES (1)',
    );
    members = (await demo.status()).members.map(({ local }) => local.mysqlAddress.split(':'));
  });
  after(async () => {
    for (const session of sessions) session.destroy();
    await demo?.close();
  });

  it('end the sessions of a deleted MysqlUser on every member', async () => {
    await own.user('leaver', PASSWORD, { grants: [READ] });
    await until(1, 'leaver', 'TABLE orders.t', { member: 1 });
    const open = [await connect('leaver'), await connect('leaver', { member: 1 })];
    await own.user('stayer', PASSWORD);
    const stays = await connect('stayer');
    // Each member looks at the accounts every two seconds.
    await open[1].query('DO SLEEP(3)');
    await own.deleteUser('leaver');
    for (const session of open) await ends(session);
    await stays.ping();
  });

  it('lock an abandoned account until its MysqlUser is applied again', async () => {
    await team.user('gone', PASSWORD, { grants: [READ] });
    const noted = "SELECT attribute LIKE '%sweep%' FROM information_schema.user_attributes";
    await until(1, 'gone', noted);
    const annotations = { 'radondb.com/abandon': 'true' };
    await team.patch(MYSQL_USERS, 'gone', { metadata: { annotations } });
    await team.deleteUser('gone');
    await until(LOCKED, 'gone', 'DO 1');
    await demo.eventually('the condition', () => condition('AccountsChecked'));
    assert.match((await condition('AccountsChecked')).message, /'gone'@'%' \(team\/gone\)/);
    await team.delete(SECRETS, 'gone');
    await team.user('gone', PASSWORD, { grants: [READ] });
    assert.equal(await as('gone', 'TABLE orders.t'), 1);
  });

  it('follow spec.accounts after their MysqlUser is gone', async () => {
    await team.database('rep', { reclaimPolicy: 'Delete' });
    await team.user('kept', PASSWORD, { grants: [READ, OWN], reclaimPolicy: 'Retain' });
    await team.user('old', PASSWORD, { grants: [READ, OWN] });
    await team.user('new', PASSWORD, { grants: [OWN] });
    assert.equal(await as('old', 'CREATE VIEW rep.v AS SELECT * FROM orders.t'), 'ok');
    assert.equal(await as('new', 'CREATE TABLE rep.t (id INT PRIMARY KEY) SELECT 2 AS id'), 'ok');
    for (const name of ['kept', 'old']) await team.deleteUser(name);
    await until(2, 'kept', 'TABLE rep.t', { member: 1 });

    let pooled = await connect('kept', { member: 1 });
    await spec({ namespaces: { from: 'Same' } });
    await until(LOCKED, 'kept', 'DO 1');
    await ends(pooled);
    await spec({ namespaces: { from: 'All' } });
    await until(1, 'kept', 'TABLE orders.t', { member: 1 });
    await until(1, 'new', 'TABLE rep.v');
    assert.equal(await as('old', 'DO 1'), LOCKED);

    pooled = await connect('kept', { member: 1, database: 'orders' });
    await pooled.query('DO SLEEP(3)');
    await spec({ sharedSchemas: null });
    await until(VIEW_INVALID, 'new', 'TABLE rep.v');
    await until(TABLE_DENIED, 'kept', 'TABLE orders.t');
    await ends(pooled);
    assert.equal(await as('kept', 'TABLE rep.t'), 2);

    await team.deleteDatabase('rep');
    await own.database('rep');
    await demo.sql('CREATE TABLE rep.t (id INT PRIMARY KEY)');
    await until(TABLE_DENIED, 'kept', 'TABLE rep.t');
  });

  it('get back a password that was changed with SQL, whatever the password policies', async () => {
    const password = await secret();
    const created = await as('app', 'SHOW CREATE USER CURRENT_USER()', { password });
    assert.match(created, /PASSWORD EXPIRE NEVER/);
    assert.equal(await as('app', "SET PASSWORD = 'Mine-pw-1'", { password }), 'ok');
    await until('ok', 'app', 'DO 1', { password });
    assert.equal(await as('app', 'DO 1', { password: 'Mine-pw-1' }), DENIED);
    await demo.eventually('the condition', () => condition('ApplicationPasswordReset'));

    assert.equal(await as('stayer', "SET PASSWORD = 'Mine-pw-1'"), 'ok');
    await own.patch(MYSQL_USERS, 'stayer', { spec: { grants: [READ] } });
    await until(1, 'stayer', 'TABLE orders.t');
  });

  it('rotate the application password without a restart', async () => {
    const old = await secret();
    const open = [
      await connect('app', { password: old }),
      await connect('app', { password: old, member: 1 }),
    ];
    const annotations = { 'radondb.com/rotate-credentials': 'one' };
    await own.patch(MYSQL_CLUSTERS, 'demo', { metadata: { annotations } });
    await demo.eventually('a new password', async () => {
      const published = await secret();
      for (const password of [published, old])
        assert.equal(await as('app', 'DO 1', { password }), 'ok');
      return published !== old;
    });
    await until(1, 'app', 'TABLE orders.t', { password: await secret(), member: 1 });
    await own.patch(SECRETS, 'demo-credentials', { data: { 'previous-password': null } });
    await until(DENIED, 'app', 'DO 1', { password: old });
    assert.equal(await demo.sql('TABLE orders.t'), '1');
    assert.equal((await condition('PendingRestart')).status, 'False');
    for (const session of open) await session.ping();
    assert.equal(await condition('TaskFailing'), undefined);
  });
});

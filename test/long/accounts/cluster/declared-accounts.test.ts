/** Generated passwords and adoption on a local cluster with one member. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { MYSQL_CLUSTERS, MYSQL_DATABASES, MYSQL_USERS, SECRETS } from '@radondb/kube/resources';
import type mysql from 'mysql2/promise';
import { declaredObjects } from '../../../support/cluster/declared-objects.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found && found.reason;

describe('declared accounts', { skip }, () => {
  let demo: DemoCluster;
  let objects: ReturnType<typeof declaredObjects>;

  async function secretOf(name) {
    const { data = {} } = (await objects.find(SECRETS, name)) ?? {};
    return Object.fromEntries(
      Object.entries(data).map(([key, text]) => [key, Buffer.from(text, 'base64').toString()]),
    );
  }
  /** The rows, or the number of MySQL's error. It verifies the server with the Secret's CA. */
  async function query(secret, sql = 'SELECT DATABASE()') {
    let connection: mysql.Connection | undefined;
    try {
      connection = await connectMysql({ uri: secret.uri, ssl: { ca: secret['ca.crt'] } });
      return (await connection.query({ sql, rowsAsArray: true }))[0];
    } catch (error) {
      return error.errno ?? error.message;
    } finally {
      connection?.destroy();
    }
  }
  async function changed(name, key, before) {
    let secret = before;
    await demo.eventually(`a new ${key} in ${name}`, async () => {
      secret = await secretOf(name);
      return secret[key] !== undefined && secret[key] !== before[key];
    });
    return secret;
  }
  async function adopt(resource, name) {
    await objects.patch(resource, name, { spec: { adopt: true } });
    const isReady = async () => (await objects.settled(resource, name)).status === 'True';
    await demo.eventually(`${name} is adopted`, isReady);
  }
  /** No declared account can create others. */
  async function asAdministrator(sql) {
    const pod = join(demo.data, 'node/pods/default/demo-0');
    const password = readFileSync(join(pod, readdirSync(pod)[0], 'internal/agent'), 'utf8').trim();
    const [host, port] = (await demo.member('demo-0')).local.mysqlAddress.split(':');
    const login = { host, port, user: 'radondb_agent', password, multipleStatements: true };
    const connection = await connectMysql(login);
    await connection.query(sql).finally(() => connection.destroy());
  }
  const annotate = (resource, name, annotations) =>
    objects.patch(resource, name, { metadata: { annotations } });

  before(async () => {
    demo = new DemoCluster();
    const file = join(demo.folder, 'cluster.yaml');
    const head = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', metadata: { name: 'demo' } };
    writeFileSync(file, JSON.stringify({ ...head, spec: { replicas: 1 } }));
    await demo.ok('up', '--detach', '-f', file, '--timeout', '220s');
    objects = declaredObjects(demo);
  });
  after(() => demo?.close());

  it('a MysqlUser without a password gets a Secret that keeps working', async () => {
    await objects.database('blog');
    const grants = [{ schema: 'blog', privileges: ['ALL'] }];
    assert.equal((await objects.generatedUser('blog', { grants })).status, 'True');
    const { name } = (await objects.find(MYSQL_USERS, 'blog')).status.binding;
    const first = await secretOf(name);
    assert.deepEqual(await query(first), [['blog']]);

    await annotate(MYSQL_USERS, 'blog', { 'radondb.com/rotate-credentials': '1' });
    const rotated = await changed(name, 'password', first);
    assert.deepEqual([await query(rotated), await query(first)], [[['blog']], [['blog']]]);
    await objects.patch(MYSQL_USERS, 'blog', { spec: { keepOldPassword: '0s' } });
    await demo.eventually('the old password ends', async () => (await query(first)) === 1045);

    const password = Buffer.from("p@ss:/?#%&+ 'é").toString('base64');
    await objects.patch(SECRETS, name, { data: { password } });
    const edited = await changed(name, 'uri', rotated);
    assert.deepEqual(await query(edited), [['blog']]);

    await objects.delete(SECRETS, name);
    const replaced = await changed(name, 'password', edited);
    assert.deepEqual(await query(replaced), [['blog']]);

    await annotate(MYSQL_CLUSTERS, 'demo', { 'radondb.com/rotate-ca': '1' });
    assert.deepEqual(await query(await changed(name, 'ca.crt', replaced)), [['blog']]);

    await objects.deleteUser('blog');
    await demo.eventually('the Secret goes', async () => !(await objects.find(SECRETS, name)));
    assert.equal(await query(replaced), 1045);
  });

  it('an existing schema is adopted on request, and keeps its data', async () => {
    await demo.sql('CREATE DATABASE shop; CREATE TABLE shop.t (id INT PRIMARY KEY) SELECT 7 AS id');
    assert.match((await objects.database('shop')).message, /not created by .*spec\.adopt/);
    await adopt(MYSQL_DATABASES, 'shop');
    await objects.deleteDatabase('shop');
    assert.match(await demo.sql('SELECT id FROM shop.t'), /7/);
    const other = await objects.database('other', { name: 'shop' });
    assert.match(other.message, /was kept when default\/shop was deleted/);
    await adopt(MYSQL_DATABASES, 'other');
    assert.equal(await demo.sql('SELECT id FROM shop.t'), '7');
  });

  it('an existing account is adopted on request, and gets what is declared', async () => {
    await asAdministrator(`CREATE DATABASE old; CREATE TABLE old.t (id INT PRIMARY KEY);
      CREATE USER legacy IDENTIFIED BY 'by-hand', legacy@'10.%'; GRANT ALL ON old.* TO legacy`);
    const grants = [{ schema: 'old', privileges: ['SELECT'] }];
    const refused = await objects.generatedUser('legacy', { grants, hosts: ['%', '10.%'] });
    assert.match(refused.message, /not created by .*spec\.adopt/);
    await adopt(MYSQL_USERS, 'legacy');
    const secret = await secretOf('legacy-mysql');
    assert.deepEqual(await query(secret, 'TABLE t'), []);
    assert.equal(await query(secret, 'INSERT INTO t VALUES (1)'), 1142);
    assert.equal(await objects.login('legacy', 'by-hand'), 'ok');
    await objects.patch(MYSQL_USERS, 'legacy', { spec: { keepOldPassword: '0s', adopt: null } });
    const isOver = async () => (await objects.login('legacy', 'by-hand')) === '1045';
    await demo.eventually('the old password ends', isOver);
    await objects.deleteUser('legacy');
    assert.deepEqual(await query(await secretOf('legacy-mysql'), 'TABLE t'), []);
  });

  it('the application account is never adopted', async () => {
    const { message } = await objects.generatedUser('app', { adopt: true });
    assert.match(message, /application account, which cannot be adopted/);
    assert.deepEqual(await secretOf('app-mysql'), {});
    await objects.deleteUser('app');
    assert.match(await demo.sql('SELECT CURRENT_USER()'), /app@%/);
  });

  it('a retained account and its Secret return to an object of the same name', async () => {
    await objects.generatedUser('kept', { reclaimPolicy: 'Retain' });
    const secret = await secretOf('kept-mysql');
    await objects.deleteUser('kept');
    assert.deepEqual(await query(secret), [[null]]);
    assert.equal((await objects.generatedUser('kept')).status, 'True');
    assert.deepEqual(await secretOf('kept-mysql'), secret);
    assert.deepEqual(await query(secret), [[null]]);
  });
});

/** Generated passwords and adoption on a local cluster with one member. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { MYSQL_CLUSTERS, MYSQL_USERS, SECRETS } from '@radondb/kube/resources';
import mysql from 'mysql2/promise';
import { declaredObjects } from '../../support/declared-objects.ts';
import { findRealMysqld } from '../../support/mysqld-sandbox.ts';
import { DemoCluster } from '../../support/radondb-command.ts';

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
      connection = await mysql.createConnection({ uri: secret.uri, ssl: { ca: secret['ca.crt'] } });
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

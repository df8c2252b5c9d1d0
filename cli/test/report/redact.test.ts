import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { describe, it } from 'node:test';
import type { KubeObject } from '@radondb/kube';
import * as fc from 'fast-check';
import { redactLog, redactObject } from '../../src/report/redact-object.ts';
import { redactor } from '../../src/report/redactor.ts';
import { secretValues } from '../../src/report/secret-values.ts';

const plain = redactor([]);
const SECRET = 'Tr0ub4dor&3x';

describe('a report', () => {
  it('shows nothing that looks like a secret, in whatever a log or an object says it', () => {
    const { privateKey } = generateKeyPairSync('ec', {
      namedCurve: 'P-256',
      privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
      publicKeyEncoding: { type: 'spki', format: 'pem' },
    });
    const body = privateKey.split('\n')[1] ?? '';
    const texts: readonly (readonly [text: string, secret: string])[] = [
      [`CREATE USER 'a'@'%' IDENTIFIED BY '${SECRET}'`, SECRET],
      [`ALTER USER a IDENTIFIED WITH caching_sha2_password BY "${SECRET}" RETAIN`, SECRET],
      [`CHANGE REPLICATION SOURCE TO SOURCE_PASSWORD='${SECRET}', SOURCE_HOST='x'`, SECRET],
      [`SET PASSWORD FOR a = '${SECRET}'`, SECRET],
      [`{"password":"${SECRET}","user":"app"}`, SECRET],
      [`{"msg":"{\\"password\\":\\"${SECRET}\\"}"}`, SECRET],
      [`password=${SECRET} user=app`, SECRET],
      [`  password: ${SECRET}`, SECRET],
      [`MYSQL_PWD=${SECRET} mysql`, SECRET],
      [`mysql://app:${SECRET}@demo-primary:3306/app`, SECRET],
      [`aws_secret_access_key = ${SECRET}`, SECRET],
      [`authorization: Bearer ${SECRET}`, SECRET],
      ['x eyJhbGciOiJSUzI1NiJ9.eyJpc3MiOiJrIn0.c2lnbmF0dXJl y', 'eyJpc3MiOiJrIn0'],
      [`tls.key: |\n${privateKey}`, body],
      [JSON.stringify({ log: privateKey }), body],
      [privateKey.slice(0, 100), body.slice(0, 40)],
      [
        Buffer.from(privateKey).toString('base64'),
        Buffer.from(privateKey).toString('base64').slice(40, 90),
      ],
    ];
    for (const [text, secret] of texts) {
      assert.ok(text.includes(secret), `the test is wrong: ${text}`);
      assert.ok(!plain(text).includes(secret), plain(text));
    }
  });

  it('keeps what tells something: certificates, names of Secrets, ordinary words', () => {
    for (const text of [
      '-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----',
      'secretName: demo-credentials',
      'demo-0 is cloning: 40 % done',
      '{"level":30,"msg":"hands over","epoch":7}',
      'GTID 3e11fa47-71ca-11e1-9e33-c80aa9429562:1-10',
    ])
      assert.equal(plain(text), text);
  });

  it('shows no value of a Secret in any spelling, wherever it stands', async () => {
    await fc.assert(
      fc.property(
        fc.string({ minLength: 8, unit: 'grapheme-ascii' }).filter((it) => it.trim().length >= 8),
        fc.string(),
        fc.string(),
        (secret, before, after) => {
          const redact = redactor([secret]);
          const bytes = Buffer.from(secret);
          for (const spelling of [
            ...[secret, encodeURIComponent(secret), bytes.toString('base64')],
            ...[bytes.toString('hex'), JSON.stringify(secret).slice(1, -1)],
          ]) {
            const text = redact(`${before}${spelling}${after}`);
            // What is around it may repeat it by chance.
            if (before.includes(spelling) || after.includes(spelling)) continue;
            assert.ok(!text.includes(spelling), `${spelling} in ${text}`);
          }
        },
      ),
    );
  });

  it('takes the values from Secrets, but not what is public in them', () => {
    const data = Object.fromEntries(
      Object.entries({
        ...{ password: SECRET, username: 'app', host: 'demo-primary.shop.svc', port: '3306' },
        ...{ 'ca.crt': 'CERT', 'tls.key': 'KEYKEYKEY', token: 'tok-12345' },
        ...{ type: 'mysql', provider: 'radondb' },
      }).map(([key, text]) => [key, Buffer.from(text).toString('base64')]),
    );
    const secret = {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 's', uid: 'u', resourceVersion: '1' },
      data,
    };
    assert.deepEqual(
      secretValues([secret]).toSorted(),
      ['KEYKEYKEY', SECRET, 'tok-12345'].toSorted(),
    );
  });

  it('leaves out inline SQL and the credentials of sidecars', () => {
    const sql = `INSERT INTO u (name, pin) VALUES ('admin', '${SECRET}');`;
    const container = (fields) => ({ kind: 'Pod', spec: { containers: [fields] } });
    for (const object of [
      { kind: 'MysqlCluster', spec: { initSql: { sql } } },
      { kind: 'ConfigMap', data: { 'init.sql': sql } },
      container({ args: ['--password', SECRET] }),
      container({ args: ['--mysqld.password', SECRET] }),
      container({ args: ['-p', SECRET] }),
      container({ args: [`-p${SECRET}`] }),
      container({ command: ['sh', '-c', `mysqladmin -uapp -p${SECRET} ping`] }),
      container({ command: ['sh', '-c', `exporter --api-key '${SECRET}'`] }),
      container({ env: [{ name: 'DATA_SOURCE_NAME', value: `user:${SECRET}@(host:3306)/` }] }),
      container({ env: [{ name: 'DSN', value: `user:${SECRET}@tcp(host:3306)/db` }] }),
      container({ env: [{ name: 'DSN', value: `user:${SECRET}@/db` }] }),
    ]) {
      const clean = JSON.stringify(redactObject({ ...object, metadata: { name: 'x' } }, plain));
      assert.ok(!clean.includes(SECRET), clean);
    }
  });

  it('redacts a log record by record, and keeps the others whole', () => {
    const sql = `UPDATE d\nSET v=AES_ENCRYPT('x',\n'${SECRET}')`;
    const note = (text) => `2026-03-01T10:00:00.1Z 9 [Note] [MY-012469] [InnoDB] ${text}\n`;
    const json = (msg) => `${JSON.stringify({ level: 30, msg, member: 'demo-0' })}\n`;
    for (const record of [note, json])
      assert.equal(
        redactLog(record(sql) + record("it's ready"), plain),
        record('UPDATE d\nSET v=AES_ENCRYPT(<redacted>') + record("it's ready"),
      );
  });

  it('of an object leaves out what could be a secret, whatever its kind is', () => {
    const metadata = {
      ...{ name: 'x', uid: 'u', resourceVersion: '1', managedFields: [{ manager: 'm' }] },
      annotations: {
        'kubectl.kubernetes.io/last-applied-configuration': `{"stringData":{"password":"${SECRET}"}}`,
        note: `password=${SECRET}`,
        team: 'shop',
      },
    };
    const objects: readonly Omit<KubeObject, 'metadata'>[] = [
      {
        apiVersion: 'v1',
        kind: 'Secret',
        data: { password: Buffer.from(SECRET).toString('base64') },
        stringData: { a: SECRET },
      },
      { apiVersion: 'v1', kind: 'ConfigMap', data: { 'my.cnf': `[client]\npassword="${SECRET}"` } },
      {
        apiVersion: 'v1',
        kind: 'Pod',
        spec: {
          containers: [
            {
              env: [
                { name: 'ROOT_PASSWORD', value: SECRET },
                { name: 'PLAIN', value: 'x' },
              ],
            },
          ],
        },
      },
      {
        apiVersion: 'x/v1',
        kind: 'Widget',
        spec: { auth: { password: SECRET, secretAccessKey: SECRET, 'tls.key': SECRET } },
      },
    ];
    for (const object of objects) {
      const clean = JSON.stringify(
        redactObject({ ...object, metadata } as unknown as KubeObject, plain),
      );
      assert.ok(!clean.includes(SECRET), clean);
      assert.ok(!clean.includes(Buffer.from(SECRET).toString('base64')), clean);
      assert.ok(!clean.includes('managedFields'));
      assert.ok(clean.includes('"team":"shop"'));
    }
    const pod = JSON.stringify(
      redactObject({ ...objects[2], metadata } as unknown as KubeObject, plain),
    );
    assert.ok(pod.includes('ROOT_PASSWORD') && pod.includes('{"name":"PLAIN","value":"x"}'));
  });
});

/** The spellings of `spec.tls.subject` and `spec.hosts` that are accepted let a client log in. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { onelineName } from '@radondb/api';
import { quote } from '@radondb/mysql/client';
import mysql from '../../support/mysql/mysql2.ts';
import { findRealMysqld, NEVER, openMysqldSandbox } from '../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();

describe('a client with a certificate', { skip: 'reason' in found ? found.reason : false }, () => {
  let [sandbox, member] = Array.of();
  before(async () => {
    sandbox = await openMysqldSandbox(found.installation);
    [member] = await sandbox.cluster(['demo-0']);
  });
  after(() => sandbox?.close());

  const openssl = (...args) =>
    execFileSync('openssl', args, {
      cwd: dirname(member.config.tls.caFile),
      encoding: 'utf8',
      stdio: 'pipe',
    });
  const read = (name) => readFileSync(join(dirname(member.config.tls.caFile), name), 'utf8');
  const issue = (subject) =>
    openssl(
      ...[
        'req',
        '-x509',
        '-newkey',
        'ec',
        '-pkeyopt',
        'ec_paramgen_curve:prime256v1',
        '-nodes',
        '-utf8',
      ],
      ...[
        '-subj',
        subject,
        '-CA',
        'ca.pem',
        '-CAkey',
        'ca.key',
        '-keyout',
        'web.key',
        '-out',
        'web.pem',
      ],
    );
  const printed = (form) =>
    openssl('x509', '-in', 'web.pem', '-noout', '-subject', '-nameopt', form)
      .trim()
      .replace('subject=', '');

  async function logIn(subject, host = '%') {
    const account = `web@${quote(host)}`;
    const run = (sql) =>
      member.server.sql.write({ what: 'test', deadlineMs: 60_000, signal: NEVER }, (it) =>
        it.execute(sql),
      );
    await run(
      `CREATE USER ${account} IDENTIFIED BY 'secret' REQUIRE SUBJECT ${quote(subject)} AND ISSUER ${quote(onelineName('CN=sandbox-ca'))}`,
    );
    try {
      const ssl = { cert: read('web.pem'), key: read('web.key'), rejectUnauthorized: false };
      const login = { ...member.config.listen.mysql, user: 'web', password: 'secret', ssl };
      await (await mysql.createConnection(login)).end();
    } finally {
      await run(`DROP USER ${account}`);
    }
  }

  for (const subject of [
    '/O=Shop/CN=web',
    "/C=DE/O=O'Neil & Söhne, Inc./CN=網",
    '/DC=org/DC=shop/UID=7/street=Main/emailAddress=web@shop.test',
    '/O=a\\/b\\+c/CN=#1 "x"; y=z',
  ])
    it(`logs in as ${subject} in each accepted spelling`, async () => {
      issue(subject);
      await assert.rejects(logIn(printed('RFC2253')), { errno: 1045 });
      for (const written of [subject, ...['compat', 'RFC2253', 'RFC2253,-esc_msb'].map(printed)])
        await logIn(onelineName(written));
    });

  it('is matched by a network, but not by those that are refused', async () => {
    issue('/CN=web');
    for (const host of ['127.0.0.0/8', '127.0.0.0/255.0.0.0', '127.00.0.0/8'])
      await logIn('/CN=web', host);
    for (const host of ['127.0.0.1/8', '127.0.0.1/255.0.0.0', '0.0.0.0/0', '0.0.0.0/0.0.0.0'])
      await assert.rejects(
        logIn('/CN=web', host),
        { code: /ER_ACCESS_DENIED_ERROR|ER_HOST_NOT_PRIVILEGED/ },
        host,
      );
  });
});

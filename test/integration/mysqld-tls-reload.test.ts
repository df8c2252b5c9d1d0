/** A real read-only mysqld takes a new certificate and mode without a restart or a transaction. */
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { TlsReloader } from '../../agent/src/ha/settings/tls-reloader.ts';
import { checkServerCertificate } from '../../controller/src/certificates/server-certificate.ts';
import { TlsFiles } from '../../lib/agent-client/src/tls-files.ts';
import { corporateCertificate, plainCertificate } from '../support/corporate-ca.ts';
import mysql from '../support/mysql/mysql2.ts';
import { findRealMysqld, NEVER, openMysqldSandbox } from '../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;
const log = { debug() {}, info() {}, warn() {}, error() {} };

test('mysqld reloads its certificate and the TLS mode', { skip }, async (t) => {
  const sandbox = await openMysqldSandbox(found.installation);
  t.after(() => sandbox.close());
  const { config, server } = await sandbox.running('a');
  const { credentials } = sandbox;
  const tls = new TlsFiles(config.tls);
  const reloader = new TlsReloader({ config, credentials, tls, server, log });
  const path = (name: string) => join(dirname(config.tls.caFile), name);
  const mount = async (files: Record<string, string>) => {
    for (const [name, text] of Object.entries(files)) writeFileSync(path(name), text);
    await reloader.check(NEVER);
  };
  const login = async (ssl?: object) => {
    for (const address of [config.listen.mysql, config.listen.admin])
      await (await mysql.createConnection({ ...address, ...credentials.agent, ssl })).end();
  };
  const theirs = corporateCertificate(['db.example.com']);
  const ca = theirs['ca.crt'];
  const before = await server.sql.content();
  await assert.rejects(login({ ca }), /certificate/);

  config.requireTls = true;
  const checked = await checkServerCertificate(theirs, [], Date.now());
  await mount({
    'mysql-ca.crt': tls.current().ca + checked.ca,
    'server.crt': checked.certificate,
    'server.key': checked.key,
    revision: '1',
  });
  const expires = new X509Certificate(checked.certificate).validToDate.toISOString();
  assert.deepEqual(reloader.report, { revision: '1', required: true, expires });
  await login({ ca });
  await assert.rejects(login(), { errno: 3159 });

  await mount({ 'server.key': 'damaged', revision: '2' });
  const { refused, ...inUse } = reloader.report;
  assert.deepEqual(inUse, { revision: '1', required: true, expires });
  assert.equal(refused.revision, '2');
  assert.match(refused.cause, /SSL/);
  await login({ ca });

  await mount({ 'server.key': theirs['tls.key'], revision: '3' });
  assert.deepEqual(reloader.report, { revision: '3', required: true, expires });
  await server.kill();
  await server.start(NEVER);
  await login({ ca });
  await assert.rejects(login(), { errno: 3159 });

  config.requireTls = false;
  rmSync(path('server.crt'));
  await mount({ revision: '4' });
  await login();
  await login({ ca: tls.current().ca });

  // The controller relies on this: the first root of a name hides the second.
  const [old, next] = [plainCertificate(['db']), plainCertificate(['db'])];
  await mount({
    'mysql-ca.crt': `${tls.current().ca}\n${checked.ca}${old['ca.crt']}${next['ca.crt']}`,
    'server.crt': next['tls.crt'],
    'server.key': next['tls.key'],
    revision: '5',
  });
  assert.deepEqual([reloader.report.revision, reloader.report.refused?.revision], ['4', '5']);
  await mount({ 'server.crt': checked.certificate, 'server.key': checked.key, revision: '6' });
  await login({ ca });

  // The kubelet creates the link of a new file after it has changed the revision.
  rmSync(path('server.crt'));
  await mount({ revision: '7' });
  await mount({ 'server.crt': checked.certificate });
  await login({ ca });
  assert.deepEqual(await server.sql.content(), before);
  assert.equal(before.superReadOnly, true);
});

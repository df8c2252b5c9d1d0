/** The agent's login check agrees with a real receiver and a real client, setting by setting. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { quote } from '@radondb/mysql/client';
import { LoginCheck } from '../../../agent/src/ha/logins/login-check.ts';
import {
  eventually,
  findRealMysqld,
  freeze,
  openMysqldSandbox,
} from '../../support/mysql/mysqld-sandbox.ts';

const real = await findRealMysqld();
const TLS_1_2 = "tls_version='TLSv1.2'";
const FINE = 'accepted accepted';
const NO_CLIENTS = 'accepted refused';
const NO_REPLICAS = 'refused unchecked';

const CASES = [
  [[TLS_1_2, "ssl_cipher='ECDHE-RSA-AES256-GCM-SHA384'"], NO_REPLICAS, /TLS handshake failed/],
  [["tls_ciphersuites=''"], NO_REPLICAS, /TLS handshake failed/],
  [["protocol_compression_algorithms='zlib'"], NO_REPLICAS, /error 3922/],
  [
    ["protocol_compression_algorithms='uncompressed'", 'replica_compressed_protocol=1'],
    NO_REPLICAS,
    /does not include zlib/,
  ],
  [["init_connect='SELEC'"], NO_CLIENTS, /init_connect fails with error 1064/],
  [
    ["init_connect='CALL shop.missing()'"],
    NO_CLIENTS,
    /error 1305: PROCEDURE shop.missing does not exist$/,
  ],
  [["init_connect='SET GLOBAL max_connections=9'"], NO_CLIENTS, /error 1227/],
  [[`init_connect='SET @a="x"'`, "sql_mode='ANSI_QUOTES'"], NO_CLIENTS, /error 1054/],
  [["init_connect='INSERT INTO shop.visit VALUES ()'"], FINE],
  [
    ["init_connect='INSERT INTO shop.visit VALUES ()'", 'read_only=1'],
    'accepted needs-writes',
    /error 1290/,
  ],
  [["ssl_cipher='ECDHE-RSA-AES256-GCM-SHA384'"], FINE],
  [[TLS_1_2, "ssl_cipher='ECDHE-ECDSA-AES128-CCM'"], FINE],
  [["tls_ciphersuites='TLS_AES_128_CCM_SHA256'"], FINE],
  [['replica_compressed_protocol=1', 'require_secure_transport=1'], FINE],
  [
    ['max_connect_errors=1', 'connect_timeout=2', 'max_allowed_packet=1024', 'max_join_size=1'],
    FINE,
  ],
  [["authentication_policy='sha256_password'", 'character_set_server=utf16', 'autocommit=0'], FINE],
  [['offline_mode=1'], 'accepted unchecked'],
];

describe('the login check', { skip: real.reason }, () => {
  let [sandbox, member, replica] = [];
  const warnings = [];
  const sql = (text, on = member) => on.server.sql.rows('test', text);
  const aCheck = () => {
    const log = { info: () => {}, warn: (_, message) => warnings.push(message) };
    return new LoginCheck({ ...member, credentials: sandbox.credentials, log });
  };
  const verdict = ({ replicas, clients }) => `${replicas} ${clients}`;
  const set = async (t, settings) => {
    const setAll = async (all) => {
      for (const one of all)
        await sql(`SET GLOBAL ${one}`, one.startsWith('replica_') ? replica : member);
      await sql(`SET GLOBAL ${all.join(', GLOBAL ')}`);
      await sql('ALTER INSTANCE RELOAD TLS');
    };
    const undo = () => setAll(settings.map((one) => `${one.split('=')[0]}=DEFAULT`));
    t.after(undo);
    await setAll(settings);
    return undo;
  };
  const receiverConnects = async () => {
    const { user, password } = member.source;
    await sql('STOP REPLICA IO_THREAD', replica);
    await sql(`START REPLICA IO_THREAD USER=${quote(user)} PASSWORD=${quote(password)}`, replica);
    let status = {};
    await eventually('the receiver has tried', async () => {
      [status] = await sql('SHOW REPLICA STATUS', replica);
      return status.Last_IO_Errno !== 0 || status.Replica_IO_Running === 'Yes';
    });
    return status.Last_IO_Errno === 0;
  };
  const application = () => member.client('app', sandbox.credentials.application.password);

  before(async () => {
    sandbox = await openMysqldSandbox(real.installation);
    [[member], replica] = await Promise.all([sandbox.cluster(['a']), sandbox.running('b')]);
    await replica.server.sql.follow(member.source, { acknowledge: false });
    const client = await application();
    await client.query('CREATE TABLE shop.visit (id SERIAL PRIMARY KEY)');
    await client.end();
  });
  after(async () => await sandbox?.close());

  for (const [settings, expected, cause = /^$/] of CASES)
    it(`finds "${expected}" with ${settings.join(', ')}`, async (t) => {
      const undo = await set(t, settings);
      const check = aCheck();
      const report = await check.check();
      assert.equal(verdict(report), expected, report.cause);
      assert.match(report.cause ?? '', cause);
      assert.equal(await receiverConnects(), report.replicas === 'accepted');
      await undo();
      assert.equal(verdict(await check.check()), FINE);
    });

  it('notices a lockout that begins later, and logs it once', async (t) => {
    const check = aCheck();
    await check.check();
    await set(t, ["tls_ciphersuites=''", 'max_connect_errors=1']);
    warnings.length = 0;
    for (let turn = 0; turn < 3; turn += 1) assert.equal((await check.check()).replicas, 'refused');
    assert.equal(warnings.length, 1);
    assert.deepEqual(await sql('SELECT * FROM performance_schema.host_cache'), []);
  });

  it('leaves nothing in the error log of a healthy server', async () => {
    const log = () => readFile(join(member.directory, 'logs', 'mysqld.log'), 'utf8');
    await sql('STOP REPLICA IO_THREAD', replica);
    const { length } = await log();
    const check = aCheck();
    for (let turn = 0; turn < 3; turn += 1) await check.check();
    assert.doesNotMatch((await log()).slice(length), /radondb_probe|handshake|Got an error/);
  });

  it('keeps its result while the server is full or stopped', async (t) => {
    const check = aCheck();
    await check.check();
    await application();
    await set(t, ['max_connections=1']);
    await assert.rejects(application(), { errno: 1040 });
    assert.equal(verdict(await check.check()), FINE);
    await freeze(member.server.pid);
    const [report, outcome] = await Promise.all([
      check.check(),
      check.asReplica(member.config.listen.mysql),
    ]);
    process.kill(member.server.pid, 'SIGCONT');
    assert.deepEqual([verdict(report), outcome.kind], [FINE, 'unanswered']);
  });
});

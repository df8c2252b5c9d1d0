/** A cluster that requires TLS replaces its CA and takes a user's certificate under writes. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { connect } from 'node:tls';
import { MEMBER_PORTS } from '@radondb/api';
import type { ConnectionOptions } from 'mysql2/promise';
import { kubectlOf } from '../../../support/cluster/demo-kubectl.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { corporateCertificate } from '../../../support/corporate-ca.ts';
import { whyNoControlPlane } from '../../../support/kube/find.ts';
import mysql from '../../../support/mysql/mysql2.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { SteadyWriter } from '../../../support/workloads/steady-writer.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : await whyNoControlPlane();
const SERVICES = ['primary', 'replicas', 'any'].map((it) => `demo-${it}.default.svc`);
const theirs = corporateCertificate([...SERVICES, 'db.example.com']);

describe('a cluster that requires TLS', { skip }, () => {
  let demo: DemoCluster;
  let kubectl: Awaited<ReturnType<typeof kubectlOf>>;
  let login: ConnectionOptions;
  let members: Awaited<ReturnType<DemoCluster['status']>>['members'];
  let writer: SteadyWriter;

  const bundle = () => readFileSync(join(demo.data, 'clusters/demo/ca.crt'), 'utf8');
  const get = async (...args) => JSON.parse(await kubectl('get', ...args, '-o', 'json'));
  const secret = async (name) =>
    Object.fromEntries(
      Object.entries((await get('secret', name)).data).map(([k, v]) => [k, atob(v)]),
    );
  const patch = (spec) =>
    kubectl('patch', 'myc/demo', '--type=merge', '-p', JSON.stringify({ spec }));
  const pids = (list) => list.map(({ local }) => [local.agentPid, local.mysqldPid]);
  const hostOf = ({ local }) => local.mysqlAddress.split(':')[0];

  async function query(options, sql = 'SELECT 1') {
    const connection = await mysql.createConnection({ ...login, ...options });
    return (await connection.query(sql).finally(() => connection.destroy()))[0];
  }

  async function provide(stringData) {
    const file = join(demo.folder, 'secret.json');
    const metadata = { name: 'ours' };
    writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata, stringData }));
    await kubectl('apply', '-f', file);
  }

  async function untilCondition(reason, message = /./) {
    await demo.eventually(reason, async () =>
      (await get('myc/demo')).status.conditions.some(
        (it) => it.type === 'CertificatesReady' && it.reason === reason && message.test(it.message),
      ),
    );
  }

  /** In TLS 1.3, a server rejects a client's certificate after the client's handshake. */
  function isAdmitted(options) {
    return new Promise((resolve) => {
      const socket = connect({ ...options, rejectUnauthorized: false });
      socket.on('error', () => {}).on('close', () => resolve(false));
      socket.on('secureConnect', () => {
        setTimeout(() => {
          resolve(true);
          socket.destroy();
        }, 1_000);
      });
      socket.resume();
    });
  }

  before(async () => {
    demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
    const file = join(demo.folder, 'cluster.yaml');
    const version = found.installation.version.slice(0, 3);
    const spec = { mysql: { version }, tls: { mode: 'required', extraNames: ['db.example.com'] } };
    const cluster = {
      apiVersion: 'radondb.com/v1',
      kind: 'MysqlCluster',
      metadata: { name: 'demo' },
    };
    writeFileSync(file, JSON.stringify({ ...cluster, spec }));
    await demo.ok('up', '--detach', '--timeout', '220s', '--file', file);
    kubectl = await kubectlOf(demo);
    const { ssl: _ssl, ...account } = await demo.login();
    login = account;
    await demo.sql('CREATE TABLE t (n INT PRIMARY KEY)');
    ({ members } = await demo.status());
    // It reconnects for each row, with the bundle that is published at that moment.
    writer = new SteadyWriter({
      connect: () => mysql.createConnection({ ...login, ssl: { ca: bundle() } }),
      write: (connection, n) => connection.query(`INSERT INTO t VALUES (${n})`),
      reconnects: () => true,
      pauseMs: 50,
      retryMs: 50,
    });
  });
  after(async () => {
    await writer?.close();
    await demo?.close();
  });

  it('rejects unencrypted logins at the proxy and at every member', async () => {
    const direct = members.map((it) => ({ host: hostOf(it), port: MEMBER_PORTS.mysql }));
    for (const target of [{}, ...direct]) await assert.rejects(query(target), { errno: 3159 });
  });

  it('replaces its CA while it is paused, and no client sees a certificate error', async () => {
    const old = bundle();
    await patch({ paused: true });
    await demo.ok('rotate-ca', 'demo', '--overlap', '2s', '--timeout', '90s');
    await patch({ paused: false });
    await writer.writes(6);
    assert.deepEqual(
      [...writer.errors].filter((it) => /certificate/i.test(it)),
      [],
    );
    await assert.rejects(query({ ssl: { ca: old } }), /certificate/);
    const published = (await get('configmap/demo-ca-bundle')).data;
    assert.deepEqual(published, { 'ca.crt': bundle() });
    assert.ok(!bundle().includes(old.trim()));
    const args = ['-x509_strict', '-verify_hostname', 'db.example.com', '-CAfile'];
    execFileSync('openssl', ['verify', ...args, join(demo.data, 'clusters/demo/ca.crt')], {
      input: (await secret('demo-tls'))['demo-0.crt'],
    });
  });

  it("presents a user's certificate, and replicates with it after a switchover", async () => {
    await provide(theirs);
    await patch({ tls: { secretName: 'ours' } });
    await untilCondition('CertificatesCurrent', /valid until/);
    await query({ ssl: { ca: theirs['ca.crt'] } });
    await demo.ok('switchover', 'demo');
    await writer.writes(6);
    assert.deepEqual(pids((await demo.status()).members), pids(members));
  });

  it("trusts only the operator's new CA on the ports of raft and the agent", async () => {
    const own = await secret('demo-tls');
    const attempts = [MEMBER_PORTS.raft, MEMBER_PORTS.api].flatMap((port) => [
      { port, cert: own['demo-1.crt'], key: own['demo-1.key'] },
      { port, cert: theirs['tls.crt'], key: theirs['tls.key'] },
    ]);
    const host = hostOf(members[0]);
    const admitted = await Promise.all(attempts.map((it) => isAdmitted({ host, ...it })));
    assert.deepEqual(admitted, [true, false, true, false]);
  });

  it('keeps the last good certificate, and backs up, clones and dumps with it', async () => {
    await provide({ ...theirs, 'tls.key': (await secret('demo-tls'))['demo-0.key'] });
    await demo.ok('backup', 'create', 'demo', '--no-verify');
    await demo.ok('rebuild', 'demo', (await demo.replicas())[0]);
    assert.match(await demo.ok('dump', 'demo'), /INSERT INTO `t`/);
    await untilCondition('CertificateKeyMismatch');
    await query({ ssl: { ca: theirs['ca.crt'] } });
  });

  it('has every acknowledged row on every member', async () => {
    await writer?.close();
    await demo.whole();
    for (const member of members) {
      const target = { host: hostOf(member), port: MEMBER_PORTS.mysql, ssl: { ca: bundle() } };
      writer.assertStored(await query(target, 'SELECT n FROM t'), member.name);
    }
  });
});

/** A user's certificates are renewed under clients that verify the server. */
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { parse } from 'yaml';
import { releasedRoot } from '../../../compatibility/released.ts';
import { apiCall } from '../../../integration/controller/api-call.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { plainCertificate } from '../../../support/corporate-ca.ts';
import mysql from '../../../support/mysql/mysql2.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { SteadyWriter } from '../../../support/workloads/steady-writer.ts';

const found = await findRealMysqld();
const skip = 'reason' in found && found.reason;
const RELEASE_0_6 = 'decc969895c05a678ac68d17e28dadbf5b241d27';
const NAMES = ['primary', 'replicas', 'any'].map((it) => `demo-${it}.default.svc`);
const OURS = '/apis/radondb.com/v1/namespaces/default';
const SECRETS = '/api/v1/namespaces/default/secrets';
const root = plainCertificate([], { subject: '/CN=Example Root', isCa: true, days: 400 });

type Secret = ReturnType<typeof plainCertificate>;

async function query(options: object, sql: string) {
  const connection = await mysql.createConnection(options);
  return (await connection.query(sql).finally(() => connection.destroy()))[0];
}

async function start(t: TestContext, demo: DemoCluster, first: Secret, ...options: string[]) {
  t.after(() => demo.close());
  await demo.ok('up', '--detach', '--timeout', '220s', ...options);
  function api(method, path: string, body?: object) {
    const { clusters, users } = parse(readFileSync(join(demo.data, 'api/kubeconfig'), 'utf8'));
    const { server, 'certificate-authority-data': ca } = clusters[0].cluster;
    const plane = { url: server, caPem: atob(ca), token: users[0].user.token };
    return apiCall(plane, method, path, body);
  }
  const bundle = (name = 'demo') =>
    readFileSync(join(demo.data, `clusters/${name}/ca.crt`), 'utf8');
  const conditionOf = async (name = 'demo') =>
    (await demo.status(name)).conditions.find(({ type }) => type === 'CertificatesReady');
  const onEachMember = async (ca: string, sql: string) => {
    const login = await demo.login();
    const results = [];
    for (const { local } of (await demo.status()).members) {
      const [host, port] = local.mysqlAddress.split(':');
      results.push(await query({ ...login, host, port: Number(port), ssl: { ca } }, sql));
    }
    return results;
  };
  /** The days of validity tell the certificates of a test apart. */
  async function untilPresented(secret: Secret) {
    const { validToDate, validTo } = new X509Certificate(secret['tls.crt']);
    const isCurrent = async () => {
      const { reason, message = '' } = (await conditionOf()) ?? {};
      return reason === 'CertificatesCurrent' && message.includes(validToDate.toISOString());
    };
    await demo.eventually('the certificate', isCurrent, {
      withinMs: 180_000,
      explain: conditionOf,
    });
    const sql = "SHOW GLOBAL STATUS LIKE 'Ssl_server_not_after'";
    for (const [row] of await onEachMember(secret['ca.crt'], sql)) assert.equal(row.Value, validTo);
  }
  const provide = (stringData: Secret) => api('PATCH', `${SECRETS}/ours`, { stringData });
  const metadata = { name: 'ours' };
  await api('POST', SECRETS, { apiVersion: 'v1', kind: 'Secret', metadata, stringData: first });
  await api('PATCH', `${OURS}/mysqlclusters/demo`, { spec: { tls: { secretName: 'ours' } } });
  await untilPresented(first);
  return { api, bundle, conditionOf, onEachMember, provide, untilPresented };
}

test('a self-signed certificate, and then one from a CA', { skip }, async (whole) => {
  const demo = new DemoCluster();
  const selfSigned = [30, 40, 50].map((days) => plainCertificate(NAMES, { days }));
  const issued = [60, 70, 80].map((days) => plainCertificate(NAMES, { issuer: root, days }));
  const { bundle, onEachMember, provide, untilPresented } = await start(whole, demo, selfSigned[0]);
  await demo.sql('CREATE TABLE steady (n INT PRIMARY KEY)');

  for (const [what, issuer, [first, second, third]] of [
    ['the self-signed one', undefined, selfSigned],
    ['the one from a CA', root, issued],
  ] as const)
    await whole.test(`${what} is renewed twice, around a restart and a failover`, async (t) => {
      await provide(first);
      await untilPresented(first);
      const login = await demo.login();
      // Each row has a new connection. The clients of a CA trust nothing else.
      const ca = () => issuer?.['ca.crt'] ?? bundle();
      const writer = new SteadyWriter({
        first: issuer ? 1_000_000 : 1,
        connect: () => mysql.createConnection({ ...login, ssl: { ca: ca() } }),
        reconnects: () => true,
        pauseMs: 50,
        retryMs: 50,
      });
      t.after(() => writer.close());
      async function renew(secret: Secret) {
        await provide(secret);
        await untilPresented(secret);
        await writer.writes(10);
        assert.deepEqual([...writer.errors], []);
      }

      await renew(second);
      await demo.ok('restart', 'demo', (await demo.replicas())[0]);
      await writer.writes(10);
      assert.deepEqual([...writer.errors], []);

      const { primary, epoch } = await demo.statusWithPrimary();
      const { agentPid, mysqldPid } = (await demo.member(primary)).local;
      process.kill(mysqldPid, 'SIGKILL');
      process.kill(agentPid, 'SIGKILL');
      const isWhole = async () => {
        const status = await demo.status();
        const pid =
          status.members.find(({ name }) => name === primary).local?.mysqldPid ?? mysqldPid;
        return status.epoch > epoch && pid !== mysqldPid && status.readyMembers === '3/3';
      };
      await demo.eventually('a new epoch with three ready members', isWhole, 180_000);
      await writer.writes(10);
      t.diagnostic(`errors of the failover: ${[...writer.errors].join('; ') || 'none'}`);
      assert.doesNotMatch([...writer.errors].join(), /certificate/i);
      writer.errors.clear();

      await renew(third);
      await writer.close();
      await demo.whole();
      for (const rows of await onEachMember(ca(), 'SELECT n FROM steady'))
        writer.assertStored(rows);
      t.diagnostic(`${writer.acknowledged.length} writes, none lost`);
    });
});

test('a copy under another name accepts client certificates', { skip }, async (t) => {
  const demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
  const manifest = join(import.meta.dirname, '../../../support/cluster/one-voter.yaml');
  const secret = plainCertificate(NAMES, { issuer: root });
  const { api, bundle, conditionOf } = await start(t, demo, secret, '--file', manifest);
  const spec = { clusterRef: { name: 'demo' }, tls: { subject: '/CN=web' } };
  const user = {
    apiVersion: 'radondb.com/v1',
    kind: 'MysqlUser',
    metadata: { name: 'web' },
    spec,
  };
  await api('POST', `${OURS}/mysqlusers`, user);
  await demo.eventually('the account', async () => {
    const { status } = await api('GET', `${OURS}/mysqlusers/web`);
    return status?.conditions?.some((it) => it.type === 'Ready' && it.status === 'True');
  });
  const password = atob((await api('GET', `${SECRETS}/web-mysql`)).data.password);
  await demo.ok('backup', 'create', 'demo', '--no-verify');

  const { code, out, err } = await demo.run('restore', 'demo', '--into', 'rescued');
  assert.equal(code, 0, out + err);
  assert.match(out + err, /rescued presents the certificate in the Secret ours only if/);
  assert.match((await conditionOf('rescued')).message, /not valid for rescued-primary/);
  const { host, port } = await demo.login('rescued');
  const client = plainCertificate([], { issuer: root, subject: '/CN=web' });
  const ssl = { ca: bundle('rescued'), cert: client['tls.crt'], key: client['tls.key'] };
  const [row] = await query({ host, port, user: 'web', password, ssl }, 'SELECT CURRENT_USER() u');
  assert.equal(row.u, 'web@%');
});

test('a renewal that is stuck in 0.6.0 finishes after the upgrade', { skip }, async (t) => {
  const [first, second] = [30, 60].map((days) => plainCertificate(NAMES, { days }));
  const demo = new DemoCluster();
  const current = demo.main;
  demo.main = join(await releasedRoot(RELEASE_0_6), 'cli/src/main.ts');
  const { api, conditionOf, onEachMember, provide, untilPresented } = await start(t, demo, first);
  await demo.sql('CREATE TABLE t (n INT PRIMARY KEY); INSERT INTO t VALUES (1)');
  await provide(second);
  await demo.eventually('the published certificate', async () => {
    const { data } = await api('GET', `${SECRETS}/demo-tls`);
    return atob(data['server.crt']) === second['tls.crt'];
  });
  assert.equal((await conditionOf()).reason, 'ApplyingTls');
  await onEachMember(first['ca.crt'], 'DO 1');

  // A local upgrade restarts every member, so each starts with files that it rejects.
  await demo.ok('down');
  demo.main = current;
  await demo.ok('up', '--detach', '--timeout', '220s');
  await untilPresented(second);
  await demo.sql('INSERT INTO t VALUES (2)');
  await demo.whole();
  for (const rows of await onEachMember(second['ca.crt'], 'SELECT n FROM t'))
    assert.equal(rows.length, 2);
});

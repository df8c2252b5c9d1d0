/** Settings that lock logins out never stop the writes of a real cluster. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { corporateCertificate } from '../../../support/corporate-ca.ts';
import { findControlPlane, whyNoControlPlane } from '../../../support/kube/find.ts';
import { kubectl as runKubectl } from '../../../support/kube/kubectl.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { steadyWriter } from '../../../support/workloads/steady-writer.ts';

const WAIT_MS = 180_000;
const real = await findRealMysqld();
const skip = real.reason ?? (await whyNoControlPlane());

describe('settings that lock logins out', { skip }, () => {
  let demo: DemoCluster;
  let [login, writer, first] = [];

  const kubectl = async (...args) => {
    const target = {
      kubectlFile: (await findControlPlane()).kubectl.file,
      adminKubeconfigPath: join(demo.data, 'kubeconfig'),
      directory: demo.folder,
    };
    return await runKubectl(target, args, { stdin: '', timeoutMs: 60_000 });
  };
  const patch = (spec) =>
    kubectl('patch', 'myc', 'demo', '--type=merge', '-p', JSON.stringify({ spec }));
  const configure = async (config) => {
    const { code, stderr } = await patch({ mysql: { config } });
    assert.equal(code, 0, stderr);
  };
  const statusWith = async (wanted, reason) => {
    let found = null;
    const look = async () => {
      const { metadata, status } = JSON.parse(
        (await kubectl('get', 'myc', 'demo', '-o', 'json')).stdout,
      );
      found = { ...status, ...Object.fromEntries(status.conditions.map((it) => [it.type, it])) };
      return found[wanted]?.reason === reason && status.observedGeneration === metadata.generation;
    };
    await demo.eventually(`${wanted} ${reason}`, look, WAIT_MS);
    return found;
  };
  const serverOf = async (address) => {
    const [host, port] = address.split(':');
    const connection = await connectMysql({ ...login, host, port });
    const [[{ id }]] = await connection.query('SELECT @@server_uuid AS id');
    await connection.end();
    return id;
  };

  /** The rollout stops at one replica, which is no target and serves no reads. */
  const stopsAtOneReplica = async (cause) => {
    const status = await statusWith('Stalled', 'LoginsRefused');
    assert.match(status.Stalled.message, cause);
    assert.equal(status.Redundant.reason, 'LoginsRefused');
    writer.measure();
    const [name] = status.Stalled.message.split(' ');
    const { code, out, err } = await demo.run('switchover', 'demo', '--to', name);
    assert.notEqual(code, 0);
    assert.match(out + err, cause);
    const other = await demo.member((await demo.replicas()).find((it) => it !== name));
    const healthy = await serverOf(other.local.mysqlAddress);
    for (let read = 0; read < 6; read += 1)
      assert.equal(await serverOf(first.endpoints.replicas), healthy);
    assert.ok(writer.measure().written > 0);
    assert.equal(
      other.local.mysqldPid,
      first.members.find((it) => it.name === other.name).local.mysqldPid,
    );
  };
  const recovers = async (config) => {
    await configure(config);
    await statusWith('ConfigApplied', 'AllCurrent');
    const { epoch } = await statusWith('Ready', 'AllMembersReady');
    assert.equal(epoch, first.epoch);
  };

  before(async () => {
    demo = new DemoCluster();
    const file = join(demo.folder, 'demo.yaml');
    // A busy machine must not cause a failover, because the tests expect the epoch to stay.
    const spec = '{ha: {failover: {delay: 30s}}}';
    writeFileSync(
      file,
      `apiVersion: radondb.com/v1\nkind: MysqlCluster\nmetadata: {name: demo}\nspec: ${spec}\n`,
    );
    await demo.ok('up', '--detach', '--timeout', '220s', '-f', file);
    const { user, password, database } = await demo.login();
    first = await demo.status();
    const [host, port] = first.endpoints.primary.split(':');
    login = { host, port: Number(port), user, password, database };
    writer = await steadyWriter(login);
  });
  after(async () => {
    await writer?.close();
    await demo?.close();
  });

  it("refuses RSA ciphers for the operator's certificate at admission", async () => {
    const ssl_cipher = 'ECDHE-RSA-AES256-GCM-SHA384:ECDHE-RSA-AES128-GCM-SHA256';
    const { stderr } = await patch({ mysql: { config: { tls_version: 'TLSv1.2', ssl_cipher } } });
    assert.match(stderr, /ssl_cipher.* has only RSA ciphers/);
  });

  it('stops a rollout at the first member whose init_connect fails', async () => {
    await configure({ init_connect: 'CALL app.missing()' });
    await stopsAtOneReplica(/refuses client logins .*app\.missing does not exist/);
    await recovers({ init_connect: null });
  });

  it('stops a rollout at the first member whose ciphers do not suit a supplied certificate', async () => {
    const names = ['primary', 'replicas', 'any'].map((it) => `demo-${it}.default.svc`);
    const files = Object.entries(corporateCertificate(names)).map(
      ([key, pem]) => `--from-literal=${key}=${pem}`,
    );
    assert.equal((await kubectl('create', 'secret', 'generic', 'own', ...files)).code, 0);
    assert.equal((await patch({ tls: { secretName: 'own' } })).code, 0);
    await statusWith('CertificatesReady', 'CertificatesCurrent');
    await configure({ tls_version: 'TLSv1.2', ssl_cipher: 'ECDHE-ECDSA-AES256-GCM-SHA384' });
    await stopsAtOneReplica(/refuses replication logins \(the TLS handshake failed/);
    await recovers({ tls_version: null, ssl_cipher: null });
    await writer.stop();
    const connection = await connectMysql(login);
    const [rows] = await connection.query('SELECT n FROM steady');
    await connection.end();
    writer.assertStored(rows);
  });

  it('rolls out working settings, and undoes a dynamic one that locks clients out', async () => {
    await configure({ init_connect: 'SET sql_warnings = (1 || 1)', tls_version: 'TLSv1.3' });
    await statusWith('ConfigApplied', 'AllCurrent');
    await writer.stop();
    await demo.whole();
    const versions = `SELECT DISTINCT VALUE FROM performance_schema.tls_channel_status WHERE PROPERTY = 'Current_tls_version'`;
    assert.equal(await demo.sql(versions), 'TLSv1.3');
    await configure({ sql_mode: 'PIPES_AS_CONCAT' });
    const { Stalled } = await statusWith('Stalled', 'SettingsRejected');
    assert.match(Stalled.message, /refuses client logins \(init_connect fails/);
    assert.doesNotMatch(await demo.sql('SELECT @@sql_mode'), /PIPES/);
    await configure({ sql_mode: null });
    await statusWith('Stalled', 'Progressing');
  });
});

/** The program of the proxy Deployment, as a process beside a local cluster. The test is its kubelet. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { CONSISTENT_PORTS, MEMBER_PORTS, proxyTlsFiles } from '@radondb/api';
import { AGENT_ENDPOINTS } from '@radondb/api/agent-protocol';
import { responseOf } from '@radondb/runtime/http';
import type { Connection, ConnectionOptions } from 'mysql2/promise';
import { maySpeakFor } from '../../../../agent/src/ha/cluster/raft-node.ts';
import { listenForPeer } from '../../../../agent/src/ha/sites/server.ts';
import { contentDigest } from '../../../../controller/src/content-digest.ts';
import { revisionAt } from '../../../../controller/src/kinds/cluster/proxy/observe.ts';
import { kubectlOf } from '../../../support/cluster/demo-kubectl.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { corporateCertificate } from '../../../support/corporate-ca.ts';
import { bundleTo } from '../../../support/install/bundle-to.ts';
import { whyNoControlPlane } from '../../../support/kube/find.ts';
import mysql from '../../../support/mysql/mysql2.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : await whyNoControlPlane();
const HOST = `127.0.${1 + ((process.pid >> 8) % 250)}.${1 + (process.pid % 250)}`;

describe('the standalone proxy', { skip }, () => {
  let demo: DemoCluster;
  let kubectl: Awaited<ReturnType<typeof kubectlOf>>;
  let child: ReturnType<typeof spawn>;
  let login: ConnectionOptions;
  let tls: Record<string, string>;
  let members: { name: string; host: string }[];
  let log = '';
  const sessions: Connection[] = [];

  const data = async (...args) => JSON.parse(await kubectl('get', ...args, '-o', 'json')).data;
  const secret = async (name) =>
    Object.fromEntries(Object.entries(await data('secret', name)).map(([k, v]) => [k, atob(v)]));
  const patch = (spec) =>
    kubectl('patch', 'myc/demo', '--type=merge', '-p', JSON.stringify({ spec }));
  const page = (path) => fetch(`http://${HOST}:${MEMBER_PORTS.metrics}${path}`);
  const untilReadiness = (status) =>
    demo.eventually(`/readyz answers ${status}`, async () => {
      assert.equal(child.exitCode, null, log);
      return (await page('/readyz').catch(() => null))?.status === status;
    });
  const value = async (session, sql) => Object.values((await session.execute(sql))[0][0])[0];
  const presented = (session) => session.connection.stream.getPeerCertificate();

  async function open(options = {}) {
    const target = {
      host: HOST,
      port: MEMBER_PORTS.primaryProxy,
      ssl: { ca: tls['mysql-ca.crt'] },
    };
    const session = await mysql.createConnection({ ...login, ...target, ...options });
    sessions.push(session.on('error', () => {}));
    return session;
  }

  function mount(volume, files) {
    const folder = mkdtempSync(join(demo.folder, 'volume-'));
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
    symlinkSync(folder, `${folder}.link`);
    renameSync(`${folder}.link`, join(demo.folder, 'mounts', volume));
  }

  async function mountTls() {
    tls = proxyTlsFiles(await secret('demo-ca'), await secret('demo-tls'));
    mount('tls', { ...tls, revision: contentDigest(tls) });
  }

  async function assertMoves(session) {
    const before = await value(session, 'SELECT @@server_id');
    await demo.whole();
    await demo.read('switchover', 'demo');
    assert.notEqual(await value(session, 'SELECT @@server_id'), before);
    await session.query('INSERT INTO t VALUES ()');
  }

  before(async () => {
    demo = new DemoCluster(
      { RADONDB_LOCAL_BACKUPS: 'manual' },
      { settings: 'production', allowsPlaintext: true },
    );
    const program = await bundleTo(
      'lib/proxy/src/standalone/main.ts',
      join(demo.folder, 'proxy.mjs'),
    );
    await demo.ok('up', '--detach', '--timeout', '220s');
    kubectl = await kubectlOf(demo);
    login = await demo.login();
    await demo.sql('CREATE TABLE t (n SERIAL PRIMARY KEY)');
    members = (await demo.status()).members.map(({ name, local }) => ({
      name,
      host: local.mysqlAddress.split(':')[0],
    }));
    const mounts = join(demo.folder, 'mounts');
    mkdirSync(mounts);
    // This machine has no DNS for pods. The third member is known only from routes.
    const config = JSON.parse((await data('configmap/demo-config'))['cluster.json']);
    mount('config', {
      'cluster.json': JSON.stringify({ ...config, members: members.slice(0, 2) }),
    });
    mount('credentials', await secret('demo-credentials'));
    await mountTls();
    const args = ['--cluster=demo', '--namespace=default', `--mounts=${mounts}`, `--host=${HOST}`];
    child = spawn(process.execPath, [program, ...args, '--consistent'], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    child.stdout.on('data', (text) => {
      log += text;
    });
    await untilReadiness(200);
  });
  after(async () => {
    for (const session of sessions) session.destroy();
    child?.kill('SIGKILL');
    await demo?.close();
  });

  it('serves both ports, moves encrypted and plain sessions, and counts those that cannot move', async () => {
    const reader = await open({ port: MEMBER_PORTS.replicasProxy });
    assert.equal(await value(reader, 'SELECT @@read_only'), 1);
    assert.equal(presented(reader).subject.CN, 'proxy/demo');
    const [plain, locking] = [await open({ ssl: undefined }), await open()];
    await locking.query("DO GET_LOCK('job', 0)");
    await assertMoves(await open());
    await plain.query('INSERT INTO t VALUES ()');
    await assert.rejects(locking.query('DO 1'), /closed|lost/);
    const metrics = await (await page('/metrics')).text();
    assert.match(metrics, /^radondb_proxy_moved_total\{proxy="primary"\} 2$/m);
    assert.match(metrics, /^radondb_proxy_unmoved_total\{proxy="primary",reason="\w+"\} 1$/m);
    assert.match(metrics, /^radondb_proxy_has_primary 1$/m);
    assert.match(metrics, /^radondb_proxy_members 3$/m);
  });

  it('serves consistent reads, and measures their wait', async () => {
    await demo.whole();
    const [writer, reader] = [await open(), await open({ port: CONSISTENT_PORTS.pod })];
    const [{ insertId }] = await writer.query('INSERT INTO t VALUES ()');
    assert.equal(await value(reader, 'SELECT MAX(n) FROM t'), insertId);
    const metrics = await (await page('/metrics')).text();
    assert.match(metrics, /^radondb_proxy_read_wait_seconds_count\{outcome="replica"\} 2$/m);
    assert.match(metrics, /^radondb_proxy_connections\{proxy="consistent"\} 1$/m);
  });

  it('has a certificate for six endpoints of an agent, and not for raft or the site link', async (t) => {
    const own = { cert: tls['proxy.crt'], key: tls['proxy.key'] };
    const statusOf = async (options) => {
      const response = await responseOf(
        request({ ...own, rejectUnauthorized: false, agent: false, ...options }),
      );
      return response.destroy().statusCode;
    };
    const admitted = [];
    for (const [name, { method, path }] of Object.entries(AGENT_ENDPOINTS)) {
      const status = await statusOf({
        host: members[0].host,
        port: MEMBER_PORTS.api,
        method,
        path,
      });
      if (status !== 403) admitted.push(name);
    }
    assert.deepEqual(admitted.sort(), [
      'acknowledged',
      'catchUp',
      'hostPatterns',
      'inspectSessions',
      'locateSession',
      'route',
    ]);

    const { CN } = new X509Certificate(own.cert).toLegacyObject().subject;
    for (const id of [1, 99]) assert.ok(!maySpeakFor(id, CN, [{ name: 'demo-0', raftId: 1 }]));

    // A pair of sites has a CA of its own.
    const { 'ca.crt': ca, 'tls.crt': cert, 'tls.key': key } = corporateCertificate(['east']);
    const listen = { host: '127.0.0.1', port: 0 };
    const link = await listenForPeer({ listen, keys: { tls: { ca, cert, key } }, log: console });
    t.after(() => link.close());
    await assert.rejects(statusOf({ ...listen, port: link.port }), /hang up|ECONNRESET|alert/);
  });

  it('loads renewed certificates of a new CA, and still moves a session from before', async () => {
    const earlier = await open();
    await demo.ok('rotate-ca', 'demo', '--overlap', '0s', '--timeout', '90s');
    await earlier.query('INSERT INTO t VALUES ()');
    await mountTls();
    const { signal } = new AbortController();
    await demo.eventually(
      'the new revision',
      async () => (await revisionAt(HOST, signal)) === contentDigest(tls),
    );
    assert.notEqual(presented(await open()).issuer.CN, presented(earlier).issuer.CN);
    await assertMoves(earlier);
  });

  it('stays ready through a failover', async () => {
    await demo.whole();
    const { primary, epoch } = await demo.statusWithPrimary();
    process.kill((await demo.member(primary)).local.mysqldPid, 'SIGKILL');
    const answers = new Set();
    await demo.eventually('a new epoch', async () => {
      answers.add((await page('/readyz')).status);
      return (await demo.status()).epoch > epoch;
    });
    await (await open()).query('INSERT INTO t VALUES ()');
    assert.deepEqual([...answers], [200]);
  });

  it('follows a restore in place before its ConfigMap changes', async () => {
    await demo.whole();
    const { clusterId } = JSON.parse((await data('configmap/demo-config'))['cluster.json']);
    await demo.ok('backup', 'create', 'demo', '--no-verify');
    await demo.ok('restore', 'demo', '--in-place', '--yes');
    assert.notEqual(
      JSON.parse((await data('configmap/demo-config'))['cluster.json']).clusterId,
      clusterId,
    );
    await untilReadiness(200);
    await (await open()).query('INSERT INTO t VALUES ()');
  });

  it('on SIGTERM, turns unready, still accepts clients, and lets a transaction commit', async () => {
    const busy = await open();
    await busy.query('BEGIN');
    await busy.query('INSERT INTO t VALUES (1000)');
    const exited = once(child, 'exit');
    child.kill('SIGTERM');
    await untilReadiness(503);
    await once(await open(), 'error');
    await busy.query('COMMIT');
    assert.deepEqual(await exited, [0, null]);
    assert.equal(await demo.sql('SELECT MAX(n) FROM t'), '1000');
    assert.ok(!log.includes(login.password));
  });

  it('a local endpoint terminates TLS exactly while the field is set, and serves the CLI', async () => {
    const local = () => open({ host: login.host, port: login.port });
    for (const [enabled, kind] of [
      [false, 'member/'],
      [true, 'proxy/'],
    ]) {
      await patch({ routing: { proxy: { enabled } } });
      await demo.eventually(kind, async () => presented(await local()).subject.CN.startsWith(kind));
    }
    await assertMoves(await local());
    const file = join(demo.folder, 'dump.sql');
    writeFileSync(file, await demo.ok('dump', 'demo'));
    await demo.sql('DROP TABLE t');
    await demo.ok('import', 'demo', file);
    assert.equal(await demo.sql('SELECT n FROM t WHERE n = 1000'), '1000');
  });
});

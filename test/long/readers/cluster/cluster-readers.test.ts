/** `spec.readers` on real servers while a client writes: never an acknowledgement, after a failover the new primary's, late when they are to be, gone without a trace. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import type { RowDataPacket } from 'mysql2/promise';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findControlPlane, whyNoControlPlane } from '../../../support/kube/find.ts';
import { kubectl as runKubectl } from '../../../support/kube/kubectl.ts';
import {
  type Login,
  type SteadyWriter,
  steadyWriter,
} from '../../../support/workloads/steady-writer.ts';

const READER = 'demo-reader-0';
const DELAY_SECONDS = 8;
const skip = await whyNoControlPlane();

describe('readers beside three voters', { skip }, () => {
  let demo: DemoCluster;
  let kubectl: (...args: readonly string[]) => Promise<string>;
  let login: Login;
  let writer: SteadyWriter;

  before(async () => {
    demo = new DemoCluster();
    await demo.ok('up', '--detach', '--timeout', '180s');
    const { kubectl: tool } = await findControlPlane();
    const target = {
      kubectlFile: tool.file,
      adminKubeconfigPath: join(demo.data, 'kubeconfig'),
      directory: demo.folder,
    };
    kubectl = async (...args) => {
      const options = { stdin: '', timeoutMs: 60_000 };
      const { code, stdout, stderr } = await runKubectl(target, args, options);
      assert.equal(code, 0, `kubectl ${args.join(' ')}: ${stdout}${stderr}`);
      return stdout.trim();
    };
    login = await demo.login();
    writer = await steadyWriter(login);
  });
  after(async () => {
    await writer?.close();
    await demo?.close();
  });

  const declare = async (readers: object, members: string): Promise<void> => {
    const patch = JSON.stringify({ spec: { readers } });
    await kubectl('patch', 'myc', 'demo', '--type=merge', '-p', patch);
    await demo.eventually(
      `${members} members`,
      async () => {
        const { readyMembers, conditions } = await demo.status();
        const isReady = conditions?.some((it) => it.type === 'Ready' && it.status === 'True');
        return isReady === true && readyMembers === members;
      },
      180_000,
    );
  };

  /** What the reader itself has, past every proxy. */
  const onReader = async (sql: string): Promise<readonly RowDataPacket[]> => {
    const { local } = await demo.member(READER);
    const [host, port] = String(local.mysqlAddress).split(':');
    const { user, password, database } = login;
    const connection = await connectMysql({
      ...{ host: host ?? '', port: Number(port), user, password, database },
    });
    try {
      return (await connection.query<RowDataPacket[]>(sql))[0];
    } finally {
      connection.destroy();
    }
  };
  const newest = async (): Promise<number> =>
    Number((await onReader('SELECT max(n) AS n FROM steady'))[0]?.['n']);
  const keepsUp = async (): Promise<void> => {
    const before = Number(await demo.sql('select max(n) from app.steady'));
    await demo.eventually('the reader keeps up', async () => (await newest()) > before);
  };
  /** Of their agents: a pod that was restarted has another one, a mysqld that a busy machine has failed over has not. */
  const votersPids = async (): Promise<readonly unknown[]> =>
    ((await demo.status()).members ?? [])
      .filter(({ role }) => role !== 'reader')
      .map(({ name, local }) => [name, local?.agentPid]);

  it('one comes without a restart of a voter, and is served to who reads', async (t) => {
    const earlier = await votersPids();
    await declare({ replicas: 1 }, '4/4');
    const { lastFailover } = await demo.status();
    t.diagnostic(`last change of primary meanwhile: ${lastFailover?.cause ?? 'none'}`);
    assert.deepEqual(await votersPids(), earlier);
    assert.equal((await demo.member(READER)).role, 'reader');
    assert.equal(await kubectl('get', 'myc', 'demo', '-o', 'jsonpath={.status.replicas}'), '3');
    const label = 'jsonpath={.metadata.labels.radondb\\.com/role}';
    assert.equal(await kubectl('get', 'pod', READER, '-o', label), 'replica');
    const host = (await onReader('SELECT @@report_host AS host'))[0]?.['host'];
    await demo.eventually('the endpoint for reads leads to it', async () => {
      const answered = await demo.sql('select @@report_host', '--replica');
      return answered === host;
    });
  });

  it('its acknowledgement never counts: a write that only it has is not acknowledged (I1, I2)', async () => {
    const { primary, members } = await demo.status();
    const others = (members ?? []).filter(
      ({ name, role }) => name !== primary && role !== 'reader',
    );
    // Only the servers: their agents go on, so that the primary keeps its lease.
    const pids = others.map(({ local }) => local?.mysqldPid ?? 0);
    for (const pid of pids) process.kill(pid, 'SIGSTOP');
    const connection = await connectMysql({ ...login });
    try {
      let isAcknowledged = false;
      const write = connection.query('CREATE TABLE only_the_reader_has_it (n INT)').then(
        () => {
          isAcknowledged = true;
        },
        () => {},
      );
      await demo.eventually('the reader has it', async () => {
        const rows = await onReader("SHOW TABLES LIKE 'only_the_reader_has_it'");
        return rows.length === 1;
      });
      writer.measure();
      await onReader('SELECT SLEEP(1)');
      assert.deepEqual([isAcknowledged, writer.measure().written], [false, 0]);
      for (const pid of pids) process.kill(pid, 'SIGCONT');
      await write;
    } finally {
      for (const pid of pids) process.kill(pid, 'SIGCONT');
      connection.destroy();
    }
    await demo.eventually('writes go on', async () => writer.measure().written > 0);
  });

  it('follows the new primary after a failover', async () => {
    const { primary = '', epoch = 0 } = await demo.statusWithPrimary();
    process.kill((await demo.member(primary)).local.mysqldPid ?? 0, 'SIGKILL');
    await demo.eventually('another epoch', async () => ((await demo.status()).epoch ?? 0) > epoch);
    assert.notEqual((await demo.status()).primary, READER);
    await demo.sql('create table app.after_failover (n int)');
    // A reader that has applied a transaction that reached no voter is rebuilt first.
    await demo.eventually(
      'the reader has applied a transaction of the new primary',
      async () => (await onReader("SHOW TABLES LIKE 'after_failover'")).length === 1,
      { withinMs: 180_000, retry: true },
    );
    await keepsUp();
    await declare({ replicas: 1 }, '4/4');
  });

  it('applies late when it is to, without a restart, and is in no endpoint then', async () => {
    const { local } = await demo.member(READER);
    await declare({ replicas: 1, delay: `${DELAY_SECONDS}s` }, '4/4');
    const label = 'jsonpath={.metadata.labels.radondb\\.com/role}';
    await demo.eventually(
      'no Service selects it',
      async () => (await kubectl('get', 'pod', READER, '-o', label)) === 'delayed',
    );
    const beganMs = performance.now();
    await demo.sql('create table app.late (n int)');
    await demo.eventually('it has come', async () => {
      const rows = await onReader("SHOW TABLES LIKE 'late'");
      return rows.length === 1;
    });
    const tookMs = performance.now() - beganMs;
    assert.ok(tookMs >= (DELAY_SECONDS - 1) * 1_000, `after ${tookMs} ms`);
    const host = (await onReader('SELECT @@report_host AS host'))[0]?.['host'];
    for (let look = 0; look < 6; look += 1)
      assert.notEqual(await demo.sql('select @@report_host', '--replica'), host);
    assert.equal((await demo.member(READER)).local.mysqldPid, local.mysqldPid);
  });

  it('stays late through a failover: what it has not applied yet is kept or sent again', async () => {
    const { primary = '', epoch = 0 } = await demo.statusWithPrimary();
    process.kill((await demo.member(primary)).local.mysqldPid ?? 0, 'SIGKILL');
    await demo.eventually('another epoch', async () => ((await demo.status()).epoch ?? 0) > epoch);
    await declare({ replicas: 1 }, '4/4');
    await keepsUp();
  });

  it('goes without a pause of writes, keeps its volume, and comes back with it', async (t) => {
    writer.measure();
    await declare({ replicas: 0, delay: null }, '3/3');
    await demo.eventually('its pod is gone', async () => {
      const pods = await kubectl('get', 'pods', '-o', 'name');
      return !pods.includes(READER);
    });
    const { longestStallMs, written } = writer.measure();
    t.diagnostic(`${written} writes meanwhile, longest time without one ${longestStallMs} ms`);
    assert.ok(written > 0);
    assert.match(await kubectl('get', 'pvc', '-o', 'name'), new RegExp(`data-${READER}`));
    await declare({ replicas: 1 }, '4/4');
    await keepsUp();
  });

  it('has every write that was acknowledged', async () => {
    const { acknowledged, errors } = await writer.stop();
    const last = acknowledged.at(-1) ?? 0;
    await demo.eventually('the last one', async () => (await newest()) >= last);
    const there = new Set((await onReader('SELECT n FROM steady')).map((row) => row['n']));
    const lost = acknowledged.filter((n) => !there.has(n));
    assert.deepEqual(lost, [], `errors meanwhile: ${errors.join('; ')}`);
  });
});

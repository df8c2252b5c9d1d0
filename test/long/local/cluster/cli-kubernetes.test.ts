/** The commands that go through the Kubernetes API, on real servers: those of `npm start`, once as `kubectl radondb`, once as `radondb`. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { promisify } from 'node:util';
import { describeStep } from '@radondb/api/status';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findControlPlane, whyNoControlPlane } from '../../../support/kube/find.ts';
import { type KubectlResult, kubectl as runKubectl } from '../../../support/kube/kubectl.ts';
import { installPlugin } from '../../../support/kube/plugin.ts';

const skip = await whyNoControlPlane();

describe('operations on a cluster of npm start', { skip }, () => {
  let demo: DemoCluster;
  let plugin: (...args: string[]) => Promise<KubectlResult>;

  before(async () => {
    demo = new DemoCluster();
    await demo.ok('up', '--detach');
    const { kubectl } = await findControlPlane();
    const target = {
      kubectlFile: kubectl.file,
      adminKubeconfigPath: join(demo.data, 'kubeconfig'),
      directory: demo.folder,
    };
    const PATH = await installPlugin(demo.folder);
    plugin = async (...args) =>
      await runKubectl(target, ['radondb', ...args], {
        // HOME: where the mysql client may be kept.
        ...{ env: { PATH, HOME: process.env['HOME'] }, timeoutMs: 180_000 },
      });
  });
  after(async () => await demo.close());

  const ok = async (...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await plugin(...args);
    assert.equal(code, 0, `kubectl radondb ${args.join(' ')}: ${stdout}${stderr}`);
    return stdout;
  };
  const pidOf = async (member: string): Promise<number | undefined> =>
    (await demo.member(member)).local.mysqldPid;

  it('a switchover by annotation moves a real primary, and no acknowledged write is lost', async () => {
    await demo.sql('create table app.t (id int primary key); insert into app.t values (1)');
    const { primary } = await demo.status();
    const [to = ''] = await demo.replicas();
    const out = await ok('switchover', 'demo', '--to', to);
    assert.match(
      out,
      new RegExp(`^demo: ${primary} → ${to}, epoch \\d+, writes were paused for \\d+ ms`),
    );
    assert.equal((await demo.status()).primary, to);
    await demo.sql('insert into app.t values (2)');
    assert.equal(await demo.sql('select group_concat(id order by id) from app.t'), '1,2');
  });

  it('explain shows the steps as the agents took them', async () => {
    let out = '';
    await demo.eventually('the switchover is explained', async () => {
      out = await ok('explain', 'demo', '--last', '1');
      return out.includes('switchover');
    });
    for (const step of ['revoked', 'elected', 'drained', 'barrier', 'opened'])
      assert.match(out, new RegExp(`\\+[\\d.]+ ms .* ${describeStep(step)}`));
    const [last] = JSON.parse(await demo.ok('explain', 'demo', '-o', 'json'));
    assert.equal(last.kind, 'switchover');
    assert.match(last.steps.at(-1).name, /^(opened|stable)$/);
  });

  it('restart restarts the one member that is named, and the primary hands over first', async () => {
    const { primary = '' } = await demo.status();
    const [replica = '', other = ''] = await demo.replicas();
    const before = { replica: await pidOf(replica), other: await pidOf(other) };
    assert.match(await demo.ok('restart', 'demo', replica), /has been restarted/);
    assert.notEqual(await pidOf(replica), before.replica);
    assert.equal(await pidOf(other), before.other);
    await demo.whole();
    assert.match(await ok('restart', 'demo', primary), /has been restarted/);
    assert.notEqual((await demo.status()).primary, primary);
    await demo.whole();
    assert.equal(await demo.sql('select count(*) from app.t'), '2');
  });

  it('a fenced replica lets nobody in and is not elected, and serves again when it is let go', async () => {
    await demo.whole();
    const [fenced = '', other = ''] = await demo.replicas();
    const { primary = '' } = await demo.status();
    assert.match(await ok('fence', 'demo', fenced), /is fenced: client connections are blocked/);
    assert.match(
      await ok('status', 'demo'),
      new RegExp(`→ kubectl radondb unfence demo ${fenced}`),
    );
    process.kill((await demo.member(primary)).local.mysqldPid ?? 0, 'SIGKILL');
    await demo.eventually(
      'the other one is primary',
      async () => (await demo.status()).primary === other,
    );
    await demo.sql('insert into app.t values (3)');
    await demo.ok('unfence', 'demo', fenced);
    await demo.whole();
    assert.equal(await demo.sql('select count(*) from app.t'), '3');
  });

  it('what this cluster has not is said with what to do instead', async () => {
    const logs = await plugin('logs', 'demo');
    assert.equal(logs.code, 1);
    assert.match(logs.stderr, /does not serve pod logs .*"radondb logs" without --kubeconfig/);
    const mysql = await plugin('mysql', 'demo', '--', '-e', 'select 1');
    assert.equal(mysql.code, 1);
    assert.match(
      mysql.stderr,
      /does not support port-forward.*run "radondb mysql" without --kubeconfig/,
    );
  });

  it('doctor misses only a BackupSchedule', async () => {
    for (const out of [await ok('doctor'), await demo.ok('doctor')]) {
      assert.match(out, /^ok webhook: The webhook rejected an invalid spec/m);
      assert.match(
        out,
        /^ok cluster default\/demo: Ready, 3\/3 members\.\n! {2}backups: .*\n.*\n0 problems, 1 warning\.\n$/m,
      );
    }
  });

  it('a report has the logs of agents and servers, and no password', async () => {
    const { password } = JSON.parse(await demo.ok('credentials', 'demo', '--format', 'json'));
    const file = join(demo.folder, 'report.tar.gz');
    await demo.ok('report', 'demo', '-f', file);
    const run = promisify(execFile);
    await run('tar', ['xzf', file, '-C', demo.folder]);
    const folder = join(demo.folder, 'report');
    const { stdout } = await run('grep', ['-rh', '', folder], { maxBuffer: 1e9 });
    assert.match(stdout, /ready for connections/);
    assert.match(stdout, /"msg":"agent started"/);
    assert.ok(!stdout.includes(password));
    assert.ok(!stdout.includes('PRIVATE KEY'));
  });
});

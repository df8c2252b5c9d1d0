/** Follows the advice of refused restores of whole clusters. See also cli/test/restore-advice.test.ts. */
import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { findArchived, startWithBackup } from '../../../support/backup/restore-demo.ts';
import { kubectlOf } from '../../../support/cluster/demo-kubectl.ts';
import { firstCommand, paste } from '../../../support/cluster/printed-command.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findControlPlane } from '../../../support/kube/find.ts';

describe('the advice of radondb restore', () => {
  const demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
  const PATH = join(demo.folder, 'bin');
  const refused = async (line: string): Promise<string> => {
    const { code, err } = await demo.run('restore', 'demo', ...line.split(' '));
    assert.notEqual(code, 0, err);
    return err;
  };
  const restore = (line: string): Promise<string> => demo.ok('restore', 'demo', ...line.split(' '));
  const follow = async (text: string, env = {}): Promise<string> => {
    const { code, out, err } = await paste(firstCommand(text), demo.folder, { PATH, ...env });
    assert.equal(code, 0, `${text}\n${err}`);
    return out;
  };
  const tablesOf = async (name: string): Promise<string> =>
    await demo.ok('mysql', name, '--', '-Ne', 'SHOW TABLES');
  const remove = async (name: string): Promise<void> => {
    const kubectl = await kubectlOf(demo);
    await kubectl('delete', 'myc', name);
    await kubectl('delete', 'pvc', `data-${name}-0`, '--ignore-not-found');
  };
  let [backup, gtid, timeline] = ['', '', ''];
  let running: Promise<string> | undefined;

  before(async () => {
    mkdirSync(PATH);
    symlinkSync((await findControlPlane()).kubectl.file, join(PATH, 'kubectl'));
    await startWithBackup(demo, { replicas: 1 });
    await demo.sql('CREATE TABLE u (id INT PRIMARY KEY)');
    ({ gtid } = await findArchived(demo, 'CREATE TABLE u'));
    backup = /demo-\S+/.exec(await demo.ok('backup', 'list'))[0];
    const kubectl = await kubectlOf(demo);
    timeline = await kubectl('get', 'myc/demo', '-o', 'jsonpath={.status.clusterId}');
  });
  after(() => Promise.all([demo.close(), running]));

  it('starts this data folder if nothing runs there', async () => {
    await demo.ok('down');
    const err = await refused('--dry-run');
    assert.ok(firstCommand(err).includes(demo.data), err);
    // It stays in the foreground, and serves the other tests.
    running = follow(err, { RADONDB_LOCAL_BACKUPS: 'manual' });
    const isUp = async (): Promise<boolean> => {
      const { code, out } = await demo.inProcess('status');
      return code === 0 && /^demo +Ready/.test(out);
    };
    await Promise.race([running, demo.eventually('the cluster is ready', isUp, 300_000)]);
    assert.match(await restore('--dry-run'), /^Backup: /m);
    assert.equal(await tablesOf('demo'), 't\nu\n');
  });

  it('names times that can be restored', async () => {
    for (const year of [2001, 2099]) {
      const err = await refused(`--dry-run --to-time ${year}-01-01T00:00:00Z`);
      const [, time] = /point that can be restored is ([\d:.T-]+Z)/.exec(err) ?? assert.fail(err);
      assert.match(await restore(`--dry-run --to-time ${time}`), /^Backup: /m);
    }
  });

  it('restores everything that is archived, also from a named Backup', async () => {
    const err = await refused(`--into whole --backup ${backup} --to-time 2099-01-01T00:00:00Z`);
    const [, target] = /replace the target with (--[\w-]+)/.exec(err) ?? assert.fail(err);
    const whole = `--into whole --backup ${backup} ${target} --no-backup`;
    assert.match(await follow(await refused(`${whole} --timeout 1ms`)), /^whole /m);
    await (await kubectlOf(demo))('wait', 'myc/whole', '--for=condition=Ready', '--timeout=10m');
    assert.equal(await tablesOf('whole'), 't\nu\n');
    await remove('whole');
  });

  it('asks for confirmation of a restore in place and of its undo', async () => {
    for (const [line, before, then] of [
      [`--in-place --before-gtid ${gtid}`, 't\nu\n', 't\n'],
      ['--undo', 't\n', 't\nu\n'],
    ]) {
      const [, option] = /Pass (--\w+)/.exec(await refused(line));
      assert.equal(await tablesOf('demo'), before);
      await restore(`${line} ${option}`);
      assert.equal(await tablesOf('demo'), then);
    }
  });

  it('corrects a new cluster whose restore has failed', async () => {
    await demo.ok('backup', 'create', 'demo', '--no-verify');
    await remove('demo');
    const err = await refused(`--into demo --timeline ${timeline} --before-gtid ${gtid}`);
    const [, later] = /set supersedes to (\S+)/.exec(err) ?? assert.fail(err);
    const KUBE_EDITOR = `sed -i '0,/^    restore:$/s//&\\n      supersedes: ${later}/'`;
    await follow(err, { KUBE_EDITOR });
    await (await kubectlOf(demo))('wait', 'myc/demo', '--for=condition=Ready', '--timeout=10m');
    assert.equal(await tablesOf('demo'), 't\n');
  });
});

/** `npm start -- --kube`: a real etcd and kube-apiserver in place of the small Kubernetes API. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { dataFolderLayout, findHolder, findOrphans } from '@radondb/local-runtime';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { whyNoControlPlane, whyNoLocalControlPlane } from '../../../support/kube/find.ts';
import { describeLocalKubernetes } from './local-kubernetes/suite.ts';

const KUBERNETES = ['etcd', 'kube-apiserver', 'kube-controller-manager'];

describeLocalKubernetes({
  name: 'a cluster of npm start -- --kube, through kubectl',
  skip: (await whyNoControlPlane()) || (await whyNoLocalControlPlane()),
  up: ['--kube'],
  more: (demo) => {
    const real = async (): Promise<readonly number[]> =>
      (await findOrphans(demo().data))
        .filter(({ kind }) => kind === 'kubernetes')
        .map(({ pid }) => pid);

    it('runs on a real etcd, kube-apiserver and kube-controller-manager', async () => {
      assert.equal((await real()).length, KUBERNETES.length);
    });

    it('has its API back when kube-apiserver is killed', async () => {
      const before = await real();
      const [, second] = before;
      assert.ok(second !== undefined);
      for (const pid of before) process.kill(pid, 'SIGKILL');
      await demo().eventually('other processes', async () => {
        const now = await real();
        return now.length === KUBERNETES.length && now.every((pid) => !before.includes(pid));
      });
      assert.match(await demo().sql('select 1'), /1/);
    });

    it('leaves nothing that nobody owns when everything is killed, and goes on with its data', async () => {
      await demo().sql('create table app.kept (i int primary key)');
      await demo().sql('insert into app.kept values (7)');
      const holder = await findHolder(dataFolderLayout(demo().data));
      assert.ok(holder !== null);
      process.kill(holder.pid, 'SIGKILL');
      await demo().eventually('no process is left', async () => {
        return (await findOrphans(demo().data)).length === 0;
      });
      await demo().ok('up', '--detach', '--kube');
      assert.equal(await demo().sql('select i from app.kept'), '7');
    });

    it('is stopped cleanly, and says that the folder is of a real API', async () => {
      await demo().ok('down');
      assert.deepEqual(await findOrphans(demo().data), []);
      const { code, err } = await demo().run('up', '--detach');
      assert.equal(code, 7, err);
      assert.match(err, /was created with --kube/);
      await demo().ok('up', '--detach', '--kube');
      assert.equal(await demo().sql('select i from app.kept'), '7');
    });
  },
});

describe('npm start -- --kube where there is no etcd', () => {
  it('says what is missing and how to get it, and leaves nothing', async () => {
    const empty = mkdtempSync(join(tmpdir(), 'radondb-empty-'));
    const demo = new DemoCluster({ KUBEBUILDER_ASSETS: '', PATH: '', XDG_CACHE_HOME: empty });
    try {
      const { code, err } = await demo.run('up', '--kube');
      assert.equal(code, 6, err);
      assert.match(err, /etcd/);
      assert.match(err, /npm run tools -- --kube/);
      assert.deepEqual(await findOrphans(demo.data), []);
    } finally {
      await demo.close();
      rmSync(empty, { recursive: true });
    }
  });
});

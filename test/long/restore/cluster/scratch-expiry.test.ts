import assert from 'node:assert/strict';
import { globSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { kubectlOf } from '../../../support/cluster/demo-kubectl.ts';
import { startDrill } from '../../../support/cluster/drill.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';

describe('scratch clusters on a local cluster', () => {
  const demo = new DemoCluster();
  const kubectl = async (line: string): Promise<string> =>
    await (await kubectlOf(demo))(...line.split(' '));
  const manifest = (metadata, spec): string => {
    const file = join(demo.folder, `${metadata.name}.yaml`);
    writeFileSync(
      file,
      JSON.stringify({ apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', metadata, spec }),
    );
    return file;
  };
  const untilGone = (name: string) =>
    demo.eventually(`nothing of ${name} is left`, async () => {
      const all = await kubectl(
        'get myc,backups.radondb.com,pvc,pods,jobs,secrets,sa,roles,rolebindings -o name',
      );
      return !all.includes(name);
    });

  before(() => demo.ok('up', '--detach', '-f', manifest({ name: 'live' }, { replicas: 1 })));
  after(() => demo.close());

  it('expire, but not during a swap or as a copy under another name', async () => {
    const labels = { 'radondb.com/scratch-of': 'live' };
    const spec = { replicas: 0, storage: { reclaimPolicy: 'Delete' } };
    const now = new Date().toISOString();
    for (const [name, use] of [
      ['reports', now],
      ['live-scratch', 'swap'],
    ]) {
      const annotations = { 'radondb.com/expires-after': '2s', 'radondb.com/in-use': use };
      const replicas = use === 'swap' ? 1 : 0;
      await kubectl(`create -f ${manifest({ name, labels, annotations }, { ...spec, replicas })}`);
    }
    await demo.eventually('the account of the Job exists', async () =>
      (await kubectl('get sa -o name')).includes('live-scratch.tables'),
    );
    // The expiry of a cluster that is created later shows that enough time has passed.
    const annotations = { 'radondb.com/expires-after': '12s', 'radondb.com/in-use': now };
    const later = {
      name: 'later-scratch',
      labels: { 'radondb.com/scratch-of': 'later' },
      annotations,
    };
    await kubectl(`create -f ${manifest(later, spec)}`);
    await untilGone('later-scratch');
    await kubectl(`annotate --overwrite myc live-scratch radondb.com/in-use=${now}`);
    await untilGone('live-scratch');
    assert.match(await kubectl('get myc -o name'), /reports/);
  });

  it('of a killed drill leave only the folder that the Event names', async (t) => {
    const file = manifest({ name: 'shop' }, { replicas: 1 });
    const drill = startDrill(['-f', file, '--data', demo.data], t.signal);
    await drill.reaches('restore');
    const { metadata } = JSON.parse(await kubectl('get myc shop-drill -o json'));
    await demo.eventually('the copy exists', async () =>
      (await kubectl('get myc -o name')).includes('shop-drill-copy'),
    );
    drill.child.kill('SIGKILL');
    t.diagnostic(
      `created at ${metadata.creationTimestamp}, ${JSON.stringify(metadata.annotations)}`,
    );
    assert.match(await demo.read('status', 'shop-drill'), /scratch cluster: expires at \d{4}-/);
    assert.match(await kubectl('get backups.radondb.com -o name'), /shop-drill/);
    await kubectl(
      'annotate --overwrite myc shop-drill shop-drill-copy radondb.com/expires-after=5s',
    );
    await untilGone('shop-drill');
    await demo.eventually(
      'the data is deleted',
      async () => globSync('clusters/shop-drill*/members/*', { cwd: demo.data }).length === 0,
    );
    const folder = `drill_${metadata.labels['radondb.com/drill']}`;
    assert.deepEqual(globSync('drill_*', { cwd: join(demo.data, 'backups') }), [folder]);
    assert.match(
      await kubectl('get events'),
      RegExp(`ScratchExpired .* Delete ${folder}/ from the backup store if it exists.\\n`),
    );
    assert.match(
      await demo.read('drill', '-f', file, '--cleanup'),
      /expired leaves a folder drill_ID\//,
    );
  });
});

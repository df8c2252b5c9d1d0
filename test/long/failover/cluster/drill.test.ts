import assert from 'node:assert/strict';
import { existsSync, globSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { MysqlConnection } from '@radondb/mysql/checker';
import { crashPrimary } from '../../../../cli/src/drill/crash.ts';
import { withAccess } from '../../../../cli/src/kube/with-access.ts';
import { silentTerminal } from '../../../../cli/test/run-cli.ts';
import { startMinio, withoutMinio } from '../../../support/backup/minio.ts';
import { kubectlOf } from '../../../support/cluster/demo-kubectl.ts';
import { startDrill } from '../../../support/cluster/drill.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';

describe('a local drill', () => {
  const demo = new DemoCluster();
  const manifest = (name, spec) => {
    const file = join(demo.folder, `${name}.yaml`);
    const cluster = {
      apiVersion: 'radondb.com/v1',
      kind: 'MysqlCluster',
      metadata: { name },
      spec,
    };
    writeFileSync(file, JSON.stringify(cluster));
    return file;
  };
  const start = (t, file, ...more) =>
    startDrill(['-f', file, '--data', demo.data, '--timeout', '3m', ...more], t.signal);
  const refusesCrash = (name) =>
    assert.rejects(
      withAccess({ env: {} }, { data: demo.data, requestTimeout: 20_000 }, (access) =>
        crashPrimary({ access, terminal: silentTerminal(), waitMs: 30_000 }, { name, id: 'other' }),
      ),
      /can crash only its own scratch cluster/,
    );
  const nothingIsLeft = async () => {
    await demo.eventually(
      'only the live cluster is left',
      async () => !(await demo.read('status')).includes('shop-drill'),
    );
    assert.deepEqual(
      globSync(['backups/drill_*', 'clusters/shop-drill*/members/*'], { cwd: demo.data }),
      [],
    );
    assert.ok(existsSync(join(demo.data, 'clusters/live-drill/members/live-drill-0')));
  };

  before(() => demo.ok('up', '--detach', '-f', manifest('live-drill', { replicas: 1 })));
  after(() => demo.close());

  it('does not use, crash or remove a cluster that has the name of the scratch cluster', async () => {
    const file = manifest('live', {});
    const { code, err } = await demo.inProcess('drill', '-f', file);
    assert.equal(code, 1);
    assert.match(err, /conflict with MysqlCluster live-drill/);
    assert.match(await demo.read('drill', '-f', file, '--cleanup'), /nothing to remove/);
    await refusesCrash('live-drill');
    await nothingIsLeft();
  });

  it('notices one missing row, and still runs every step', async (t) => {
    const spec = {
      tls: { mode: 'required' },
      ha: { durability: 'strict' },
      routing: { proxy: { enabled: true } },
      backup: { archive: { enabled: false } },
      deletionProtection: true,
    };
    const drill = start(t, manifest('shop', spec));
    await drill.reaches('throughput');
    const login = { ...(await demo.login('shop-drill')), ssl: { rejectUnauthorized: false } };
    const session = await MysqlConnection.open(login, { connectMs: 30_000, statementMs: 30_000 });
    await session.rows('DELETE FROM drill ORDER BY id LIMIT 1').finally(() => session.close());
    const { rows, table, failed, skipped } = await drill.ends(1);
    t.diagnostic(`\n${table}`);
    assert.deepEqual([failed.length, skipped], [1, []], table);
    assert.equal(rows[failed[0]].lostWrites, 1);
    assert.match(rows[failed[0]].message, /shop-drill-\d lacks 1 acknowledged write/);
    assert.match(rows['crash-primary'].message, /^Killed mysqld .* became the primary/);
    assert.ok(rows['crash-primary'].clientErrors > 0);
    await nothingIsLeft();
  });

  it('says why a step cannot run', async (t) => {
    const s3 = { bucket: 'backups', endpoint: 'http://127.0.0.1:1', credentialsSecret: 'absent' };
    const file = manifest('shop', { replicas: 1, backup: { store: { s3 } } });
    const { result, err, rows, table, skipped } = await start(t, file).ends(0);
    t.diagnostic(`\n${table}`);
    assert.deepEqual(skipped, ['switchover', 'backup', 'restore']);
    assert.equal(result, 'incomplete');
    assert.match(err, /Result: incomplete \(not tested: switchover, backup, restore\)/);
    assert.match(rows['crash-primary'].message, /it recovered as the primary/);
    assert.match(rows.switchover.message, /No other member/);
    assert.match(rows.restore.message, /Secret absent .* does not exist/);
    await nothingIsLeft();
  });

  it('measures a first crash of a single member, which skips the failover delay', async (t) => {
    const ha = { failover: { delay: '70s' } };
    const { rows, table } = await start(t, manifest('shop', { replicas: 1, ha })).ends(0);
    assert.ok(rows['crash-primary'].outageMs < 70_000, table);
    await nothingIsLeft();
  });

  it('waits for a failover delay that is longer than the timeout', async (t) => {
    const ha = { failover: { delay: '200s', immediateOnCrash: false } };
    const { rows, table } = await start(t, manifest('shop', { replicas: 2, ha })).ends(0);
    assert.ok(rows['crash-primary'].outageMs >= 200_000, table);
    await nothingIsLeft();
  });

  it('recovers the same primary if failover is disabled', async (t) => {
    const ha = { failover: { enabled: false } };
    const { rows } = await start(t, manifest('shop', { replicas: 2, ha })).ends(0);
    assert.match(rows['crash-primary'].message, /it recovered as the primary/);
    await nothingIsLeft();
  });

  it('names a store that rejects its keys, and still removes the cluster', {
    skip: withoutMinio,
  }, async (t) => {
    const minio = await startMinio();
    t.after(() => minio.stop());
    const keys = ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY'].map(
      (it) => `--from-literal=${it}=wrong`,
    );
    await (await kubectlOf(demo))('create', 'secret', 'generic', 's3', ...keys);
    const s3 = { ...minio.settings.s3, credentialsSecret: 's3' };
    const file = manifest('shop', { replicas: 1, backup: { store: { s3 } } });
    const { rows, table, failed } = await start(t, file).ends(1);
    t.diagnostic(`\n${table}`);
    assert.deepEqual(failed, ['backup', 'cleanup'], table);
    assert.match(rows.backup.message, /does not know the access key ID/);
    assert.equal(rows.restore.message, 'The step backup failed.');
    assert.match(
      rows.cleanup.message,
      /^Removed shop-drill\. Delete drill_\w+\/ from the backup store/,
    );
    await nothingIsLeft();
  });

  it('cleans up after Ctrl-C while the cluster starts', async (t) => {
    const drill = start(t, manifest('shop', { replicas: 1 }));
    await demo.eventually('the member starts', async () =>
      existsSync(join(demo.data, 'clusters/shop-drill/members/shop-drill-0')),
    );
    drill.child.kill('SIGINT');
    assert.equal((await drill.ends(130)).rows.cleanup.message, 'Removed shop-drill.');
    await nothingIsLeft();
  });

  it('removes what a killed drill has left on request', async (t) => {
    const file = manifest('shop', { replicas: 1 });
    const drill = start(t, file);
    await drill.reaches('throughput');
    drill.child.kill('SIGKILL');
    await refusesCrash('shop-drill');
    assert.match((await demo.inProcess('drill', '-f', file)).err, /another drill.*--cleanup/);
    // The cleanup must then start a writer after the members are gone.
    await (await kubectlOf(demo))('delete', 'pod', 'shop-drill-writer');
    await start(t, file, '--cleanup').ends(0);
    await nothingIsLeft();
  });
});

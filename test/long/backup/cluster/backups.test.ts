/** Backups of a local cluster without any configuration: automatic, by command and by schedule. */
import assert from 'node:assert/strict';
import { existsSync, globSync } from 'node:fs';
import { readFile, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { parse } from 'yaml';
import { apiCall } from '../../../integration/controller/api-call.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;
const OURS = '/apis/radondb.com/v1/namespaces/default';
const JOB_PODS = '/api/v1/namespaces/default/pods?labelSelector=radondb.com/backup-of';

describe('backups of a local cluster', { skip }, () => {
  let demo: DemoCluster;

  async function api(method, path, body?) {
    const { clusters, users } = parse(await readFile(join(demo.data, 'kubeconfig'), 'utf8'));
    const { server, 'certificate-authority-data': ca } = clusters[0].cluster;
    const plane = { url: server, caPem: atob(ca), token: users[0].user.token };
    return await apiCall(plane, method, path, body);
  }

  const backups = async () => (await api('GET', `${OURS}/backups`)).items;
  const backup = (name) => api('GET', `${OURS}/backups/${name}`);
  const folderOf = ({ status }) =>
    join(demo.data, 'backups/default/demo', status.timeline, 'backups', status.id);

  /** The first Backup with that label, once it is complete. */
  async function completed(label) {
    const first = async () => (await backups()).find(({ metadata }) => metadata.labels?.[label]);
    await demo.eventually(
      `a Backup with ${label} has finished`,
      async () => {
        const conditions = (await first())?.status?.conditions ?? [];
        return conditions.some((it) => /Ready|Stalled/.test(it.type) && it.status === 'True');
      },
      180_000,
    );
    const result = await first();
    assert.equal(result.status.conditions[0].reason, 'Completed', JSON.stringify(result.status));
    return result;
  }

  before(async () => {
    demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'on' });
    await demo.ok('up', '--detach', '--timeout', '220s');
    await demo.sql('CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (1), (2)');
  });
  after(() => demo.close());

  it('takes and verifies the first backup by itself, although its Job is killed', async () => {
    await demo.eventually('a Job runs', async () => {
      const [pod] = (await api('GET', JOB_PODS)).items;
      if (pod?.status.phase !== 'Running') return false;
      await api('DELETE', `/api/v1/namespaces/default/pods/${pod.metadata.name}`);
      return true;
    });
    const { status } = await completed('radondb.com/automatic-backup');
    assert.deepEqual([status.verification.outcome, status.jobs], ['Verified', 3]);
    const { conditions } = await demo.status();
    assert.equal(conditions.find(({ type }) => type === 'BackupRecent').status, 'True');
  });

  it('fires a schedule, whose retention removes only the automatic backup', async () => {
    assert.match(await demo.ok('backup', 'create', 'demo', '--name', 'mine'), /stored.*Verified/);
    const first = await completed('radondb.com/automatic-backup');
    await api('POST', `${OURS}/backupschedules`, {
      apiVersion: 'radondb.com/v1',
      kind: 'BackupSchedule',
      metadata: { name: 'often' },
      spec: {
        clusterRef: { name: 'demo' },
        schedule: '* * * * *',
        verify: false,
        keep: { last: 1, for: '0s' },
      },
    });
    await completed('radondb.com/backup-schedule');
    await api('DELETE', `${OURS}/backupschedules/often`);
    await demo.eventually('the automatic Backup is gone', async () =>
      (await backups()).every(({ metadata }) => metadata.name !== first.metadata.name),
    );
    assert.equal(existsSync(join(folderOf(first), 'manifest.json')), false);
    assert.equal(existsSync(join(folderOf(await backup('mine')), 'manifest.json')), true);
  });

  it('fails the verification of a truncated backup', async () => {
    await truncate(globSync(join(folderOf(await backup('mine')), 'data-0001-*'))[0], 1_000);
    const { code, err } = await demo.run('backup', 'verify', 'mine');
    assert.equal(code, 1, err);
    assert.match(err, /Verification failed/);
    assert.match(await demo.ok('backup', 'list', 'demo'), /mine +demo +VerificationFailed/);
  });

  it('keeps the backups when the cluster is deleted, and can still delete one', async () => {
    const manifest = join(folderOf(await backup('mine')), 'manifest.json');
    await api('DELETE', `${OURS}/mysqlclusters/demo`);
    assert.match(await demo.ok('backup', 'list', 'demo'), /often-/);
    assert.equal(existsSync(manifest), true);
    assert.match(await demo.ok('backup', 'delete', 'mine'), /deleted from the store/);
    assert.equal(existsSync(manifest), false);
    assert.equal((await demo.run('backup', 'delete', 'mine')).code, 4);
  });
});

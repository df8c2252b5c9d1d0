/** The program of a backup Job against three real members and MinIO, with faults. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { containsGtids, parseGtidSet } from '@radondb/api';
import { openStore } from '@radondb/backup/store';
import { listBackups } from '../../../../lib/backup/src/backups/catalog.ts';
import { backupJobsOf } from '../../../support/backup/backup-job.ts';
import { type Minio, startMinio, withoutMinio } from '../../../support/backup/minio.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();

const NO_SCHEDULE = { schedules: [], keepers: {} };

describe('a backup Job in a cluster', {
  skip: 'reason' in found ? found.reason : withoutMinio,
}, () => {
  let demo: DemoCluster;
  let minio: Minio;
  let jobs: Awaited<ReturnType<typeof backupJobsOf>>;
  const start = (task) => jobs.start({ store: minio.settings, task }, minio.env);
  const backup = (uid, more = {}) =>
    start({ kind: 'backup', owner: { name: uid, uid }, verify: false, ...more });
  const slowlyCloning = async (uid, mibPerSecond) => {
    const job = await backup(uid, { maxBytesPerSecond: mibPerSecond * 2 ** 20 });
    await demo.eventually('the clone', async () => (await job.progress())?.bytesDone > 0, 90_000);
    const donor = (await job.progress()).message.replace('Cloning ', '');
    return { ...job, donor };
  };
  const owners = async () => {
    const store = await openStore(minio.settings, minio.mounts);
    const { backups, unusable, unfinished } = await listBackups(store, jobs.timeline);
    store.close();
    assert.deepEqual([unusable, unfinished], [[], []]);
    return backups.map(({ manifest }) => manifest.owner.uid);
  };
  before(async () => {
    demo = new DemoCluster();
    minio = await startMinio();
    await demo.ok('up', '--detach', '--timeout', '180s');
    await demo.sql('CREATE TABLE app.t (n INT PRIMARY KEY); INSERT INTO app.t VALUES (1)');
    await demo.whole();
    jobs = await backupJobsOf(demo);
  });
  after(() => Promise.all([demo?.close(), minio?.stop()]));

  it('clones a replica that has every earlier commit, and verifies the backup', async () => {
    const committed = parseGtidSet(await demo.sql('SELECT @@GLOBAL.gtid_executed'));
    const result = await (
      await backup('first', { verify: true, keeper: 'automatic', policy: NO_SCHEDULE })
    ).done;
    assert.equal(result.verification?.outcome, 'Verified', result.log);
    assert.ok((await demo.replicas()).includes(result.backup.donor));
    assert.ok(containsGtids(parseGtidSet(result.backup.gtids), committed));
    assert.equal(result.code, 0);
  });

  it('succeeds after it was killed in a clone, and applies retention', async () => {
    const killed = await slowlyCloning('second', 1);
    killed.child.kill('SIGKILL');
    await killed.done;
    const policy = { schedules: [{ name: 'nightly', last: 1, forMs: 0 }], keepers: {} };
    const result = await (await backup('second', { verify: true, policy })).done;
    assert.equal(result.retention?.deleted.length, 1, result.log);
    assert.deepEqual(await owners(), ['second']);
  });

  it('publishes nothing and names the cause when the donor is killed', async () => {
    const { donor, done } = await slowlyCloning('third', 1);
    process.kill((await demo.member(donor)).local.mysqldPid, 'SIGKILL');
    const { code, failure, log } = await done;
    assert.deepEqual([code, failure?.reason], [1, 'CloneFailed'], log);
    assert.match(failure.message, new RegExp(`^Cannot clone ${donor}: `));
    assert.deepEqual(await owners(), ['second']);
  });

  it('completes after a failover, at the latest in its next attempt', async () => {
    await demo.whole();
    const { mysqldPid } = (await demo.primary()).local;
    const { done } = await slowlyCloning('fourth', 8);
    process.kill(mysqldPid, 'SIGKILL');
    // A donor that is promoted closes its connections, including that of the clone.
    const first = await done;
    assert.ok(first.code === 0 || first.failure?.reason === 'CloneFailed', first.log);
    const { code, log } = await (await backup('fourth')).done;
    assert.equal(code, 0, log);
    assert.equal((await owners()).filter((owner) => owner === 'fourth').length, 1);
  });

  it('fails permanently with wrong credentials, and keeps them out of its log', async () => {
    await minio.mountCredentials({ ...minio.credentials, secretAccessKey: 'mistyped-secret' });
    const { code, failure, log } = await (await backup('fifth')).done;
    assert.deepEqual([code, failure?.reason], [78, 'StoreCredentialsRejected'], log);
    assert.doesNotMatch(log, /mistyped-secret/);
  });
});

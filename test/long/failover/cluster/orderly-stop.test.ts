/** With a long archive interval, every orderly stop still archives each acknowledged write. */
import assert from 'node:assert/strict';
import { glob, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, afterEach, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { LOCAL_STORE_CLAIM } from '@radondb/api';
import { EMPTY_GTIDS, parseGtidSet, subtractGtids } from '@radondb/api/gtid';
import { followArchive } from '../../../../lib/backup/src/archiver/chain.ts';
import { TimelineReader } from '../../../../lib/backup/src/archiver/timeline-reader.ts';
import { openStore } from '../../../../lib/backup/src/store/open-store.ts';
import { startWithBackup } from '../../../support/backup/restore-demo.ts';
import { kubectlOf } from '../../../support/cluster/demo-kubectl.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { SteadyWriter, steadyWriter } from '../../../support/workloads/steady-writer.ts';

const found = await findRealMysqld();
const store = { volume: { claimName: LOCAL_STORE_CLAIM } };

describe('an orderly stop', { skip: 'reason' in found && found.reason }, () => {
  let [demo, kubectl, volumeDir] = Array.of();
  // Without the file, a test profile would apply the default manifest.
  const up = () =>
    demo.ok('up', '--detach', '--timeout', '180s', '-f', join(demo.folder, 'cluster.yaml'));
  const scale = (replicas: number) => kubectl('scale', 'myc/demo', `--replicas=${replicas}`);
  const stored = async () => JSON.parse(await kubectl('get', 'myc/demo', '-o=json')).status;
  const condition = async (type: string) =>
    (await stored()).conditions.find((it) => it.type === type);
  async function hibernate() {
    await scale(0);
    const isOver = async () => (await condition('Ready')).reason === 'Hibernated';
    await demo.eventually('hibernation', isOver, 90_000);
  }
  async function wake() {
    await scale(3);
    await demo.whole();
  }

  /** Writes until the timeline ends, and compares the archive with what the client has seen. */
  async function assertArchivedBy(t, stop: () => Promise<unknown>) {
    const { clusterId } = await stored();
    const { host, port, user, password, database } = await demo.login();
    let [seen, connects] = [EMPTY_GTIDS, 0];
    const writer = new SteadyWriter({
      async connect() {
        if (connects++ > 0) assert.equal((await stored()).clusterId, clusterId);
        return await connectMysql({ host, port, user, password, database, connectTimeout: 500 });
      },
      async write(connection) {
        await connection.query('UPDATE t SET id = id + 1');
        const [[{ gtids }]] = await connection.query('SELECT @@gtid_executed gtids');
        seen = parseGtidSet(gtids);
      },
      pauseMs: 5,
      retryMs: 300,
    });
    t.after(() => writer.close());
    await writer.writes(20);
    await stop();
    await writer.close();
    const reader = new TimelineReader(await openStore(store, { volumeDir }));
    const { backups, archive } = await reader.own({
      namespace: 'default',
      name: 'demo',
      clusterId,
    });
    const { reached } = followArchive(parseGtidSet(backups[0].gtids), archive);
    assert.equal(String(subtractGtids(seen, reached)), '');
  }

  /** @returns a GTID that cannot be archived, and the result of `stop` */
  async function withoutStore(stop) {
    const folder = join(volumeDir, 'default');
    await rename(folder, `${folder}-away`);
    await writeFile(folder, '');
    try {
      const track = 'SET @before = @@gtid_executed; UPDATE t SET id = id + 1';
      const gtid = await demo.sql(`${track}; SELECT GTID_SUBTRACT(@@gtid_executed, @before)`);
      return [gtid, await stop()];
    } finally {
      await rm(folder);
      await rename(`${folder}-away`, folder);
    }
  }
  function assertNames(gtid: string, message: string) {
    const named = /may lack \d+ transaction\(s\) \(([^)]+)\)/.exec(message)?.[1] ?? '';
    assert.equal(String(subtractGtids(parseGtidSet(gtid), parseGtidSet(named))), '', message);
  }

  async function timesLogged(member: string, text: string) {
    const [file] = await Array.fromAsync(glob(join(demo.data, '**', member, '**/agent.log')));
    return (await readFile(file, 'utf8')).split(text).length - 1;
  }

  async function start(spec: object) {
    demo = new DemoCluster();
    volumeDir = join(demo.data, 'backups');
    await startWithBackup(demo, {
      storage: { reclaimPolicy: 'Delete' },
      backup: { automatic: false, store, archive: { interval: '1m' } },
      ...spec,
    });
    kubectl = await kubectlOf(demo);
  }

  before(async () => {
    await start({ replicas: 3, bootstrap: { restore: { optional: true } } });
    await demo.whole();
  });
  afterEach(async (t) => {
    if (!t.passed) t.diagnostic((await demo.run('logs', 'demo', '--type', 'agent')).out);
  });
  after(() => demo?.close());

  it('by radondb down finishes the archive', async (t) => {
    await assertArchivedBy(t, async () => assert.equal((await demo.run('down')).err, ''));
    await up();
  });

  it('by hibernation finishes the archive', async (t) => {
    await assertArchivedBy(t, hibernate);
    assert.equal((await condition('Archiving')).reason, 'NoPrimary');
    await wake();
  });

  it('ends without the store, and names what is missing', async (t) => {
    const [first, { err }] = await withoutStore(() => demo.run('down'));
    t.diagnostic(err);
    assertNames(first, err);
    await up();
    const [second] = await withoutStore(hibernate);
    assertNames(second, (await condition('Archiving')).message);
    await wake();
  });

  it('of only the primary does not hold up the failover for its upload', async (t) => {
    const { primary } = await demo.statusWithPrimary();
    const { local } = await demo.member(primary);
    const warnings = () => timesLogged(primary, 'archive is incomplete');
    const before = await warnings();
    await withoutStore(async () => {
      const beganMs = performance.now();
      process.kill(local.agentPid, 'SIGINT');
      const hasMoved = async () => ((await demo.status()).primary ?? primary) !== primary;
      await demo.eventually('a new primary', hasMoved);
      t.diagnostic(`a new primary after ${Math.round(performance.now() - beganMs)} ms`);
    });
    await demo.whole();
    assert.equal(await warnings(), before, 'the successor ends the upload');
  });

  it('by an in-place restore finishes the archive of the old timeline', async (t) => {
    await assertArchivedBy(t, () => demo.ok('restore', 'demo', '--in-place', '--yes'));
    await demo.ok('restore', 'demo', '--delete-undo-copy', '--yes');
    await demo.whole();
  });

  it('by deletion loses no row when the manifest is applied again', async (t) => {
    const writer = await steadyWriter(await demo.login());
    t.after(() => writer.close());
    await writer.writes(20);
    await kubectl('delete', 'myc/demo');
    await demo.eventually('the end of the writes', async () => writer.errors.size > 0);
    await writer.close();
    await kubectl('apply', '-f', join(demo.folder, 'cluster.yaml'));
    const isRestored = async () => (await stored())?.restore?.phase === 'Restored';
    await demo.eventually('the restore', isRestored, 120_000);
    await demo.whole();
    writer.assertStored(await demo.sql('SELECT n FROM steady'));
  });

  it('of a single member finishes the archive', async (t) => {
    await demo.close();
    await start({ replicas: 1 });
    await assertArchivedBy(t, hibernate);
    await scale(1);
    await kubectl('wait', 'myc/demo', '--for=condition=Ready', '--timeout=90s');
  });

  it('finishes the archive although mysqld stalls while its clients are disconnected', async (t) => {
    const { mysqldPid } = (await demo.member('demo-0')).local;
    const stops = () => timesLogged('demo-0', 'agent is shutting down');
    const before = await stops();
    // Load the command first: the stop must begin before the agent declares mysqld hung, after 1 s.
    await demo.read('down', '--help');
    await assertArchivedBy(t, async () => {
      process.kill(mysqldPid, 'SIGSTOP');
      const down = demo.inProcess('down');
      await demo.eventually('the stop', async () => (await stops()) > before);
      await sleep(1_500);
      process.kill(mysqldPid, 'SIGCONT');
      assert.equal((await down).err, '');
    });
    await up();
  });

  it('by deletion without the store leaves an event that names what is lost', async () => {
    const warning = async () =>
      JSON.parse(
        await kubectl('get', 'events', '--field-selector=reason=ArchiveIncomplete', '-o=json'),
      ).items[0]?.message;
    const [gtid] = await withoutStore(async () => {
      await kubectl('delete', 'myc/demo');
      await demo.eventually('the event', async () => (await warning()) !== undefined, 60_000);
    });
    assertNames(gtid, await warning());
  });
});

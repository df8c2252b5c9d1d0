/** A member that returns after the cluster was recovered from its disk or another one (ADR 49). */
import assert from 'node:assert/strict';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite, type TestContext, test } from 'node:test';
import { type ClusterRecovery, parseGtidSet } from '@radondb/api';
import { choosePrimary } from '../../src/ha/core/choose.ts';
import { applyEntry, currentPrimaryTerm, EMPTY_CLUSTER } from '../../src/ha/core/cluster-log.ts';
import { MemberFile, MemberFileError, type MemberRecord } from '../../src/ha/disk/member-file.ts';
import { lostXaOf, markUnsound } from '../../src/ha/disk/unsound.ts';
import {
  comeBack,
  historyOf,
  NothingToRecoverError,
} from '../../src/ha/mysqld/files/pre-recovery-disk.ts';
import { SILENT } from './fakes/a-member.ts';

const UUID = '3e11fa47-71ca-11e1-9e33-c80aa9429562';
const RECOVERY: ClusterRecovery = { id: 'a', member: 'demo-1', epoch: 9 };

async function aDisk(t: TestContext, member: string, change: Partial<MemberRecord>) {
  const directory = mkdtempSync(join(tmpdir(), 'radondb-test-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  const identity = { directory, member, bootId: 'b' };
  const file = await MemberFile.open({ ...identity, clusterId: 'x' });
  await file.update({ hadData: true, ...change });
  mkdirSync(join(directory, 'raft'));
  writeFileSync(join(directory, 'raft/votes'), 'of the previous cluster');
  mkdirSync(join(directory, 'mysql'));
  writeFileSync(join(directory, 'mysql/auto.cnf'), `[auto]\nserver-uuid=${UUID}\n`);
  return identity;
}

function serverOf(directory: string, hasData = true) {
  return {
    hasData: async () => hasData,
    scan: async () => ({
      binlog: parseGtidSet(`${UUID}:1-70`),
      relayLog: parseGtidSet(`${UUID}:60-75`),
      purged: parseGtidSet(''),
      serverUuid:
        /server-uuid=(\S+)/.exec(readFileSync(join(directory, 'mysql/auto.cnf'), 'utf8'))?.[1] ??
        null,
    }),
  };
}

async function openAgain(
  identity: { readonly directory: string; readonly member: string; readonly bootId: string },
  { clusterId = 'x.1', hasData = true, recovery = RECOVERY as ClusterRecovery | null } = {},
): Promise<MemberRecord> {
  const { directory } = identity;
  const file = await MemberFile.open({
    ...identity,
    clusterId,
    comeBack: async (record) =>
      await comeBack(record, {
        directory,
        clusterId,
        recovery,
        log: SILENT,
        server: serverOf(directory, hasData),
      }),
  });
  return file.record;
}

suite('a disk from before a recovery', () => {
  test('defines the history, with a new UUID, if it is the source of the recovery', async (t) => {
    const identity = await aDisk(t, 'demo-1', {
      promise: 8,
      inService: 6,
      amnesiaSinceEpoch: 3,
      memberSince: 57,
    });
    const record = await openAgain(identity);
    const { founds } = record;
    assert.equal(record.clusterId, 'x.1');
    assert.equal(record.promise, 0, 'promised to the previous cluster');
    assert.notEqual(record.inService, null, 'its mysqld stays down until it is elected (I9)');
    assert.equal(record.amnesiaSinceEpoch, null);
    assert.equal(record.memberSince, 0, 'the new raft group must not count as a rejoin');
    assert.ok(founds);
    const { epoch, uuid, base } = await historyOf(founds, serverOf(identity.directory));
    assert.deepEqual([epoch, base], [9, `${UUID}:1-75`]);
    assert.notEqual(uuid, UUID, 'I11');
    assert.ok(!existsSync(join(identity.directory, 'raft')));
    assert.equal(readdirSync(join(identity.directory, 'evidence')).length, 1);
    assert.deepEqual((await openAgain(identity)).founds, founds, 'once');
  });

  test('wins the first election, with no void or missing transactions', async (t) => {
    const identity = await aDisk(t, 'demo-1', { promise: 8 });
    const { founds, lastPrimaryEpoch } = await openAgain(identity);
    assert.ok(founds);
    const history = await historyOf(founds, serverOf(identity.directory));
    const { state, applied } = applyEntry(EMPTY_CLUSTER, {
      kind: 'found',
      clusterId: 'x.1',
      voters: ['demo-1'],
      recovered: { ...history, atMs: 1 },
    });
    assert.ok(applied);
    assert.deepEqual([state.epoch, state.phase], [10, 'revoked']);
    const content = parseGtidSet(history.base);
    const choice = choosePrimary(state, [
      {
        member: 'demo-1',
        content,
        executed: content,
        purged: parseGtidSet(''),
        uuid: history.uuid,
        whole: true,
        lastPrimaryEpoch,
        candidate: true,
        live: false,
        priority: 0,
      },
    ]);
    assert.equal(choice.kind, 'elect', JSON.stringify(choice));
    assert.equal(currentPrimaryTerm(state), null);
  });

  test('of any other member rejoins as amnesiac, and cannot be rewound', async (t) => {
    const identity = await aDisk(t, 'demo-0', {
      promise: 8,
      inService: 8,
      lastPrimaryEpoch: 8,
      founds: { epoch: 3 },
    });
    for (const recovery of [RECOVERY, null]) {
      const {
        clusterId,
        promise,
        inService,
        lastPrimaryEpoch,
        amnesiaSinceEpoch,
        founds,
        hadData,
      } = await openAgain(identity, { recovery });
      assert.deepEqual(
        { clusterId, promise, inService, lastPrimaryEpoch, amnesiaSinceEpoch, founds, hadData },
        {
          clusterId: 'x.1',
          promise: 0,
          inService: null,
          lastPrimaryEpoch: null,
          amnesiaSinceEpoch: 0,
          founds: null,
          hadData: true,
        },
      );
      assert.ok(!existsSync(join(identity.directory, 'raft')));
    }
  });

  test('is refused and left unchanged if it has no data', async (t) => {
    const identity = await aDisk(t, 'demo-1', { promise: 8 });
    await assert.rejects(openAgain(identity, { hasData: false }), NothingToRecoverError);
    assert.ok(existsSync(join(identity.directory, 'raft')));
    const { record } = await MemberFile.open({ ...identity, clusterId: 'x' });
    assert.equal(record.promise, 8);
  });

  test('is refused if it is newer than the configuration, or from another cluster', async (t) => {
    const identity = await aDisk(t, 'demo-1', { promise: 8 });
    await openAgain(identity);
    await assert.rejects(openAgain(identity, { clusterId: 'x' }), MemberFileError);
    await assert.rejects(openAgain(identity, { clusterId: 'y.2' }), MemberFileError);
  });
});

test('lost XA transactions are given up only on request, and the other members are then rebuilt', async (t) => {
  const lost = markUnsound('recovery', 'lost', { gtids: `${UUID}:70`, folder: 'saved' });
  const recovery = { ...RECOVERY, acceptsLostXa: true };
  assert.ok(lostXaOf(await openAgain(await aDisk(t, 'demo-1', lost))));
  assert.equal(lostXaOf(await openAgain(await aDisk(t, 'demo-1', lost), { recovery })), undefined);
  assert.equal((await openAgain(await aDisk(t, 'demo-2', {}))).unsound, undefined);
  assert.match((await openAgain(await aDisk(t, 'demo-2', {}), { recovery })).unsound, /lost XA/);
});

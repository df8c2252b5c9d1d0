import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { parseGtidSet } from '@radondb/api';
import { MemberFile } from '../../src/ha/disk/member-file.ts';
import { VolumeStamps } from '../../src/ha/disk/volume-stamps.ts';
import { Findings } from '../../src/ha/member/findings.ts';
import { ownGtids } from '../../src/ha/member/server-uuids.ts';
import { VolumeCheck } from '../../src/ha/member/volume/check.ts';
import { judgeVolume } from '../../src/ha/member/volume/verdict.ts';
import { readServerUuid } from '../../src/ha/mysqld/files/disk-content.ts';
import { renewServerUuid } from '../../src/ha/mysqld/files/rewind.ts';
import { aConfig, SILENT } from './fakes/a-member.ts';

const UUID = '3e11fa47-71ca-11e1-9e33-c80aa9429562';
const SAME = {
  stamp: 5,
  isFirstHand: false,
  wentBack: false,
  hasMajority: false,
  voters: ['A', 'B', 'C'],
};
const RUNNING = { ...SAME, isFirstHand: true };
const LATER = { ...SAME, stamp: 6 };

/** Starts A with the stamp 5. A string is the code of an error, and null a peer that hangs. */
async function start(t: TestContext, answers: Record<string, object | string | null>, term = 3) {
  const directory = await mkdtemp(join(tmpdir(), 'volume-'));
  t.after(() => rm(directory, { recursive: true }));
  const data = join(directory, 'mysql');
  await mkdir(data);
  await renewServerUuid(data, UUID);
  const file = await MemberFile.open({ directory, clusterId: 'c', member: 'A', bootId: 'b' });
  const config = aConfig('A', { directory });
  await (await VolumeStamps.open(config)).save(5);
  const volumeStamp = async (name: string) => {
    const answer = answers[name];
    if (typeof answer === 'object') return answer ?? (await new Promise(() => {}));
    throw Object.assign(new Error('no answer'), { code: answer });
  };
  const context = {
    ...{ config, file, log: SILENT, findings: new Findings(SILENT), peers: { volumeStamp } },
    cluster: { caughtUp: false },
  };
  const disconnect = t.mock.fn();
  const raft = { status: () => ({ term, commitIndex: term }) };
  const check = new VolumeCheck(context, {
    stamps: await VolumeStamps.open(config),
    raft,
    disconnect,
  });
  using _keepAlive = setInterval(() => {}, 1_000);
  await check.begin();
  return { check, context, disconnect, uuid: await readServerUuid(data) };
}

describe('server_uuid at the start of an agent (I11)', () => {
  test('is kept if one running peer confirms the volume', async (t) => {
    assert.equal((await start(t, { B: null, C: RUNNING })).uuid, UUID);
  });

  for (const [why, answers] of Object.entries({
    'no peer answers': { B: null },
    'the peers have restarted too': { B: SAME, C: SAME },
    'the peers keep no stamps': { B: 'NOT_FOUND', C: 'NOT_FOUND' },
    'the volume went back': { B: { ...LATER, isFirstHand: true } },
  }))
    test(`is renewed if ${why}`, async (t) => {
      assert.notEqual((await start(t, answers)).uuid, UUID);
    });

  test('earlier writes remain its own until a clone or a rewind', async (t) => {
    const { context, uuid } = await start(t, {});
    const written = parseGtidSet(`${UUID}:1`);
    assert.equal(String(ownGtids(context, written, uuid)), String(written));
    assert.equal(String(ownGtids(context, written, UUID.replace('3', '4'))), '');
  });
});

describe('a volume that may have gone back (I14)', () => {
  test('raft hears only the peers that have answered, and none after a later stamp', async (t) => {
    const answers: Record<string, object | string> = { B: 'NOT_FOUND' };
    const { check, context, disconnect } = await start(t, answers);
    assert.deepEqual([await check.mayHear('B'), await check.mayHear('C')], [true, false]);
    answers['C'] = LATER;
    assert.deepEqual([await check.mayHear('C'), await check.mayHear('B')], [false, false]);
    assert.equal(disconnect.mock.callCount(), 2);
    assert.equal(context.findings.get('VolumeCurrent')?.reason, 'VolumeWentBack');
    assert.deepEqual(check.reported, {});
    answers['C'] = { ...LATER, hasMajority: true };
    assert.equal(await check.mustRejoin(t.signal), true);
  });

  test('a new raft log is not held', async (t) => {
    assert.equal(await (await start(t, { B: LATER }, 0)).check.mayHear('B'), true);
  });

  test('the stamps end with a recovery', async (t) => {
    const { config } = (await start(t, {})).context;
    assert.equal((await VolumeStamps.open({ ...config, clusterId: 'c.1' })).own, 0);
  });

  test('it continues only if all voters are present and every majority has a current one', () => {
    const judge = (answers: object) =>
      judgeVolume({ member: 'A', stamp: 5 }, new Map(Object.entries(answers)));
    const back = { ...LATER, wentBack: true };
    assert.equal(judge({ B: LATER, C: RUNNING }), 'wait');
    assert.equal(judge({ B: back }), 'wait');
    assert.equal(judge({ B: back, C: LATER }), 'wait');
    assert.equal(judge({ B: { ...LATER, voters: ['A', 'B'] } }), 'no-majority-left');
  });
});

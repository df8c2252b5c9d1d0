import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EMPTY_GTIDS } from '@radondb/api/gtid';
import { gtids } from '../../../../lib/backup/test/archiver/an-archive.ts';
import { checkBackup, offerDonor } from '../../../src/features/backup/backup-source.ts';

test('a copy is not published if its donor has been found to differ meanwhile', async () => {
  const context = {
    config: { clusterId: 'c', member: 'a', peers: [], election: { differing: ['a', 'b'] } },
    server: {
      state: 'up',
      generation: 1,
      sql: { content: async () => ({ executed: gtids('1') }) },
    },
    primaryState: { serving: { epoch: 1, generation: 1 }, waitsFor: 0 },
    cluster: { state: { epoch: 1, phase: 'open', lineage: [{ epoch: 1, primary: 'a' }] } },
    lease: { valid: true },
  };
  for (const [donor, verdict] of Object.entries({ a: 'settled', b: 'void', c: 'settled' })) {
    const request = { clusterId: 'c', donor, gtids: String(gtids('1')) };
    assert.equal((await checkBackup(context, request)).verdict, verdict, donor);
  }
});

test("the replica in the Job's zone is the donor, unless that breaks a rule for donors", async () => {
  const donorWith = async ({ preferred = 'c', health = {}, differing = [], late = [] }) => {
    const replica = { mysqld: 'up', candidate: true, synced: true };
    const reports = {
      b: { ...replica, member: 'b', executed: String(gtids('1-9')) },
      c: { ...replica, member: 'c', executed: String(gtids('1-8')), ...health },
    };
    const voters = ['a', 'b', 'c'];
    const lineage = [{ epoch: 1, primary: 'a' }];
    const peers = voters.map((name) => ({ name }));
    const content = async () => ({ executed: gtids('1-9') });
    const context = {
      config: { clusterId: 'c', member: 'a', peers, election: { differing } },
      credentials: { replication: {} },
      clock: { monotonicMs: () => 0 },
      health: { of: (name) => ({ heardAtMs: 0, health: reports[name] }) },
      observed: { observation: { executed: EMPTY_GTIDS } },
      server: { state: 'up', generation: 1, sql: { content, write: async () => ({}) } },
      primaryState: { serving: { epoch: 1, generation: 1 }, waitsFor: 0 },
      cluster: { state: { epoch: 1, phase: 'open', lineage, config: { voters } } },
      peers: { applied: async (name) => assert.ok(!late.includes(name)) },
      lease: { valid: true },
    };
    const { signal } = new AbortController();
    return (await offerDonor(context, { clusterId: 'c', preferred }, signal)).member;
  };
  for (const [change, expected] of [
    [{}, 'c'],
    [{ preferred: 'a' }, 'b'],
    [{ preferred: 'reader' }, 'b'],
    [{ health: { synced: false } }, 'b'],
    [{ health: { draining: true } }, 'b'],
    [{ differing: ['c'] }, 'b'],
    [{ late: ['c'] }, 'b'],
    [{ late: ['b', 'c'] }, 'a'],
  ])
    assert.equal(await donorWith(change), expected, JSON.stringify(change));
});

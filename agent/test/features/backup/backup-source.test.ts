import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gtids } from '../../../../lib/backup/test/archiver/an-archive.ts';
import { checkBackup } from '../../../src/features/backup/backup-source.ts';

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

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gtids } from '../../../lib/backup/test/archiver/an-archive.ts';
import { PrimaryState } from '../../src/ha/member/primary/state.ts';
import { readWatermark, recordLastWatermark } from '../../src/ha/member/primary/watermark.ts';

/** An open primary. `meanwhile` happens while `gtid_executed` is read. */
function read(meanwhile, waitsFor = 1, reader = readWatermark) {
  const waits = { sourceActive: true, unacknowledgedCommits: 2 };
  const content = async () => {
    meanwhile({ ...context, waits });
    return { executed: gtids('1-5') };
  };
  const context = {
    server: { state: 'up', generation: 1, sql: { content, waits: async () => waits } },
    primaryState: Object.assign(new PrimaryState(), {
      serving: { epoch: 3, generation: 1 },
      waitsFor,
      prepared: { epoch: 3, generation: 1, unacknowledgedBefore: 2 },
    }),
    cluster: { state: { epoch: 3, phase: 'open', config: { voters: ['a', 'b', 'c'] } } },
    config: { backup: { archive: { enabled: true } } },
    clock: { unixMs: () => 77 },
    lease: { valid: true },
  };
  return reader(context);
}

test('the watermark of an open primary is its gtid_executed, also without replicas', async () => {
  assert.deepEqual(await read(() => {}), gtids('1-5'));
  assert.deepEqual(await read(({ waits }) => (waits.sourceActive = false), 0), gtids('1-5'));
});

for (const [what, meanwhile] of Object.entries({
  'semi-sync is switched off': ({ waits }) => (waits.sourceActive = false),
  'a commit is released unacknowledged': ({ waits }) => (waits.unacknowledgedCommits += 1),
  'mysqld restarts': ({ server }) => (server.generation += 1),
  'the member is fenced': ({ primaryState }) => primaryState.stopServing(),
  'the epoch is revoked': ({ cluster }) => (cluster.state.epoch += 1),
  'the lease ends': ({ lease }) => (lease.valid = false),
})) {
  test(`B1: there is no watermark when ${what} during the read`, async () => {
    assert.equal(await read(meanwhile), null);
  });
}

test('B1: the last watermark has only acknowledged commits, and a time only with the lease', async () => {
  const last = (meanwhile, valid = true) =>
    read(meanwhile, 1, async (context) => {
      await recordLastWatermark({ ...context, lease: { valid } });
      return context.primaryState.lastWatermark;
    });
  assert.partialDeepStrictEqual(await last(() => {}), { gtids: gtids('1-5'), atMs: 77 });
  assert.equal((await last(() => {}, false)).atMs, 0);
  assert.equal(await last(({ waits }) => (waits.sourceActive = false)), null);
  assert.equal(await last(({ waits }) => (waits.unacknowledgedCommits += 1)), null);
  assert.equal(await last(({ server }) => (server.generation += 1)), null);
});

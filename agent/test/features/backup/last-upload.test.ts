import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { NO_STATE } from '@radondb/backup/archiver';
import { LastUpload } from '../../../src/features/backup/archive/last-upload.ts';
import { UploadLimit } from '../../../src/features/backup/archive/upload-limit.ts';
import { elect, gtids, revoke, uuid } from '../../core/builders.ts';
import { aMember, OPEN_UNDER_A } from '../../member/fakes/a-member.ts';

/** @param errors the error of each state that the archiver reports, by second */
function endsAt(hasTransactions: boolean, errors: Record<number, string | null>): number {
  const limit = new UploadLimit(hasTransactions);
  for (const [second, error] of Object.entries(errors))
    limit.note({ ...NO_STATE, error }, Number(second) * 1_000);
  return limit.ms / 1_000;
}

test('the last upload outlasts a late error, but not a store that keeps failing', () => {
  assert.equal(endsAt(true, {}), 10);
  assert.equal(endsAt(true, { 1: 'down', 9: 'down' }), 10);
  assert.equal(endsAt(true, { 1: null, 12: 'down', 13: 'down' }), 22);
  assert.equal(endsAt(true, { 1: null, 12: 'down', 14: null }), 40);
  assert.equal(endsAt(true, { 1: null, 35: 'down' }), 40);
});

test('the last marker waits for a slow store, and briefly for one that fails', () => {
  assert.equal(endsAt(false, {}), 10);
  assert.equal(endsAt(false, { 4: null }), 10);
  assert.equal(endsAt(false, { 1: 'down' }), 3);
});

async function anArchivingPrimary(t: TestContext) {
  const harness = await aMember(t, { log: [...OPEN_UNDER_A, revoke(2)], leaseMs: 60_000 });
  await harness.reaches('closed');
  harness.raft.commit(elect(2, 'B', '1:1-9'));
  await harness.reaches('primary');
  Object.assign(harness.context.config, { backup: { archive: { enabled: true } } });
  return harness;
}
const timedOut = () => Promise.reject(new Error('timed out disconnecting clients'));

for (const [times, isFinal] of [
  [1, true],
  [2, false],
] as const)
  test(`a stopping primary has a watermark after ${times} failure(s) to disconnect clients`, async (t) => {
    const { member, server, context } = await anArchivingPrimary(t);
    t.mock.method(server.sql, 'shut', timedOut, { times });
    await member.stop();
    const wanted = { gtids: server.executed, isFinal };
    assert.partialDeepStrictEqual(context.primaryState.lastWatermark, wanted);
  });

for (const [what, lose] of Object.entries({
  lease: ({ context }) => Object.defineProperty(context.lease, 'valid', { value: false }),
  epoch: ({ raft }) => raft.commit(revoke(3)),
}))
  test(`I7: a primary that still has clients waits for no watermark beyond its ${what}`, async (t) => {
    const harness = await anArchivingPrimary(t);
    const { member, server } = harness;
    // Only the loss can end the wait.
    t.mock.method(harness.context.clock, 'monotonicMs', () => 0);
    t.mock.method(server.sql, 'shut', timedOut);
    t.mock.method(server.sql, 'content', () => new Promise(() => void lose(harness)));
    await member.stop();
    assert.notEqual(server.state, 'up');
  });

test('a failed last upload names the transactions of the primary first', async (t) => {
  const { member, server, context } = await anArchivingPrimary(t);
  const older = Array.from({ length: 20 }, (_, i) => `${i + 3}:1-10`);
  server.executed = gtids(['1:1-9', '2:1-41', ...older].join(' '));
  await member.stop();
  const upload = new LastUpload(context, false);
  // It fails because the configuration names no store.
  await upload.run('');
  const listed = `250 transaction\\(s\\) \\(${uuid(2)}:1-41,${uuid(1)}:1-9,.*:1-10 and 150 more\\)`;
  assert.match(upload.report.problem.message, new RegExp(listed));
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settle } from 'node:timers/promises';
import { TwoSlotFile } from '../../src/ha/disk/two-slot-file.ts';
import { Findings } from '../../src/ha/member/findings.ts';
import { DiskProbe } from '../../src/ha/member/health/disk-probe.ts';
import { ObservedState } from '../../src/ha/member/health/state.ts';
import { WriteErrors } from '../../src/ha/member/health/write-errors.ts';
import { gtids, revoke } from '../core/builders.ts';
import { aMember, CLOCK, eventually, SILENT } from './fakes/a-member.ts';

const failure = (code) => Object.assign(new Error(code), { code });

function aProbe(probe, bytesPerSecond = 0, findings = new Findings(SILENT)) {
  let written = 0;
  const volume = { probe, writtenBytes: () => written };
  const context = {
    findings,
    log: SILENT,
    server: { pid: null },
    clock: CLOCK,
    observed: new ObservedState(),
  };
  const disk = new DiskProbe(context, volume, () => {});
  disk.round();
  return async function reasonAfter(seconds) {
    await settle();
    for (let at = 0; at < seconds; at += 3) {
      written += 3 * bytesPerSecond;
      disk.round();
      await settle();
    }
    return findings.get('DiskHealthy')?.reason;
  };
}

test('a write that hangs for an hour is reported after 15 s, and is not repeated', async (t) => {
  const hung = Promise.withResolvers();
  const probe = t.mock.fn(() => hung.promise);
  const after = aProbe(probe, 10_000);
  assert.deepEqual(
    [await after(12), await after(3), await after(3_600)],
    [undefined, 'DiskHung', 'DiskHung'],
  );
  assert.equal(probe.mock.callCount(), 1);
  hung.resolve();
  assert.deepEqual([await after(0), await after(3)], ['DiskHung', undefined]);
});

test('a saturated device gets five minutes for the write', async () => {
  const after = aProbe(() => new Promise(() => {}), 30e6);
  assert.deepEqual([await after(297), await after(3)], [undefined, 'DiskHung']);
});

for (const [code, reason] of [
  ['EIO', 'DiskFailed'],
  ['EROFS', 'DiskReadOnly'],
  ['ENOSPC', undefined],
])
  test(`${code} is ${reason ?? 'no fault'}`, async () => {
    assert.equal(await aProbe(() => Promise.reject(failure(code)))(30), reason);
  });

test('a member with a faulty disk serves no reads, and is elected last', async (t) => {
  const harness = await aMember(t);
  await harness.reaches('following');
  await aProbe(() => Promise.reject(failure('EIO')), 0, harness.context.findings)(0);
  assert.equal(harness.health().synced, false);
  harness.raft.commit(revoke(2));
  assert.equal((await harness.ask(2)).priority, -1);
});

async function withUnappliedRelayLog(t, options?) {
  const harness = await aMember(t, options);
  await harness.reaches('following');
  harness.server.retrieved = gtids('1:1-50');
  return { ...harness, errors: new WriteErrors(harness.context) };
}

test('a member is not whole after a write error that it could not even store (I8)', async (t) => {
  const { server, raft, ask, context } = await withUnappliedRelayLog(t);
  t.mock.method(TwoSlotFile.prototype, 'write', () => Promise.reject(failure('EIO')), { times: 1 });
  server.failWriteback(failure('EIO'));
  assert.match(context.findings.get('RelayLogIntact').message, /EIO/);
  raft.commit(revoke(2));
  assert.equal((await ask(2)).whole, false);
});

test('it is whole again when it has applied what it had then, and received a new write', async (t) => {
  const { server, file, errors, context, marks } = await withUnappliedRelayLog(t);
  server.failWriteback(failure('EIO'));
  await errors.round();
  assert.equal(file.record.sawWriteError, true);
  Object.assign(server, { executed: gtids('1:1-50'), retrieved: gtids('1:1-1000') });
  await errors.round();
  assert.equal(file.record.sawWriteError, false);
  await eventually('whole', () => marks.length > 0 && file.record.amnesiaSinceEpoch === null);
  await errors.round();
  assert.equal(context.findings.has('RelayLogIntact'), false);
});

test('with durability: strict, a write error loses nothing that was acknowledged', async (t) => {
  const { server, file } = await withUnappliedRelayLog(t, {
    record: { stoppedAndSynced: true },
    server: (it) => (it.syncsRelayLog = true),
  });
  server.failWriteback(failure('EIO'));
  assert.equal(file.record.sawWriteError, undefined);
});

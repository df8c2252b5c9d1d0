import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rolesToWrite } from '../src/ha/kube/pod-roles.ts';
import { SERVICE_UPDATE_MS, WriteService } from '../src/ha/kube/write-service.ts';
import { anOpenCluster } from './core/builders.ts';
import { aMember, eventually } from './member/fakes/a-member.ts';

function aService() {
  const file = { record: {}, update: async (change) => Object.assign(file.record, change) };
  let nowMs = 0;
  const service = new WriteService(file, { monotonicMs: () => nowMs });
  return async (role, { afterMs = 0, fails = false } = {}) => {
    nowMs += afterMs;
    await service.label(role === 'primary', async () => assert.ok(!fails)).catch(() => {});
    return file.record.inWriteService === true;
  };
}

test('a pod leaves the write Service some time after its label was really removed', async () => {
  const label = aService();
  assert.equal(await label('primary'), true);
  assert.equal(await label('none', { fails: true }), true);
  assert.equal(await label('none', { afterMs: 60_000 }), true);
  assert.equal(await label('none', { afterMs: SERVICE_UPDATE_MS - 1 }), true);
  assert.equal(await label('none', { afterMs: 1 }), false);
});

test('the wait starts again if the pod may have been labeled in between', async () => {
  const label = aService();
  for (const role of ['primary', 'none']) await label(role);
  await label('primary', { fails: true });
  assert.equal(await label('none', { afterMs: SERVICE_UPDATE_MS }), true);
});

test('a pod that was never labeled does not wait', async () => {
  assert.equal(await aService()('primary', { fails: true }), false);
});

test('a former primary is not put into the read Service while it refuses clients', () => {
  const roles = rolesToWrite(anOpenCluster(), 'A', { open: true, epoch: 1 }, (it) => it !== 'C');
  assert.deepEqual(Object.fromEntries(roles), { A: 'primary', B: null, C: 'replica' });
});

test('a former primary acknowledges at once, and admits clients when it has left', async (t) => {
  const { server, reaches, file, health } = await aMember(t, { record: { inWriteService: true } });
  await reaches('following');
  assert.deepEqual([server.offline, server.receiver.acknowledge], [true, true]);
  assert.partialDeepStrictEqual(health(), { candidate: true, synced: false, inWriteService: true });
  await file.update({ inWriteService: false });
  await eventually('clients are admitted', () => !server.offline);
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Observer } from '../../src/ha/member/health/observer.ts';
import { sampleBacklog } from '../../src/ha/member/replica/backlog-sampler.ts';
import { aMember, eventually, OPEN_UNDER_A } from './fakes/a-member.ts';

test("the backlog comes from the observer's reading, or from a query if there is none", async (t) => {
  const harness = await aMember(t, { log: OPEN_UNDER_A });
  const { context } = harness;
  await harness.reaches('following');
  const content = t.mock.method(context.server.sql, 'content');
  const samples = t.mock.method(context.replicaState, 'recordBacklog');
  void sampleBacklog(context, t.signal);
  await eventually('two samples', () => samples.mock.callCount() >= 2);
  assert.equal(content.mock.callCount(), samples.mock.callCount());
  const before = samples.mock.callCount();
  void new Observer(
    context,
    () => {},
    async () => {},
  ).run(t.signal);
  await new Promise(setImmediate);
  assert.deepEqual([samples.mock.callCount(), content.mock.callCount()], [before + 1, before]);
});

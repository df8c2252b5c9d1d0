import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemberError, type MemberTarget } from '@radondb/agent-client';
import { converge } from './support/reconcile-once.ts';
import { World } from './support/world.ts';

test('one late answer of the primary does not make a cluster unavailable; two do', async () => {
  const world = new World();
  await converge(world);
  const { status } = world.members;
  const asked: string[] = [];
  let late = 1;
  world.members.status = async (target: MemberTarget) => {
    asked.push(target.member);
    if (target.member !== world.primary || late === 0) return await status(target);
    late -= 1;
    throw new MemberError('late', 'UNREACHABLE');
  };
  const reportOfPrimary = async () => (await world.observe()).reports.get(world.primary ?? '');
  assert.equal((await reportOfPrimary())?.role, 'primary');
  assert.equal(asked.length, 4, 'only the primary is asked again');
  late = 2;
  assert.equal(await reportOfPrimary(), null);
});

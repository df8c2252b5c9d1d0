import assert from 'node:assert/strict';
import { suite, type TestContext, test } from 'node:test';
import { stayWhileNeeded } from '../../src/ha/member/shutdown/stay-while-needed.ts';
import { elect, gtids, open, revoke } from '../core/builders.ts';
import { aMember } from './fakes/a-member.ts';

const primary = { findings: [], mysql: { gtidExecuted: String(gtids('1:1-10')) } };
const inSync = {
  findings: [],
  state: 'following',
  why: '',
  amnesiac: false,
  mysql: { semiSyncReplica: true, gtidExecuted: String(gtids('1:1-10')), gtidRetrieved: '' },
};
const FOREVER_MS = 60_000;

/** B replicates from A, and is terminating. */
async function terminating(t: TestContext, others: { readonly A: object; readonly C?: object }) {
  const it = await aMember(t);
  await it.reaches('following');
  it.context.switchoverState.isTerminating = true;
  for (const [name, report] of Object.entries(others)) it.reports.set(name, report as never);
  const left: string[] = [];
  const handOver = async (): Promise<void> => void left.push('handed over');
  const staying = stayWhileNeeded(it.context, { forMs: FOREVER_MS, handOver }).then(() =>
    left.push('left'),
  );
  return { ...it, left, staying };
}

suite('a terminating member', () => {
  test('keeps running until another voter acknowledges', async (t) => {
    const { reports, left, staying } = await terminating(t, { A: primary });
    await new Promise((resolve) => setTimeout(resolve, 600));
    assert.deepEqual(left, [], 'C is unreachable');
    reports.set('C', inSync as never);
    await staying;
  });

  test('stops waiting when its mysqld hangs, because it cannot acknowledge', {
    timeout: 20_000,
  }, async (t) => {
    const { context, left, staying } = await terminating(t, { A: primary });
    await new Promise((resolve) => setTimeout(resolve, 300));
    assert.deepEqual(left, [], 'C is unreachable');
    context.observed.hung = true;
    await staying;
  });

  test('does not wait if all other voters are terminating', async (t) => {
    const leaving = { leaving: true };
    const { staying } = await terminating(t, { A: { ...primary, ...leaving }, C: leaving });
    await staying;
  });

  test('relies on another terminating voter only if that name sorts later', async (t) => {
    const leaving = { ...inSync, leaving: true };
    await (await terminating(t, { A: primary, C: leaving })).staying;
    // C is the primary now, and A is terminating too.
    const { raft, reports, left, staying } = await terminating(t, { A: primary });
    raft.commit(revoke(2), elect(2, 'C', '1:1-10'), open(2, '3:1'));
    reports.set('C', primary as never);
    reports.set('A', leaving as never);
    await new Promise((resolve) => setTimeout(resolve, 600));
    assert.deepEqual(left, []);
    reports.set('A', inSync as never);
    await staying;
  });
});

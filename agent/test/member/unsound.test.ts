import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cancelRepair } from '../../src/ha/member/repair/stopped-applier.ts';
import { describeMember } from '../../src/ha/member/report/describe.ts';
import { aMember, eventually } from './fakes/a-member.ts';

const findingOf = ({ context, member }) =>
  describeMember(context, member, { raft: { members: [] } }).findings.find(
    ({ type }) => type === 'DataSound',
  );

for (const [kind, reason, legacy] of [
  ['recovery', 'XaRolledBack', 'recovery rolled back 1 XA transaction(s)'],
  ['clone', 'XaRolledBack', 'recovery of its clone rolled back 1 XA transaction(s)'],
  ['applier', 'ApplierStands', 'its applier has stopped with error 1032'],
  ['skipped', 'TransactionsSkipped', 'its source has never sent a:3'],
])
  for (const [origin, record] of Object.entries({
    'in any wording': { unsound: 'reworded', unsoundKind: { kind, text: 'reworded' } },
    'from an earlier release': { unsound: legacy },
    'after a downgrade': { unsound: legacy, unsoundKind: { kind: 'applier', text: 'earlier' } },
  }))
    test(`the kind ${kind} is reported as ${reason} ${origin}`, async (t) => {
      const harness = await aMember(t, { record });
      const finding = findingOf(harness);
      assert.equal(finding.reason, reason);
      assert.equal(finding.message.includes('XA RECOVER'), kind === 'clone');
      await cancelRepair(harness.context);
      assert.equal(findingOf(harness) === undefined, kind === 'applier');
    });

test('a loss in crash recovery is stored with its kind', async (t) => {
  const harness = await aMember(t, { server: (it) => Object.assign(it, { unsound: 'reworded' }) });
  await eventually('it is recorded', () => harness.file.record.unsound === 'reworded');
  assert.equal(findingOf(harness).reason, 'XaRolledBack');
});

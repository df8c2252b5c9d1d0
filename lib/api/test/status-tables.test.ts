import assert from 'node:assert/strict';
import { test } from 'node:test';
import { computeStatus } from '../src/status.ts';
import { aCluster, aMemberReport } from './builders.ts';

const LOST = 'A clone copies only InnoDB tables, so these lost their rows on this member: app.a.';
const EMPTIED = {
  type: 'TablesEmptied',
  status: 'True',
  reason: 'NonInnodbTables',
  message: LOST,
};
const DISABLED = {
  type: 'TablesNotInnodb',
  status: 'True',
  reason: 'EngineDisabled',
  message: 'A.',
};

/** @param members the changes to the reports of demo-0, which is the primary, and the others */
function messageOf(type, ...members) {
  const reports = new Map(
    members.map((changes, index) => {
      const member = `demo-${index}`;
      const role = index === 0 && { role: 'primary', state: 'primary' };
      return [member, aMemberReport({ member, ...role, ...changes })];
    }),
  );
  const { conditions } = computeStatus({ cluster: aCluster(), reports, now: '', previous: null });
  return conditions.find((it) => it.type === type).message;
}

const emptied = { findings: [EMPTIED] };

test('emptied tables are named once, with the advice not to alter them', () => {
  const message = messageOf('TablesEmptied', {}, emptied, emptied);
  assert.ok(message.startsWith(`demo-1, demo-2: ${LOST} The rows may exist only on demo-0.`));
  assert.match(message, /Do not run ALTER TABLE or rebuild a member.*table-engines\.md/);
  assert.doesNotMatch(message, /then rebuild|switchover/);
});

test('a primary that lacks the rows is first replaced by a running voter that may have them', () => {
  assert.match(
    messageOf('TablesEmptied', emptied, { state: 'starting' }, {}),
    /only on demo-2\. .*"kubectl radondb switchover demo -n \w+ --to demo-2"/,
  );
  for (const other of [emptied, { state: 'cloning' }, { voter: false }])
    assert.doesNotMatch(messageOf('TablesEmptied', emptied, other), /switchover/);
});

test('tables of a disabled engine lead to the same repair', () => {
  assert.match(
    messageOf('TablesNotInnodb', { findings: [DISABLED] }, { findings: [DISABLED] }),
    /^demo-0, demo-1: A\. Do not run ALTER TABLE.*table-engines\.md/,
  );
});

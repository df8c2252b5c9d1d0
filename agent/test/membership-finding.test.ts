import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Findings } from '../src/ha/member/findings.ts';
import { reportMembership } from '../src/ha/member/membership/change-voters.ts';

test('MembersAsWanted shows the current state of a joiner, and is logged once', (t) => {
  const warn = t.mock.fn();
  const findings = new Findings({ warn });
  for (const message of ['it does not answer yet', 'it is cloning'])
    reportMembership({ findings }, 'JoinerCatchesUp', message);
  assert.equal(findings.get('MembersAsWanted').message, 'it is cloning');
  assert.equal(warn.mock.callCount(), 1);
});

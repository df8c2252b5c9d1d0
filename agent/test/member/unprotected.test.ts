import assert from 'node:assert/strict';
import { test } from 'node:test';
import { unprotectedMembers } from '../../src/ha/member/site/unprotected.ts';

test('the other site counts as unprotected until it says otherwise', () => {
  const of = (sites?: object, status?: object) =>
    unprotectedMembers({
      cluster: { lacking: () => ['demo-1'] },
      config: { sites },
      otherSite: { latest: () => status && { status } },
    } as never);
  assert.deepEqual(of(), ['demo-1']);
  assert.deepEqual(of({}, { protectsAccounts: true }), ['demo-1']);
  for (const status of [undefined, {}, { protectsAccounts: false }])
    assert.deepEqual(of({}, status), ['demo-1', 'the other site']);
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { maySpeakFor } from '../src/ha/cluster/raft-node.ts';
import { aConfig } from './member/fakes/a-member.ts';

test('a certificate is valid for its own raft node, or for one that is not known yet', () => {
  const { peers } = aConfig('A');
  assert.ok(maySpeakFor(2, 'member/B', peers));
  assert.ok(!maySpeakFor(1, 'member/B', peers), 'as another one');
  assert.ok(!maySpeakFor(1, 'member/D', peers), 'a stranger as a known one');
  // A leader that joined while this member was cut off: only its log says who it is.
  assert.ok(maySpeakFor(4, 'member/D', peers));
  assert.ok(!maySpeakFor(4, 'member/B', peers), 'a known one as a new one');
  assert.ok(!maySpeakFor(4, 'operator', peers), 'no member');
});

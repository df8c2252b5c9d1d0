import assert from 'node:assert/strict';
import { test } from 'node:test';
import { targetOf } from '../src/cancel.ts';

const asked = { member: 'a', id: 7 };
const target = (located) => targetOf(asked, 'app', new Map(Object.entries(located)), 'primary');
const session = (id, more = {}) => ({ id, user: 'app', isAlias: false, ...more });

test('an alias leads to its one session, wherever that is', () => {
  const named = session(3, { isAlias: true });
  assert.deepEqual(target({ a: [session(7)], b: [named], c: null }), { member: 'b', id: 3 });
  assert.match(target({ a: [named], b: [named] }), /several/);
});

test('an ID of a server is passed on only if the account has no other session that it could mean', () => {
  assert.deepEqual(target({ a: [session(7)], b: [session(7, { user: 'other' })] }), asked);
  assert.match(target({ a: [session(7)], b: [session(7)] }), /another server/);
  assert.match(target({ a: [session(7), session(9)], b: [] }), /another server/);
  assert.match(target({ a: [session(7)], b: null }), /b does not answer/);
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { targetOf } from '../src/kill-target.ts';

const asked = { member: 'a', id: 7 };
const killer = { member: 'a', role: 'primary', kind: 'primary', user: 'app' };
const target = (located, more = {}) =>
  targetOf(7, { ...killer, ...more }, new Map(Object.entries(located)));
const read = (located, more = {}) =>
  target(located, { kind: 'replicas', role: 'replica', ...more });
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

const reader = (id, more = {}) => session(id, { isReader: true, ...more });
const direct = session(7, { user: null });

test('on the read port, an ID of a server leads to a reader that alone has or had it', () => {
  const foreign = reader(7, { user: 'other' });
  assert.deepEqual(read({ a: [], b: [reader(7)] }), { member: 'b', id: 7 });
  assert.deepEqual(read({ a: [], b: [reader(9)] }), { member: 'b', id: 9 }, 'after a move');
  for (const rival of [reader(7), session(7), foreign, direct])
    assert.match(read({ a: [rival], b: [reader(7)] }), /several/);
  assert.match(read({ a: [foreign], b: [] }), /no session/);
  assert.match(read({ a: [reader(7)] }, { user: null }), /no session/);
  assert.match(read({ a: [reader(7)], b: null }), /b does not answer/);
});

test('on the read port, an ID of a server never leads to a writer', () => {
  for (const writer of [session(7), direct]) {
    assert.match(read({ a: [], b: [writer] }), /read port/);
    assert.match(read({ a: [writer] }, { role: 'primary', listedOn: 'a' }), /read port/);
  }
});

test('after a process list, an ID of a server stays on the member of that list', () => {
  assert.deepEqual(read({ a: [direct], b: [] }, { listedOn: 'a' }), asked);
  assert.match(read({ a: [], b: [reader(7)] }, { listedOn: 'a' }), /that of a/);
  assert.match(target({ a: [], b: [] }, { listedOn: 'b' }), /that of b/);
  const named = session(3, { isAlias: true });
  assert.deepEqual(read({ b: [named] }, { listedOn: 'a' }), { member: 'b', id: 3 });
});

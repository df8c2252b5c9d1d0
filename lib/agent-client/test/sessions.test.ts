import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { MemberSessions } from '../src/sessions.ts';

const MINUTE = 60_000;
const session = Buffer.from('a session');
const next = Buffer.from([0, 128, 255, 10]);

function aClock() {
  const clock = { nowMs: 0 };
  return { clock, sessions: new MemberSessions(() => clock.nowMs) };
}

suite('sessions of members', () => {
  test('are resumed with the same member and identity', () => {
    const { sessions } = aClock();
    assert.equal(sessions.get('a', 'host 1'), undefined);
    sessions.put('a', { scope: 'host 1', session, isResumed: false });
    assert.deepEqual(sessions.get('a', 'host 1'), session);
  });

  test('are not given to another address or another identity', () => {
    const { sessions } = aClock();
    sessions.put('a', { scope: 'host 1', session, isResumed: false });
    assert.equal(sessions.get('a', 'host 2'), undefined);
    assert.equal(sessions.get('a', 'host 1'), undefined, 'and are forgotten then');
  });

  test('expire ten minutes after the certificate was verified, even if resumed', () => {
    const { clock, sessions } = aClock();
    sessions.put('a', { scope: 'host 1', session, isResumed: false });
    clock.nowMs = 9 * MINUTE;
    sessions.put('a', { scope: 'host 1', session: next, isResumed: true });
    assert.deepEqual(sessions.get('a', 'host 1'), next);
    clock.nowMs = 10 * MINUTE;
    assert.equal(sessions.get('a', 'host 1'), undefined);
    sessions.put('a', { scope: 'host 1', session: next, isResumed: true });
    assert.equal(sessions.get('a', 'host 1'), undefined, 'nobody has looked at a certificate');
  });

  test('are limited in number', () => {
    const { sessions } = aClock();
    for (let n = 0; n < 6_001; n += 1)
      sessions.put(`member ${n}`, { scope: 'x', session, isResumed: false });
    assert.equal(sessions.get('member 0', 'x'), undefined);
    assert.deepEqual(sessions.get('member 1', 'x'), session);
  });
});

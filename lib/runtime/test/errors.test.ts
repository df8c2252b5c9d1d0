import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loggedErr, loggedError, messageOf } from '../src/errors.ts';

test('only a programming error is logged with its stack trace', () => {
  assert.equal(loggedError(new Error('demo-1: ECONNREFUSED')), 'Error: demo-1: ECONNREFUSED');
  assert.match(String(loggedError(new TypeError('x is undefined'))), /x is undefined\n +at /);
  assert.equal(loggedError('text'), 'text');
});

test('the field err keeps everything but the stack trace of a refusal', () => {
  const logged = (raw) => loggedErr({ raw, code: 403, stack: raw.stack });
  const refusal = new Error('forbidden');
  assert.deepEqual(logged(refusal), { raw: refusal, code: 403, stack: undefined });
  assert.match(logged(new TypeError('x is undefined')).stack, /\n +at /);
});

test('a failed disposal does not hide the error before it', () => {
  const work = () => {
    using _resource = { [Symbol.dispose]: () => assert.fail('cannot remove the folder') };
    throw new Error('the disk is full');
  };
  const expected = 'the disk is full (the clean-up failed too: cannot remove the folder)';
  assert.throws(work, (error) => messageOf(error) === expected && loggedError(error) === expected);
});

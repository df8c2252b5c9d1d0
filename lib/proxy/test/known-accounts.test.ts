import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Backend, backendKey } from '../src/backend.ts';
import { LoginPrimer } from '../src/known-accounts.ts';

const at = (member: string, epoch: number): Backend => ({
  role: 'replica',
  member,
  host: '127.0.0.1',
  port: 3306,
  epoch,
});

test('a server is primed once in an epoch, and again after it was away', () => {
  const asked: string[] = [];
  const primer = new LoginPrimer({
    passwordOf: async (user) => {
      asked.push(user);
      return await Promise.resolve(null);
    },
    authority: async () => await Promise.resolve(''),
  });
  const [b, c] = [at('B', 1), at('C', 1)];
  primer.primeAhead('app', [b, c]);
  primer.primeAhead('app', [b, c]);
  assert.equal(asked.length, 2);
  primer.forgetOthers(new Set([backendKey(b)]));
  primer.primeAhead('app', [b, c]);
  assert.equal(asked.length, 3);
  primer.primeAhead('app', [at('B', 2), at('C', 2)]);
  assert.equal(asked.length, 5);
});

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Pace } from '../../src/import/pace.ts';

it('an import stops waiting for a replica that does not answer', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  let nowMs = 0;
  t.mock.method(performance, 'now', () => nowMs);
  const primary = { value: async () => 'uuid:1-9', rows: async () => [['clients', '2']] };
  const answer = Promise.withResolvers();
  const replica = {
    value: () => answer.promise,
    close: () => answer.reject(new Error('the connection was closed')),
    end: async () => {},
  };
  const causes: string[] = [];
  const pace = new Pace(
    primary,
    async () => replica,
    (it) => causes.push(it),
  );
  assert.equal(await pace.keepsUp(), true);
  nowMs += 1_000;
  const keepsUp = pace.keepsUp();
  await setImmediate();
  t.mock.timers.tick(60_000);
  assert.equal(await Promise.race([keepsUp, setImmediate('still waiting')]), false);
  assert.match(causes.join(), /No replica can be asked/);
});

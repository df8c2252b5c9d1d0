import assert from 'node:assert/strict';
import { it } from 'node:test';
import { isConflict } from '@radondb/kube';
import { MYSQL_USERS } from '@radondb/kube/resources';
import { conditionsOf, DONE, World } from './world.ts';

const NAME = { namespace: 'shop', name: 'app' };
const SPEC = { clusterRef: { name: 'demo' }, passwordSecretRef: { name: 'app' } };
const FAILED = { ...DONE, done: false, problems: [{ code: 'FAILED', field: '', message: 'no' }] };

for (const [answers, ready] of [
  [[DONE, FAILED, DONE], 'True InForce'],
  [[FAILED, DONE, FAILED], 'False StatementFailed'],
  [[DONE, 'unreachable', DONE], 'True InForce'],
]) {
  for (const lags of [
    [0, 0, 1],
    [0, 1, 1],
  ]) {
    it(`ends as ${ready} after ${answers[1].done ?? 'no answer'} if the cache lags by ${lags} writes`, async () => {
      await using world = await World.open();
      await world.secret(NAME, { password: 'hunter2hunter2' });
      await world.put(MYSQL_USERS, NAME, { spec: SPEC });
      const stored = () => structuredClone(world.read(MYSQL_USERS, NAME));
      let cached = stored();
      let previous = cached;
      const reconcile = world.userController({
        read: (resource, name) => (resource === MYSQL_USERS ? cached : world.read(resource, name)),
      });
      for (const [index, answer] of answers.entries()) {
        world.answer = () => {
          previous = stored();
          return answer;
        };
        cached = lags[index] === 0 ? stored() : previous;
        // A change of the status alone starts no reconcile, but a conflict does.
        await reconcile('shop/app').catch(async (error) => {
          assert.ok(isConflict(error), error);
          cached = stored();
          await reconcile('shop/app');
        });
      }
      assert.equal(conditionsOf(stored()).Ready, ready);
    });
  }
}

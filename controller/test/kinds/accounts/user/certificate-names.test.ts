import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MYSQL_USERS } from '@radondb/kube/resources';
import { World } from '../world.ts';

const NAME = { namespace: 'shop', name: 'app' };

test('a subject is sent as MySQL compares it, and Ready claims no login', async () => {
  await using world = await World.open();
  await world.secret(NAME, { password: 'a-password' });
  const reconcile = async (tls) => {
    const spec = { clusterRef: { name: 'demo' }, passwordSecretRef: { name: 'app' }, tls };
    await world.put(MYSQL_USERS, NAME, { spec });
    await world.reconcileUser('shop/app');
    const ready = world.read(MYSQL_USERS, NAME).status.conditions.find((it) => it.type === 'Ready');
    return {
      ...world.asked.findLast((it) => it.request.kind === 'ensureAccount').request.tls,
      message: ready.message,
    };
  };
  assert.deepEqual(await reconcile({ subject: 'CN=web,O=Shop', issuer: 'CN=ca' }), {
    ...{ require: 'x509', subject: '/O=Shop/CN=web', issuer: '/CN=ca' },
    message: "MySQL has 'app'@'%' as declared.",
  });
  // An earlier release has admitted this one. The account is still maintained.
  const { subject, message } = await reconcile({ subject: 'O=Shop, CN=web' });
  assert.equal(subject, 'O=Shop, CN=web');
  assert.match(message, /No client can log in: spec\.tls\.subject must be/);
});

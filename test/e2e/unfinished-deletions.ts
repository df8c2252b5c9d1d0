/** The status explains a pod on a dead node, deleted claims and a deleted namespace, and its commands work. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { ok } from '../nodes/operator.ts';
import { type ProductionSample, runOnNodes, until } from './production-sample.ts';
import { say } from './progress.ts';

/** Kubernetes would wait five minutes before it deletes the pod. */
const TOLERATION = {
  key: 'node.kubernetes.io/unreachable',
  operator: 'Exists',
  effect: 'NoExecute',
  tolerationSeconds: 5,
};

async function stalled(shop: ProductionSample, reason: string, text = /./): Promise<string> {
  const { message } = await until(`Stalled has the reason ${reason}`, async () =>
    (await shop.status()).conditions.find(
      (it) => it.type === 'Stalled' && it.reason === reason && text.test(it.message),
    ),
  );
  say(message);
  return message;
}

/** Runs the command that ends the message. */
async function follow(shop: ProductionSample, message: string): Promise<void> {
  const words = message.split(': kubectl ').at(-1).split(' ');
  say(await shop.kubectl(words.map((it) => it.replace(/^'(.*)'$/, '$1'))));
}

async function loseNode(shop: ProductionSample): Promise<void> {
  const { primary } = await shop.status();
  const pod = (await shop.pods()).find(({ name }) => name === primary);
  await shop.nodes.nodes.find(({ place }) => place.name === pod.node).losePower();
  const message = await stalled(shop, 'NodeUnresponsive');
  assert.ok(message.includes(`kubectl taint nodes ${pod.node} `));
  assert.ok((await shop.radondb('status', 'shop').catch(String)).includes('kubectl taint'));
  await follow(shop, message);
  await until('the pod is replaced', async () =>
    (await shop.pods()).some(({ name, uid }) => name === pod.name && uid !== pod.uid),
  );
  // The volumes of these nodes are local.
  await shop.kubectl(['delete', 'pvc', `data-${pod.name}`]);
  await shop.condition('Ready');
  assert.ok((await shop.status()).conditions.every(({ type }) => type !== 'PodsStuck'));
}

async function deleteClaims(shop: ProductionSample): Promise<void> {
  const pods = await shop.pods();
  await shop.kubectl(['delete', 'pvc', '--all', '--wait=false']);
  await follow(shop, await stalled(shop, 'ClaimsTerminating', /data-shop-0, .*data-shop-2/));
  await shop.kubectl(['annotate', 'myc', 'shop', 'radondb.com/restart=now']);
  await until('the restart waits', async () =>
    (await shop.status()).operations?.[0].message.includes('claims are being deleted'),
  );
  await sleep(10_000);
  assert.deepEqual(await shop.pods(), pods);
}

async function deleteNamespace(shop: ProductionSample): Promise<void> {
  const remove = (...more: string[]) => ok(shop.nodes, ['delete', 'namespace', 'shop', ...more]);
  await assert.rejects(remove(), /MysqlCluster "shop" has spec\.deletionProtection/);
  await shop.kubectl([
    'delete',
    'validatingadmissionpolicybinding',
    'radondb-namespace-protection',
  ]);
  await until('the namespace is terminating', () => remove('--wait=false'));
  await stalled(shop, 'NamespaceTerminating');
  await stalled(shop, 'NamespaceTerminating', /No volume claim is left/);
  await shop.patch({ deletionProtection: false });
  await ok(shop.nodes, ['wait', '--for=delete', 'namespace/shop', '--timeout=300s'], 310_000);
}

await runOnNodes({ nodes: 3, withinMs: 1_500_000 }, async (shop) => {
  const pod = { tolerations: [TOLERATION], terminationGracePeriodSeconds: 30 };
  await shop.create({ deletionProtection: true, pod });
  await shop.condition('Ready');
  const login = await shop.login('shop-any');
  await shop.sql(login, 'CREATE TABLE IF NOT EXISTS steady (n INT PRIMARY KEY)');
  await shop.sql(login, 'INSERT IGNORE INTO steady VALUES (1)');
  await loseNode(shop);
  await deleteClaims(shop);
  assert.deepEqual(await shop.sql(login, 'SELECT n FROM steady'), [{ n: 1 }]);
  await deleteNamespace(shop);
  say('the namespace is gone');
});

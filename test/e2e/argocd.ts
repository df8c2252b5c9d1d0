/**
 * Argo CD installs and upgrades the operator, and manages the production sample under writes, with
 * the Applications of docs/guides/gitops.md. Run by long/install/cluster/argocd-pods.test.ts.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { previousVersion } from '../nodes/images.ts';
import { importPrevious, ok } from '../nodes/operator.ts';
import { createConnection } from '../support/mysql/mysql2.ts';
import { Application, startArgoCd } from './gitops/argo-cd.ts';
import { apply, ROOT, sourceOf } from './gitops/tool.ts';
import { type ProductionSample, runOnNodes, until } from './production-sample.ts';
import { say } from './progress.ts';

const PREVIOUS = 'decc9698';
const NAMESPACE = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } };
const USER = {
  apiVersion: 'radondb.com/v1',
  kind: 'MysqlUser',
  metadata: { name: 'reports', annotations: { 'argocd.argoproj.io/sync-wave': '1' } },
  spec: { clusterRef: { name: 'shop' }, grants: [{ schema: 'shop', privileges: ['SELECT'] }] },
};

const sample = (shop: ProductionSample, connections, deletionProtection = true) => ({
  'mysql/production.yaml': shop.manifests((spec) => {
    Object.assign(spec, { deletionProtection, bootstrap: { restore: { optional: true } } });
    spec.mysql.config.max_connections = connections;
  }),
});

/** As a secret manager does, once Argo CD has created the namespace. */
const supplySecret = (shop: ProductionSample) =>
  until('the Secret of the store is supplied', () =>
    apply(shop.nodes, shop.storeSecret()).then(() => true),
  );

const containersOf = async (shop: ProductionSample) =>
  (await shop.pods()).map((it) => it.containerId);

async function upgrade(shop: ProductionSample, operator: Application) {
  const manifest = readFileSync(join(ROOT, 'manifests/install.yaml'), 'utf8');
  await operator.repository.commit({ 'operator/install.yaml': manifest });
  await operator.synced();
  await until('the new controller has reconciled the cluster', async () => {
    const { spec } = await shop.get('statefulset', 'shop');
    return !spec.template.spec.initContainers[0].image.endsWith(':previous');
  });
}

async function change(shop: ProductionSample, application: Application, connections: number) {
  await application.repository.commit(sample(shop, connections));
  await application.synced();
  await shop.hasMaxConnections(connections);
}

async function pruneUser(shop: ProductionSample, application: Application) {
  const { data } = await shop.get('secret', 'reports-mysql');
  const [user, password] = [data.username, data.password].map(atob);
  const login = { ...(await shop.login()), user, password, database: 'shop' };
  await shop.sql(login, 'SELECT 1');
  await application.repository.commit({ 'mysql/reports.yaml': null });
  await application.synced();
  assert.equal(await shop.kubectl(['get', 'myu/reports', '--ignore-not-found']), '');
  await assert.rejects(createConnection(login), { code: 'ER_ACCESS_DENIED_ERROR' });
}

async function failToPruneNamespace(shop: ProductionSample, application: Application, writer) {
  await application.repository.commit({ 'mysql/namespace.yaml': null });
  await application.refused(/MysqlCluster "shop" has spec\.deletionProtection/);
  await writer.writes(50);
  assert.equal((await shop.get('namespace', 'shop')).status.phase, 'Active');
  await application.repository.commit({ 'mysql/namespace.yaml': [NAMESPACE] });
  await application.synced();
}

/** Only the last writes before the deletion can be lost, because they may not be archived yet. */
async function loseNamespace(shop: ProductionSample, application: Application, writer) {
  await application.repository.commit(sample(shop, 700, false));
  await application.synced();
  const [archived, archivedMs] = [writer.acknowledged.at(-1), Date.now()];
  await until(
    'the archive has the writes so far',
    async () => Date.parse((await shop.status()).recoverable.at(-1).to) > archivedMs,
  );
  const { uid } = (await shop.get('namespace', 'shop')).metadata;
  await ok(shop.nodes, ['delete', 'namespace', 'shop', '--wait=false']);
  await until('the namespace is gone', async () => {
    const uids = ['get', 'namespaces', '-o=jsonpath={.items[*].metadata.uid}'];
    return !(await ok(shop.nodes, uids)).includes(uid);
  });
  const last = writer.acknowledged.at(-1);
  // Self-healing retries only the resources that it missed first, and not their namespace.
  await application.syncByHand();
  await supplySecret(shop);
  await shop.condition('Ready');
  await application.synced();
  assert.equal((await shop.status()).restore.phase, 'Restored');
  await writer.writes(50);
  await writer.stop();
  const rows = await shop.sql(await shop.login(), 'SELECT n FROM steady');
  const present = new Set(rows.map(({ n }) => n));
  const lost = writer.acknowledged.filter((n) => !present.has(n));
  const tail = writer.acknowledged.filter((n) => n > archived && n >= lost[0] && n <= last);
  assert.deepEqual(lost, tail);
  say(`${lost.length} of ${writer.acknowledged.length} writes were lost with the namespace`);
}

const prepare = async () => ({
  previous: await previousVersion(PREVIOUS),
  source: await sourceOf('argocd-core'),
});

await runOnNodes(
  { nodes: 3, withinMs: 1_700_000, prepare, installs: false },
  async (shop, { previous, source, images }) => {
    const { nodes } = shop;
    const operator = new Application(nodes, 'radondb-operator');
    const application = new Application(nodes, 'shop-mysql');
    await operator.repository.commit({
      'operator/install.yaml': await importPrevious(nodes, previous),
    });
    for (const archive of images) await nodes.importImages(archive);
    await application.repository.commit({
      'mysql/namespace.yaml': [NAMESPACE],
      'mysql/reports.yaml': [USER],
      ...sample(shop, 500),
    });
    await startArgoCd(nodes, source);
    await operator.create();
    await application.create();
    await operator.synced();
    await supplySecret(shop);
    await application.synced();
    assert.equal((await shop.status()).restore.reason, 'StoreEmpty');
    const writer = await shop.startWriter();
    await shop.condition('BackupRecent');
    const containers = await containersOf(shop);

    await upgrade(shop, operator);
    await change(shop, application, 600);
    await application.repository.commit(sample(shop, 'lots'));
    await application.refused(/denied the request.*max_connections/s);
    // Without `retry.refresh`, Argo CD retries the refused commit for longer than this waits.
    await change(shop, application, 700);
    await pruneUser(shop, application);
    await failToPruneNamespace(shop, application, writer);
    await operator.synced();
    assert.deepEqual(await containersOf(shop), containers);
    await shop.assertStored(writer);

    await loseNamespace(shop, application, writer);
  },
);

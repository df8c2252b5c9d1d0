/** `kubectl radondb site pair` across two contexts, against API servers without an operator. */
import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { MYSQL_CLUSTERS, SECRETS, SERVICES } from '@radondb/kube/resources';
import { LinkKeys } from '../agent/src/ha/sites/keys.ts';
import { runCli } from '../cli/test/run-cli.ts';
import { startApiServer } from '../local-runtime/src/api-server/index.ts';
import { clientOf } from '../local-runtime/src/control-plane/connection.ts';
import { installDefinitions } from '../local-runtime/src/control-plane/definitions.ts';

const SILENT = { debug() {}, info() {}, warn() {}, error() {} };
const CRDS = join(import.meta.dirname, '../manifests/crds');
const at = (name) => ({ namespace: 'default', name });

/** A site whose link Service already has the address of a load balancer. */
async function aSite(t, folder, name) {
  const call = { signal: t.signal };
  const server = await startApiServer({ dataDir: join(folder, name), log: SILENT, ...call });
  const { client, close } = clientOf(server);
  await installDefinitions(client, CRDS, t.signal);
  const spec = { type: 'LoadBalancer', ports: [{ port: 7443 }] };
  const service = { apiVersion: 'v1', kind: 'Service', metadata: at('shop-link'), spec };
  await client.create(SERVICES, service, call);
  const status = { loadBalancer: { ingress: [{ hostname: `${name}.example.com` }] } };
  const patch = { type: 'merge', value: { status } };
  await client.patch(SERVICES, at('shop-link'), patch, { ...call, subresource: 'status' });
  const secret = async (secretName) =>
    Object.fromEntries(
      Object.entries((await client.get(SECRETS, at(secretName), call)).data).map(([key, text]) => [
        key,
        Buffer.from(text, 'base64').toString(),
      ]),
    );
  const shop = async () => (await client.get(MYSQL_CLUSTERS, at('shop'), call)).spec;
  const report = (value) => {
    const change = { type: 'merge', value: { status: value } };
    return client.patch(MYSQL_CLUSTERS, at('shop'), change, { ...call, subresource: 'status' });
  };
  const stop = async () => {
    close();
    await server.close();
  };
  return { name, server, client, call, secret, shop, report, stop };
}

function kubeconfigOf(sites) {
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': 'east',
    clusters: sites.map(({ name, server }) => ({
      name,
      cluster: { server: server.url, 'certificate-authority-data': btoa(server.caPem) },
    })),
    users: sites.map(({ name, server }) => ({ name, user: { token: server.token } })),
    contexts: sites.map(({ name }) => ({ name, context: { cluster: name, user: name } })),
  });
}

/** East has the cluster shop, and west has none. */
async function twoSites(t, spec, status?) {
  const folder = await mkdtemp(join(tmpdir(), 'radondb-pair-'));
  const [east, west] = [await aSite(t, folder, 'east'), await aSite(t, folder, 'west')];
  t.after(async () => {
    await Promise.all([east.stop(), west.stop()]);
    await rm(folder, { recursive: true, force: true });
  });
  const env = { KUBECONFIG: join(folder, 'kubeconfig') };
  await writeFile(env.KUBECONFIG, kubeconfigOf([east, west]));
  const shop = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', metadata: at('shop') };
  await east.client.create(MYSQL_CLUSTERS, { ...shop, spec }, east.call);
  if (status !== undefined) await east.report(status);
  const pairHere = (...more) =>
    runCli(['site', 'pair', 'shop', '--timeout', '1s', ...more], env, { isPlugin: true });
  const pair = (...more) => pairHere('--peer-context', 'west', ...more);
  return { east, west, pair, pairHere };
}

test('pairing creates the standby, matching Secrets and both addresses, and can be repeated', async (t) => {
  const { east, west, pair } = await twoSites(t, { replicas: 5 });
  assert.match((await pair('--peer-site', 'West Coast')).err, /spec\.sites\.self must be a DNS/);
  assert.equal((await east.shop()).sites, undefined);
  // No operator seeds the standby, so the command ends at its timeout.
  assert.match((await pair('--site', 'east', '--peer-site', 'west')).err, /not done after 1 s/);
  const [active, standby] = [await east.shop(), await west.shop()];
  assert.deepEqual(active.sites.peer, { name: 'west', address: 'west.example.com:7443' });
  assert.deepEqual(standby.sites.peer, { name: 'east', address: 'east.example.com:7443' });
  assert.deepEqual([standby.replicas, standby.sites.active], [5, 'east']);
  const passwords = [east, west].map(async (it) => (await it.secret('shop-credentials')).password);
  assert.equal(await passwords[0], await passwords[1]);

  const keyId = async (site) => new LinkKeys(await site.secret('shop-link'), site.name).id;
  const first = await keyId(east);
  assert.match((await pair('--secrets-only')).out, /kept the link Secret/);
  assert.equal(await keyId(west), first);
  const former = [];
  for (let times = 0; times < 2; times += 1) {
    former.unshift((await east.secret('shop-link'))['shared.key']);
    await pair('--secrets-only', '--renew');
  }
  assert.notEqual(await keyId(west), first);
  assert.equal(await keyId(west), await keyId(east));
  for (const site of [east, west])
    assert.equal((await site.secret('shop-link'))['former.keys'], former.join('\n'));
});

test('pairing does not copy a password whose rotation is pending', async (t) => {
  const { east, west, pair } = await twoSites(t, {});
  const run = () => pair('--site', 'east', '--peer-site', 'west', '--secrets-only');
  const data = { password: btoa('old'), 'next-password': btoa('new') };
  const metadata = at('shop-credentials');
  await east.client.create(
    SECRETS,
    { apiVersion: 'v1', kind: 'Secret', metadata, data },
    east.call,
  );
  assert.match((await run()).err, /Waiting for the new.*still pending after 1 s/s);
  await assert.rejects(west.secret('shop-credentials'), /not found/);
  const value = { data: { password: btoa('new'), 'next-password': null } };
  await east.client.patch(SECRETS, metadata, { type: 'merge', value }, east.call);
  assert.equal((await run()).code, 0);
  assert.equal((await west.secret('shop-credentials')).password, 'new');
});

const INTERNAL = { 'example.com/internal': 'true' };
const PROMOTED = {
  self: 'east',
  peer: { name: 'lost', address: 'lost.example.com:7443' },
  secretName: 'shop-link',
  active: 'east',
  term: 2,
  service: { type: 'LoadBalancer', annotations: INTERNAL },
};
const ALONE = { role: 'Active', active: 'east', term: 2, link: 'Down' };
const holding = (...types) => ({
  observedGeneration: 100,
  conditions: types.map((type) => {
    const lastTransitionTime = '2026-11-22T10:00:00Z';
    return { type, status: 'True', reason: 'Yes', message: '', lastTransitionTime };
  }),
});

test('a new standby replaces the name and address of a lost site, and both sites must link', async (t) => {
  const loss = { term: 2, gtids: '', transactions: 0, exact: false };
  const { east, west, pair } = await twoSites(
    t,
    { sites: PROMOTED },
    { sites: { ...ALONE, loss } },
  );
  assert.match((await pair('--peer-site', 'west')).err, /lost has not learned of the promotion/);
  assert.deepEqual((await east.shop()).sites, {
    ...PROMOTED,
    peer: { name: 'west', address: 'west.example.com:7443' },
    waitForPeer: true,
  });
  const { self, active, term, service, waitForPeer } = (await west.shop()).sites;
  assert.equal(waitForPeer, true);
  assert.deepEqual([self, active, term, service], ['west', 'east', 2, PROMOTED.service]);
  await west.report(holding('SiteLinked', 'StandbyCurrent'));
  assert.match((await pair('--peer-site', 'west')).err, /not done after 1 s/);
  await east.report(holding('SiteLinked'));
  assert.equal((await pair('--peer-site', 'west')).out, 'shop: west is the standby of east\n');
});

test('a site that is built again under its name gets a new address and its own annotations', async (t) => {
  const { east, west, pair } = await twoSites(t, { sites: PROMOTED }, { sites: ALONE });
  assert.match((await pair('--service-annotation', 'a')).err, /must be KEY=VALUE/);
  await pair('--service-annotation', 'a=b=c', '--service-annotation', 'd=');
  assert.deepEqual((await east.shop()).sites.peer, {
    name: 'lost',
    address: 'west.example.com:7443',
  });
  assert.deepEqual((await west.shop()).sites.service.annotations, { a: 'b=c', d: '' });
});

test('neither a standby that answers nor the active site of a standby is replaced', async (t) => {
  const linked = { sites: { ...ALONE, link: 'Up' } };
  const { east, pair } = await twoSites(t, { sites: PROMOTED }, linked);
  for (const more of [[], ['--peer-site', 'west'], ['--peer-site', 'west', '--secrets-only']])
    assert.match((await pair(...more)).err, /east is still linked to lost/);
  await east.report({ sites: { ...ALONE, role: 'Standby' } });
  assert.match((await pair('--peer-site', 'west')).err, /shop is still a standby/);
  assert.deepEqual((await east.shop()).sites, PROMOTED);
  await assert.rejects(east.secret('shop-link'), /not found/);
});

test('--secrets-only needs no MysqlCluster at the other site, even while the link is up', async (t) => {
  const { west, pair } = await twoSites(
    t,
    { sites: PROMOTED },
    { sites: { ...ALONE, link: 'Up' } },
  );
  const first = await pair('--secrets-only');
  assert.equal(first.code, 0, first.err);
  assert.match(first.err, /warning: .* the link to lost breaks/);
  assert.ok((await west.secret('shop-credentials')).password);
  assert.equal((await pair('--secrets-only')).err, '');
});

test('a standby elsewhere is not replaced because its location was left out', async (t) => {
  const { east, pairHere } = await twoSites(t, { sites: PROMOTED }, { sites: ALONE });
  const moveTo = (address) => {
    const patch = { type: 'merge', value: { spec: { sites: { peer: { address } } } } };
    return east.client.patch(MYSQL_CLUSTERS, at('shop'), patch, east.call);
  };
  for (const address of ['shop-link.other.svc:7443', '10.0.0.7:7443', PROMOTED.peer.address]) {
    await moveTo(address);
    for (const more of [['--secrets-only'], []])
      assert.match((await pairHere(...more)).err, /select its location with --peer-context/);
  }
  assert.deepEqual((await east.shop()).sites, PROMOTED);
  await assert.rejects(east.secret('shop-link'), /not found/);
  assert.equal((await pairHere('--secrets-only', '--peer-namespace', 'default')).code, 0);
  for (const address of ['lost-link:7443', 'lost-link.default.svc.cluster.local:7443']) {
    await moveTo(address);
    assert.equal((await pairHere('--secrets-only')).code, 0);
  }
});

test('a cluster that has removed its standby continues with its name and term', async (t) => {
  const { east, west, pair } = await twoSites(t, {}, { formerSite: { name: 'east', term: 2 } });
  assert.match((await pair('--site', 'x', '--peer-site', 'west')).err, /is the site east/);
  // The Secrets of an earlier standby are still there.
  await pair('--peer-site', 'lost', '--secrets-only');
  await pair('--peer-site', 'west');
  for (const site of [east, west]) {
    const { self, active, term } = (await site.shop()).sites;
    assert.deepEqual([self, active, term], [site.name, 'east', 2]);
    assert.ok(new LinkKeys(await site.secret('shop-link'), site.name).id);
  }
});

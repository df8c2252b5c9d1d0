/** `kubectl radondb site pair` across two contexts, against API servers without an operator. */
import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { MYSQL_CLUSTERS, SECRETS, SERVICES } from '@radondb/kube/resources';
import { LinkKeys } from '../agent/src/links/keys.ts';
import { startApiServer } from '../box/src/api-server/index.ts';
import { clientOf } from '../box/src/control-plane/connection.ts';
import { installDefinitions } from '../box/src/control-plane/definitions.ts';
import { runCli } from '../cli/test/run-cli.ts';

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
  const stop = async () => {
    close();
    await server.close();
  };
  return { name, server, client, call, secret, shop, stop };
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

test('pairing creates the standby, matching Secrets and both addresses, and can be repeated', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'radondb-pair-'));
  const [east, west] = [await aSite(t, folder, 'east'), await aSite(t, folder, 'west')];
  t.after(async () => {
    await Promise.all([east.stop(), west.stop()]);
    await rm(folder, { recursive: true, force: true });
  });
  const env = { KUBECONFIG: join(folder, 'kubeconfig') };
  await writeFile(env.KUBECONFIG, kubeconfigOf([east, west]));
  const shop = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', metadata: at('shop') };
  await east.client.create(MYSQL_CLUSTERS, { ...shop, spec: { replicas: 5 } }, east.call);
  const pair = (...more) =>
    runCli(['site', 'pair', 'shop', '--peer-context', 'west', '--timeout', '1s', ...more], env, {
      isPlugin: true,
    });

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
  await pair('--secrets-only', '--renew');
  assert.notEqual(await keyId(west), first);
  assert.equal(await keyId(west), await keyId(east));
});

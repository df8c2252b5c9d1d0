/** What a site does with the profile of the other one. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CONFIG_MAPS, SECRETS } from '@radondb/kube/resources';
import { issueAuthority } from '@radondb/kube/x509';
import { aRunningCluster, condition, restarts } from '../support/a-running-cluster.ts';
import { reconcileOnce } from '../support/reconcile-once.ts';
import { dataOf } from '../support/world.ts';

const sites = { self: 'east', peer: { name: 'west' }, secretName: 'link', active: 'east', term: 1 };
const backup = { store: { volume: { claimName: 'backups' } } };
const problem = { reason: 'PeerUnreachable', message: 'Cannot reach west.' };
const DOWN = { problem, peer: null, lag: null, credentialsDiffer: false };
const up = (peerProfile) => ({ ...DOWN, problem: null, peerProfile });
const aCa = async (name) => `${(await issueAuthority(name)).certificate.trim()}\n`;

async function hear(world, link) {
  world.link = link;
  for (let turn = 0; turn < 3; turn += 1) await reconcileOnce(world);
  return world.cluster.status;
}

test("applications get the other site's CAs, and no member trusts them", async () => {
  const world = await aRunningCluster({ sites });
  const bundle = () => dataOf(world.get(CONFIG_MAPS, 'demo-ca-bundle'), 'ca.crt');
  const [own, ofMembers] = [bundle(), world.get(SECRETS, 'demo-tls').data];
  const [first, second] = [await aCa('first'), await aCa('second')];
  const damaged = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';
  await hear(world, up({ ca: `${first}a comment\n${damaged}` }));
  assert.equal(bundle(), own + first);
  assert.equal(dataOf(world.get(SECRETS, 'demo-credentials'), 'ca.crt'), own + first);
  await hear(world, up({ ca: second }));
  assert.equal(bundle(), own + second);
  await hear(world, DOWN);
  assert.equal(bundle(), own + second);
  assert.deepEqual(world.get(SECRETS, 'demo-tls').data, ofMembers);
  assert.deepEqual(restarts(world), []);
  world.spec({ sites: null });
  await hear(world, undefined);
  assert.equal(bundle(), own);
});

test('a DNS name of only one site is reported', async () => {
  const tls = { extraNames: ['db.example.com', '192.0.2.1'] };
  const world = await aRunningCluster({ sites, tls });
  const config = JSON.parse(dataOf(world.get(CONFIG_MAPS, 'demo-config'), 'cluster.json'));
  assert.deepEqual(config.sites.extraNames, tls.extraNames);
  const state = async (link) => condition(await hear(world, link), 'SiteCertificatesMatch');
  assert.equal(await state(up({ extraNames: [] })), 'False ExtraNamesDiffer');
  assert.equal(await state(DOWN), 'False ExtraNamesDiffer');
  assert.equal(await state(up({ extraNames: ['192.0.2.2', 'db.example.com'] })), undefined);
});

test('both sites report that only one has backups, also when the other one is lost', async () => {
  for (const [spec, reason] of [
    [{ backup }, 'PeerHasNoBackups'],
    [{}, 'SiteHasNoBackups'],
  ]) {
    const world = await aRunningCluster({ sites, ...spec });
    const state = async (link) => condition(await hear(world, link), 'SiteBackupsMatch');
    const hasBackups = 'backup' in spec;
    assert.equal(await state(up({ hasBackups })), undefined);
    assert.equal(await state(up({ hasBackups: !hasBackups })), `False ${reason}`);
    assert.equal(await state(DOWN), `False ${reason}`);
    world.spec({ backup: hasBackups ? null : backup });
    assert.equal(await state(DOWN), undefined);
  }
});

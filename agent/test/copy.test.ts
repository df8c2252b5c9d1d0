import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { whyCopied } from '../src/ha/copy/copied-pod.ts';
import { isTakenOver, requireOwnVolume } from '../src/ha/copy/copied-volume.ts';

const home = { namespace: 'shop', uid: 'namespace-1' };

test('a pod counts as a copy only on evidence', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'radondb-token-'));
  t.after(() => rmSync(folder, { recursive: true }));
  // Without ca.crt, every call to the API server fails.
  const pod = { namespace: 'shop', serviceAccountFolder: folder, apiServer: { host: '127.0.0.1' } };
  const config = { home, serviceAccountUid: 'account-1' };
  const mount = (uid) => {
    const claims = JSON.stringify({ 'kubernetes.io': { serviceaccount: { uid } } });
    writeFileSync(join(folder, 'token'), `head.${Buffer.from(claims).toString('base64url')}.sig`);
  };
  assert.equal(await whyCopied(config, pod), null);
  assert.match(await whyCopied(config, { ...pod, namespace: 'staging' }), /namespace shop/);
  mount('account-1');
  assert.equal(await whyCopied(config, pod), null);
  mount('account-2');
  assert.match(await whyCopied(config, pod), /another ServiceAccount/);
  assert.equal(await whyCopied({ home }, pod), null);
});

test('a volume of another home or cluster is used only after a separation', () => {
  const cluster = { clusterId: 'own.1', clusterName: 'demo', home };
  const own = { member: 'demo-0', clusterId: 'own' };
  const foreign = { ...own, clusterId: 'other.2' };
  requireOwnVolume(own, 'demo-0', cluster);
  for (const record of [foreign, { ...own, home: { ...home, uid: 'namespace-2' } }])
    assert.throws(() => requireOwnVolume(record, 'demo-0', cluster), /--id own.1 --new-timeline/);
  const separated = { ...cluster, separation: { formerIds: ['other'] } };
  assert.equal(isTakenOver(foreign, 'demo-0', separated), true);
  assert.equal(isTakenOver(foreign, 'demo-1', separated), false);
  assert.equal(isTakenOver(foreign, 'demo-0', cluster), false);
});

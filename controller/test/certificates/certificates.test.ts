import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite, test } from 'node:test';
import { AUTHORITY_LIFETIME_MS } from '@radondb/kube/x509';
import {
  type CertificateSecrets,
  certificatesDigest,
  LEAF_LIFETIME_MS,
  planCertificates,
  renewCertificates,
} from '../../src/certificates/certificates.ts';
import { isUpToDate } from '../../src/certificates/decide.ts';
import { memberLeaf } from '../../src/certificates/names.ts';

const NOW = Date.UTC(2026, 10, 22);
const DAY_MS = 86_400_000;
const CLUSTER = { name: 'demo', namespace: 'shop', members: ['demo-0', 'demo-1'] };
const NONE: CertificateSecrets = { authority: {}, members: {} };

const plan = (secrets: CertificateSecrets, ms: number, isSettled = true) =>
  planCertificates(CLUSTER, secrets, { ms, isSettled });

async function next(secrets: CertificateSecrets, ms: number, isSettled = true) {
  const decision = plan(secrets, ms, isSettled);
  return { decision, secrets: await renewCertificates(CLUSTER, secrets, decision, ms) };
}

/** OpenSSL tries only the first CA of a name, and in strict mode requires key identifiers. */
function trusts(bundle: string, certificate: string, atMs: number, isStrict = true): boolean {
  const folder = mkdtempSync(join(tmpdir(), 'radondb-bundle-'));
  const file = join(folder, 'ca.crt');
  writeFileSync(file, bundle);
  const time = String(Math.floor(atMs / 1_000));
  const args = [
    'verify',
    ...(isStrict ? ['-x509_strict'] : []),
    '-purpose',
    'sslserver',
    '-attime',
    time,
    '-CAfile',
    file,
  ];
  const { status } = spawnSync('openssl', args, { input: certificate });
  rmSync(folder, { recursive: true });
  return status === 0;
}

suite('certificates of a cluster', () => {
  test('are all issued in one step', async () => {
    const { secrets, decision } = await next(NONE, NOW);
    assert.equal(decision.authority, 'make');
    assert.ok(isUpToDate(plan(secrets, NOW)));
    const member = new X509Certificate(secrets.members['demo-1.crt'] ?? '');
    assert.equal(member.subject, 'CN=member/demo-1');
    for (const name of [
      'demo-1',
      'demo-1.demo-members.shop.svc',
      'demo-primary.shop.svc',
      'demo-primary.shop.svc.cluster.local',
      'localhost',
    ])
      assert.equal(member.checkHost(name), name);
    const operator = new X509Certificate(secrets.authority['operator.crt'] ?? '');
    assert.equal(operator.subject, 'CN=operator/controller');
    assert.ok(operator.verify(new X509Certificate(secrets.authority['ca.crt'] ?? '').publicKey));
  });

  test("the authority's key is in no Secret that a pod mounts", async () => {
    const { secrets } = await next(NONE, NOW);
    const keys = Object.entries(secrets.members).map(([, text]) => text);
    assert.ok(keys.every((text) => text !== secrets.authority['ca.key']));
    assert.deepEqual(Object.keys(secrets.members).sort(), [
      'ca.crt',
      'demo-0.crt',
      'demo-0.key',
      'demo-1.crt',
      'demo-1.key',
      'mysql-ca.crt',
      'revision',
    ]);
  });

  test('a leaf is renewed when a third of its life is left, under the same authority', async () => {
    const { secrets } = await next(NONE, NOW);
    assert.ok(isUpToDate(plan(secrets, NOW + LEAF_LIFETIME_MS * 0.6)));
    const later = NOW + LEAF_LIFETIME_MS * 0.7;
    const renewed = await next(secrets, later);
    assert.equal(renewed.decision.authority, 'keep');
    assert.equal(renewed.decision.leaves.length, 3);
    assert.ok(isUpToDate(plan(renewed.secrets, later)));
    assert.notEqual(
      certificatesDigest(renewed.secrets.members),
      certificatesDigest(secrets.members),
    );
  });

  test('a missing or damaged leaf is reissued, and the others are kept', async () => {
    const { secrets } = await next(NONE, NOW);
    for (const members of [
      { ...secrets.members, 'demo-0.crt': 'damaged' },
      { ...secrets.members, 'demo-0.key': undefined as unknown as string },
    ]) {
      const { decision, secrets: mended } = await next({ ...secrets, members }, NOW);
      assert.deepEqual(decision.leaves, [memberLeaf(CLUSTER, 'demo-0')]);
      assert.equal(mended.members['demo-1.crt'], secrets.members['demo-1.crt']);
    }
  });

  test('a CA is replaced in three steps, each after all pods have loaded the previous one', async () => {
    let { secrets } = await next(NONE, NOW);
    let late = NOW + AUTHORITY_LIFETIME_MS * 0.67;
    ({ secrets } = await next(secrets, NOW + AUTHORITY_LIFETIME_MS * 0.66));
    const first = secrets.members['demo-0.crt'] ?? '';
    const steps: string[] = [];
    for (let turn = 0; turn < 6; turn += 1) {
      const waiting = plan(secrets, late, false);
      if (steps.length > 0) assert.equal(waiting.authority, 'keep', 'it waits for the pods');
      const step = await next(secrets, late);
      if (isUpToDate(step.decision)) break;
      const before = secrets.members;
      secrets = step.secrets;
      steps.push(step.decision.authority);
      if (step.decision.authority === 'add-next') {
        assert.ok(isUpToDate(plan(secrets, late + 29 * DAY_MS)), 'clients get time to trust it');
        late += 30 * DAY_MS;
      }
      // Members load the files at different times, and must trust each other meanwhile.
      const [was = '', is = ''] = [before['demo-0.crt'], secrets.members['demo-0.crt']];
      const [old = '', fresh = ''] = [before['ca.crt'], secrets.members['ca.crt']];
      assert.ok(trusts(old, is, late) && trusts(fresh, was, late), step.decision.authority);
    }
    assert.deepEqual(steps, ['add-next', 'promote-next', 'drop-old']);
    assert.ok(
      !trusts(secrets.members['ca.crt'] ?? '', first, late),
      'the old authority is forgotten',
    );
    assert.deepEqual(Object.keys(secrets.authority).sort(), [
      'ca.crt',
      'ca.key',
      'operator.crt',
      'operator.key',
      'pod-revision',
    ]);
  });

  test('a CA without key identifiers is kept, and is trusted beside its successor', async () => {
    const request =
      'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650 -keyout -';
    const without = ['subject', 'authority'].flatMap((it) => [
      '-addext',
      `${it}KeyIdentifier=none`,
    ]);
    const args = [...request.split(' '), '-subj', '/CN=shop\\/demo', ...without];
    const [key, ca] = String(spawnSync('openssl', args).stdout).split(/(?=-----BEGIN CERT)/);
    const ms = Date.now() + 1_000;
    let { secrets } = await next({ authority: { 'ca.key': key, 'ca.crt': ca }, members: {} }, ms);
    assert.equal(secrets.authority['ca.crt'], ca);
    assert.ok(!trusts(ca, secrets.members['demo-0.crt'], ms), 'it is not strictly valid');
    const now = { ms, isSettled: true, rotation: { id: 'one', overlapMs: 0 } };
    for (const step of ['add-next', 'promote-next', 'drop-old']) {
      const before = secrets.members;
      const decision = planCertificates(CLUSTER, secrets, now);
      assert.equal(decision.authority, step);
      secrets = await renewCertificates(CLUSTER, secrets, decision, ms);
      assert.ok(trusts(before['ca.crt'], secrets.members['demo-0.crt'], ms, false), step);
      assert.ok(trusts(secrets.members['ca.crt'], before['demo-0.crt'], ms, false), step);
    }
    assert.ok(trusts(secrets.members['ca.crt'], secrets.members['demo-0.crt'], ms));
  });

  test('recover from a controller that stops between writing the two Secrets', async () => {
    let { secrets } = await next(NONE, NOW);
    const half: CertificateSecrets = { authority: secrets.authority, members: {} };
    ({ secrets } = await next(half, NOW));
    assert.ok(isUpToDate(plan(secrets, NOW)));
    assert.equal(secrets.authority['ca.crt'], half.authority['ca.crt']);
  });
});

test('clusters get their certificates one at a time, and none after the lease is lost', async () => {
  const lease = new AbortController();
  const renewals = Array.from({ length: 12 }, () =>
    renewCertificates(CLUSTER, NONE, plan(NONE, NOW), NOW, { signal: lease.signal }),
  );
  const settled = Promise.allSettled(renewals);
  await renewals[0];
  lease.abort();
  const issued = (await settled).filter(({ status }) => status === 'fulfilled');
  // The second one may already have begun.
  assert.ok(issued.length <= 2, `${issued.length} clusters got certificates`);
});

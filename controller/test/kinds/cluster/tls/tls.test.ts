/** Certificates change one step after the members have loaded the previous one. */
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { suite, test } from 'node:test';
import { CONFIG_MAPS, SECRETS } from '@radondb/kube/resources';
import { issueAuthority, issueLeaf } from '@radondb/kube/x509';
import type { Plan } from '../../../../src/kinds/cluster/actions.ts';
import { CERTIFICATES } from '../../../../src/kinds/cluster/tls/source.ts';
import {
  aRunningCluster,
  ask,
  condition,
  operations,
  restarts,
} from '../support/a-running-cluster.ts';
import { reconcileOnce } from '../support/reconcile-once.ts';
import { at, dataOf, type World } from '../support/world.ts';

const DAY_MS = 86_400_000;
const NAMES = ['primary', 'replicas', 'any'].map((it) => `demo-${it}.shop.svc`);

const file = (world: World, key: string): string | undefined =>
  at(world.get(SECRETS, 'demo-tls'), 'data', key) && dataOf(world.get(SECRETS, 'demo-tls'), key);
const count = (bundle: string): number => bundle.match(/BEGIN CERTIFICATE/g).length;

/** Reconciles several times. Before each, all members but `except` load what is mounted. */
async function run(world: World, except?: string) {
  let plan: Plan;
  for (let turn = 0; turn < 8; turn += 1) {
    const config = JSON.parse(dataOf(world.get(CONFIG_MAPS, 'demo-config'), 'cluster.json'));
    const loaded = { revision: file(world, 'revision'), required: config.requireTls === true };
    for (const member of world.running()) if (member !== except) world.tls?.set(member, loaded);
    plan = await reconcileOnce(world);
    world.settle();
  }
  const message = plan.status.conditions.find(({ type }) => type === 'CertificatesReady')?.message;
  return { state: condition(plan.status, 'CertificatesReady'), message };
}

async function aCluster(spec = {}): Promise<World> {
  const world = await aRunningCluster(spec);
  world.tls = new Map();
  await run(world);
  return world;
}

async function provide(world: World, { name = 'ours', days = 90, names = NAMES, more = {} } = {}) {
  const authority = await issueAuthority(`CA ${Math.random()}`, {
    notBeforeMs: 0,
    notAfterMs: 4e12,
  });
  // The handshake that checks it uses the real clock.
  const fromMs = days > 0 ? Math.max(Date.now(), world.nowMs) : world.nowMs;
  const validity = { notBeforeMs: 0, notAfterMs: fromMs + days * DAY_MS };
  const { certificate, key } = await issueLeaf(authority, 'db', names, { validity });
  const texts = {
    'tls.crt': certificate,
    'tls.key': key,
    'ca.crt': authority.certificate,
    ...more,
  };
  const data = Object.fromEntries(Object.entries(texts).map(([k, v]) => [k, btoa(v)]));
  world.put(SECRETS, { apiVersion: 'v1', kind: 'Secret', metadata: { name }, data });
  return { ...texts, notAfterMs: validity.notAfterMs };
}

suite("the operator's certificates", () => {
  test('applications get a bundle without keys, and the address of the proxies', async () => {
    const world = await aCluster();
    const bundle = `${file(world, 'ca.crt')}\n`;
    assert.deepEqual(world.get(CONFIG_MAPS, 'demo-ca-bundle').data, { 'ca.crt': bundle });
    const credentials = world.get(SECRETS, 'demo-credentials');
    assert.equal(dataOf(credentials, 'ca.crt'), bundle);
    assert.equal(dataOf(credentials, 'any-host'), 'demo-any.shop.svc');
  });

  for (const [what, spec] of [
    ['running', {}],
    ['paused', { paused: true }],
    ['stalled', { replicas: 'many', tls: { extraNames: 7 } }],
  ])
    test(`are renewed without a restart while the cluster is ${what}`, async () => {
      const world = await aCluster({ tls: { extraNames: ['db.example.com', '2001:DB8:0::1'] } });
      const before = file(world, 'demo-0.crt');
      world.spec(spec);
      world.nowMs += 250 * DAY_MS;
      assert.equal((await run(world)).state, 'True CertificatesCurrent');
      assert.notEqual(file(world, 'demo-0.crt'), before);
      const renewed = new X509Certificate(file(world, 'demo-0.crt'));
      assert.ok(renewed.checkHost('db.example.com') && renewed.checkIP('2001:db8::1'));
      assert.deepEqual(restarts(world), []);
    });

  test('a removed name and a deleted Secret restart nothing', async () => {
    const world = await aCluster({ tls: { extraNames: ['db.example.com'] } });
    world.spec({ tls: null });
    assert.equal((await run(world)).state, undefined);
    assert.ok(!new X509Certificate(file(world, 'demo-0.crt')).checkHost('db.example.com'));
    world.remove(SECRETS, 'demo-tls');
    await run(world);
    assert.ok(file(world, 'demo-0.crt'));
    assert.deepEqual(restarts(world), []);
  });

  test('a rotation waits for every member and for the overlap', async () => {
    const world = await aCluster();
    const [old, leaf] = [file(world, 'ca.crt'), file(world, 'demo-0.crt')];
    ask(world, 'rotate-ca', 'one overlap=1h');
    assert.match((await run(world, 'demo-2')).message, /Step 1 of 3: waiting for demo-2/);
    assert.match((await run(world)).message, /Clients must load it before/);
    assert.equal(count(dataOf(world.get(CONFIG_MAPS, 'demo-ca-bundle'), 'ca.crt')), 2);
    assert.equal(file(world, 'demo-0.crt'), leaf);
    ask(world, 'switchover', 'meanwhile');
    world.nowMs += 3_600_000;
    assert.match((await run(world, 'demo-1')).message, /Step 2 of 3: waiting for demo-1/);
    assert.ok(file(world, 'ca.crt').includes(old));
    await run(world);
    assert.deepEqual(
      operations(world).map(({ state }) => state),
      ['Done', 'Done'],
    );
    assert.equal(count(file(world, 'ca.crt')), 1);
    assert.notEqual(file(world, 'ca.crt'), old);
    assert.deepEqual(restarts(world), ['switchover from demo-0']);
  });

  test('a rotation survives a controller that stops between its two writes', async () => {
    const world = await aCluster();
    ask(world, 'rotate-ca', 'one overlap=0s');
    for (let turn = 0; turn < 12; turn += 1) {
      const before = { ca: file(world, 'ca.crt'), leaf: file(world, 'demo-0.crt') };
      for (const member of world.running())
        world.tls.set(member, { revision: file(world, 'revision'), required: false });
      await reconcileOnce(world, 1);
      await reconcileOnce(world);
      const isSigned = (leaf, bundle) =>
        bundle
          .split(/(?=-----BEGIN)/)
          .some((ca) => new X509Certificate(leaf).verify(new X509Certificate(ca).publicKey));
      assert.ok(isSigned(before.leaf, file(world, 'ca.crt')));
      assert.ok(isSigned(file(world, 'demo-0.crt'), before.ca));
    }
    assert.equal(operations(world)[0].state, 'Done');
  });
});

suite("a user's certificate", () => {
  test('is served only after all members trust its CA, and never joins ca.crt', async () => {
    const world = await aCluster();
    const ours = file(world, 'ca.crt');
    const first = await provide(world);
    world.spec({ tls: { mode: 'required', secretName: 'ours' } });
    assert.equal((await run(world, 'demo-1')).state, 'False ApplyingTls');
    assert.ok(file(world, 'mysql-ca.crt').includes(first['ca.crt']));
    assert.equal(file(world, 'server.crt'), undefined);
    assert.equal((await run(world)).state, 'True CertificatesCurrent');
    assert.equal(file(world, 'server.crt'), first['tls.crt']);

    world.spec({ paused: true });
    const second = await provide(world);
    await run(world, 'demo-1');
    assert.equal(file(world, 'server.crt'), first['tls.crt']);
    await run(world);
    assert.equal(file(world, 'server.crt'), second['tls.crt']);
    assert.equal(file(world, 'mysql-ca.crt'), `${ours}\n${second['ca.crt']}`);
    assert.equal(file(world, 'ca.crt'), ours);

    world.spec({ paused: false, tls: null });
    await run(world);
    assert.deepEqual(
      [file(world, 'server.key'), count(file(world, 'mysql-ca.crt'))],
      [undefined, 1],
    );
    assert.deepEqual(restarts(world), []);
  });

  test('stays in use while the Secret is unusable, until it expires itself', async () => {
    const world = await aCluster({ tls: { secretName: 'ours' } });
    assert.equal((await run(world)).state, 'False CertificateSecretNotFound');
    const good = await provide(world);
    await run(world);
    for (const [reason, text, spoil] of [
      ['CertificateExpired', /expired at/, () => provide(world, { days: -1 })],
      [
        'CertificateKeyMismatch',
        /tls\.key/,
        () => provide(world, { more: { 'tls.key': good['tls.key'] } }),
      ],
      [
        'CertificateNameMissing',
        /demo-any\.shop\.svc/,
        () => provide(world, { names: NAMES.slice(0, 2) }),
      ],
      [
        'CertificateInvalid',
        /root CA/,
        () => provide(world, { more: { 'ca.crt': good['ca.crt'] } }),
      ],
      [
        'CertificateSecretNotFound',
        /ours does not exist/,
        async () => world.remove(SECRETS, 'ours'),
      ],
    ]) {
      await spoil();
      const { state, message } = await run(world);
      assert.equal(state, `False ${reason}`);
      assert.match(message, text);
      assert.equal(file(world, 'server.crt'), good['tls.crt']);
    }
    world.nowMs = good.notAfterMs - 60_000;
    assert.match((await run(world)).message, /of the operator's CA/);
    assert.equal(file(world, 'server.crt'), undefined);
  });

  test('is requested from cert-manager, whose answer the condition repeats', async () => {
    const issuerRef = { name: 'company', kind: 'ClusterIssuer' };
    const world = await aCluster({ tls: { certManager: { issuerRef }, extraNames: ['10.0.0.7'] } });
    const { spec } = world.get(CERTIFICATES, 'demo-server-certificate');
    assert.deepEqual([spec.issuerRef, spec.ipAddresses], [issuerRef, ['10.0.0.7']]);
    // A Vault role requires a common name by default.
    assert.equal(spec.commonName, 'demo-primary');
    assert.ok(spec.dnsNames.includes(spec.commonName));
    const conditions = [{ type: 'Ready', status: 'False', message: 'Issuer not found' }];
    world.edit(CERTIFICATES, 'demo-server-certificate', { status: { conditions } });
    assert.match((await run(world)).message, /Issuer not found/);
    const names = [...spec.dnsNames, ...spec.ipAddresses];
    const issued = await provide(world, { name: spec.secretName, names });
    assert.equal((await run(world)).state, 'True CertificatesCurrent');
    assert.equal(file(world, 'server.crt'), issued['tls.crt']);
  });
});

suite('the name of the binlog endpoint', () => {
  const [ON, HOST] = [{ binlog: { endpoint: true } }, 'demo-binlog.shop.svc'];

  test("is in the operator's certificates only while the endpoint is enabled", async () => {
    const world = await aCluster();
    for (const endpoint of [true, false]) {
      world.spec({ binlog: { endpoint } });
      await run(world);
      const found = new X509Certificate(file(world, 'demo-1.crt')).checkHost(HOST);
      assert.equal(found !== undefined, endpoint);
    }
    assert.deepEqual(restarts(world), []);
  });

  test('is requested from cert-manager', async () => {
    const world = await aCluster({ tls: { certManager: { issuerRef: { name: 'corporate' } } } });
    const names = () => world.get(CERTIFICATES, 'demo-server-certificate').spec.dnsNames;
    assert.ok(!names().includes(HOST));
    world.spec(ON);
    await run(world);
    assert.ok(names().includes(HOST));
  });

  test("is reported if a user's certificate lacks it, and that certificate is served", async () => {
    const world = await aCluster(ON);
    const given = await provide(world);
    world.spec({ tls: { secretName: 'ours' } });
    const { state, message } = await run(world);
    assert.equal(state, 'False CertificateNameMissing');
    assert.match(
      message,
      /Secret ours is not valid for demo-binlog\.shop\.svc, so binlog consumers/,
    );
    assert.equal(file(world, 'server.crt').trim(), given['tls.crt'].trim());
    await provide(world, { names: [...NAMES, HOST] });
    assert.equal((await run(world)).state, 'True CertificatesCurrent');
  });
});

test('CertificatesReady is not true for certificates that silent members have never confirmed', async () => {
  const world = await aCluster({ tls: { mode: 'required' } });
  const usual = world.report.bind(world);
  const withSilent = async (...silent: string[]) => {
    world.report = (member) => (silent.includes(member) ? null : usual(member));
    return await run(world);
  };
  assert.equal((await withSilent('demo-2')).state, 'True CertificatesCurrent');
  const all = await withSilent('demo-0', 'demo-1', 'demo-2');
  assert.equal(all.state, 'Unknown CertificatesUnconfirmed');
  assert.match((await withSilent('demo-1', 'demo-2')).message, /from demo-1, demo-2, /);
  assert.equal((await withSilent()).state, 'True CertificatesCurrent');
});

/** Every state on the way to a renewed certificate works, judged by real TLS handshakes. */
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { duplexPair } from 'node:stream';
import { suite, test } from 'node:test';
import { connect, createSecureContext, TLSSocket } from 'node:tls';
import { CONFIG_MAPS, SECRETS } from '@radondb/kube/resources';
import * as fc from 'fast-check';
import {
  corporateCertificate,
  plainCertificate,
} from '../../../../../test/support/corporate-ca.ts';
import { ask, condition, operations, restarts } from '../support/a-running-cluster.ts';
import { converge, reconcileOnce } from '../support/reconcile-once.ts';
import { dataOf, World } from '../support/world.ts';

type Texts = Readonly<Record<string, string>>;

const NAMES = ['primary', 'replicas', 'any'].map((it) => `demo-${it}.shop.svc`);
const CURRENT = 'True CertificatesCurrent';
const mapValues = (texts: Texts, change: (text: string) => string): Texts =>
  Object.fromEntries(Object.entries(texts).map(([key, text]) => [key, change(text)]));
const expiryOf = (certificate: string): Date => new X509Certificate(certificate).validToDate;
const aRoot = (hasKeyIds = false) =>
  plainCertificate([], { subject: '/CN=Root', isCa: true, hasKeyIds, days: 400 });
const ofNewRoot = (hasKeyIds = false) =>
  plainCertificate(NAMES, { issuer: aRoot(hasKeyIds), hasKeyIds });

const handshakes = new Map<string, Promise<boolean>>();

function verifies(ca: string, files: Texts): Promise<boolean> {
  const name = 'server.crt' in files ? 'server' : 'demo-0';
  const [cert, key] = [files[`${name}.crt`], files[`${name}.key`]];
  return handshakes.getOrInsertComputed(`${ca}|${cert}`, () => handshake(ca, cert, key));
}

function handshake(ca: string, cert: string, key: string): Promise<boolean> {
  const secureContext = createSecureContext({ cert, key });
  const [near, far] = duplexPair();
  const server = new TLSSocket(far, { isServer: true, secureContext }).on('error', () => {});
  const client = connect({ socket: near, ca, checkServerIdentity: () => undefined });
  return new Promise<boolean>((resolve) => {
    client.on('error', () => resolve(false)).on('secureConnect', () => resolve(true));
  }).finally(() => [client, server].map((it) => it.destroy()));
}

/** A cluster whose members load their files as mysqld does. */
class Cluster {
  readonly world: World;
  readonly loaded = new Map<string, Texts>();
  /** Members whose mounted files do not change. */
  late: readonly string[] = [];
  refuses = (_member: string, _files: Texts): boolean => false;
  /** Whether the members behave like those of 0.6.0, and the published state may be broken. */
  isStuck = false;
  readonly served: (string | undefined)[] = [];

  constructor(world: World) {
    this.world = world;
    world.tls = new Map();
  }

  static async with(secret: Texts, spec = {}): Promise<Cluster> {
    const world = new World({ tls: { secretName: 'ours' }, ...spec });
    // Handshakes and the openssl command use the real clock.
    world.nowMs = Date.now() + 600_000;
    await converge(world);
    world.writes.length = 0;
    const cluster = new Cluster(world);
    cluster.provide(secret);
    await cluster.run(5);
    return cluster;
  }

  get files(): Texts {
    return mapValues(this.world.get(SECRETS, 'demo-tls').data, atob);
  }

  provide(texts: Texts): void {
    const data = mapValues(texts, btoa);
    this.world.put(SECRETS, { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'ours' }, data });
  }

  async #load(member: string): Promise<void> {
    const { files } = this;
    const isRefused =
      this.refuses(member, files) || !(await verifies(files['mysql-ca.crt'], files));
    if (!isRefused) this.loaded.set(member, files);
    const inUse = this.loaded.get(member);
    const expires = expiryOf(inUse['server.crt'] ?? inUse['demo-0.crt']).toISOString();
    const refused = { revision: files['revision'], cause: 'ee key too small' };
    const more = this.isStuck ? {} : { expires, ...(isRefused && { refused }) };
    this.world.tls.set(member, { revision: inUse['revision'], required: false, ...more });
  }

  /** After each turn, every member must be able to replicate from every other, and to restart. */
  async run(turns = 12, secondsPerTurn = 30) {
    const { world } = this;
    for (let turn = 0; turn < turns; turn += 1) {
      for (const member of world.running())
        if (!this.late.includes(member)) await this.#load(member);
      await reconcileOnce(world);
      world.settle();
      world.nowMs += secondsPerTurn * 1_000;
      const { files } = this;
      if (this.served.at(-1) !== files['server.crt']) this.served.push(files['server.crt']);
      const states = new Map([files, ...this.loaded.values()].map((it) => [it['revision'], it]));
      for (const replica of this.isStuck ? [] : states.values())
        for (const primary of states.values())
          assert.ok(await verifies(replica['mysql-ca.crt'], primary), `turn ${turn}`);
    }
    const { status } = world.cluster;
    const { message } = status.conditions.find(({ type }) => type === 'CertificatesReady');
    return { state: condition(status, 'CertificatesReady'), message };
  }
}

suite('a renewal', () => {
  for (const [what, issue] of [
    ['a self-signed certificate', () => plainCertificate(NAMES)],
    ['a root of the same name without key identifiers', () => ofNewRoot()],
  ] as const)
    test(`of ${what} goes through the operator's certificate`, async () => {
      const all = [issue(), issue(), issue()];
      const cluster = await Cluster.with(all[0]);
      for (const next of all.slice(1)) {
        cluster.provide(next);
        assert.equal((await cluster.run()).state, CURRENT);
      }
      const [first, second, third] = all.map((it) => it['tls.crt']);
      assert.deepEqual(cluster.served, [first, undefined, second, undefined, third]);
      assert.deepEqual(restarts(cluster.world), []);
    });

  test('with key identifiers is direct, although the roots have the same name', async () => {
    const all = [ofNewRoot(true), ofNewRoot(true)];
    const cluster = await Cluster.with(all[0]);
    cluster.provide(all[1]);
    assert.equal((await cluster.run()).state, CURRENT);
    assert.deepEqual(cluster.served, [all[0]['tls.crt'], all[1]['tls.crt']]);
  });

  test('leaves applications two minutes to get the replaced root, and says so', async () => {
    const cluster = await Cluster.with(plainCertificate(NAMES));
    const next = plainCertificate(NAMES);
    cluster.provide(next);
    const { state, message } = await cluster.run(11, 10);
    assert.equal(state, 'False ApplyingTls');
    assert.match(message, /same name.*operator's CA/);
    const bundle = dataOf(cluster.world.get(CONFIG_MAPS, 'demo-ca-bundle'), 'ca.crt');
    assert.ok(bundle.includes(next['ca.crt']));
    assert.equal(cluster.files['server.crt'], undefined);
  });

  test('works if ca.crt keeps the previous root of the same name in first place', async () => {
    const [first, second] = [plainCertificate(NAMES), plainCertificate(NAMES)];
    const both = { 'ca.crt': first['ca.crt'] + second['ca.crt'] };
    const cluster = await Cluster.with({ ...first, ...both });
    cluster.provide({ ...second, ...both });
    assert.equal((await cluster.run()).state, CURRENT);
    assert.equal(cluster.files['server.crt'], second['tls.crt']);
  });

  test('that waits for a member keeps the previous certificate only until it expires', async () => {
    const names = [...NAMES, 'db.example.com'];
    for (const issue of [plainCertificate, corporateCertificate]) {
      const first = plainCertificate(names, { days: 10 });
      const cluster = await Cluster.with(first);
      cluster.late = ['demo-2'];
      cluster.world.spec({ tls: { secretName: 'ours', extraNames: ['db.example.com'] } });
      await cluster.run(2);
      cluster.provide(issue(names));
      assert.match((await cluster.run(4)).message, /Waiting for demo-2/);
      assert.equal(cluster.files['server.crt'], first['tls.crt']);
      cluster.world.nowMs = expiryOf(first['tls.crt']).getTime() - 150_000;
      const { state, message } = await cluster.run(3);
      assert.equal(cluster.files['server.crt'], undefined);
      assert.equal(state, 'False CertificateExpired');
      assert.match(message, /^demo-2 still presents/);
    }
  });

  test('passes only through working states, whatever is provided and whoever is late', async () => {
    const root = aRoot();
    const selfSigned = [{}, {}, { isCa: true }, { hasKeyIds: true }, { subject: '/CN=Root' }];
    const secrets = [
      ...selfSigned.map((it) => plainCertificate(NAMES, it)),
      ...[root, root].map((issuer) => plainCertificate(NAMES, { issuer })),
      ...[false, true, true].map(ofNewRoot),
    ];
    const usable = fc.nat(secrets.length - 1);
    const step = fc.record({
      index: usable,
      otherRoot: fc.option(usable, { freq: 2 }),
      hasKey: fc.constantFrom(true, true, true, false),
      late: fc.subarray(['demo-1', 'demo-2'], { maxLength: 1 }),
      turns: fc.integer({ min: 1, max: 5 }),
    });
    const property = fc.asyncProperty(
      fc.array(step, { minLength: 5, maxLength: 5 }),
      usable,
      async (steps, last) => {
        const cluster = await Cluster.with(secrets[0]);
        for (const { index, otherRoot, hasKey, late, turns } of steps) {
          const ca = (secrets[otherRoot]?.['ca.crt'] ?? '') + secrets[index]['ca.crt'];
          cluster.provide({ ...secrets[index], 'ca.crt': ca, ...(!hasKey && { 'tls.key': '' }) });
          cluster.late = late;
          await cluster.run(turns, 120);
        }
        cluster.late = [];
        cluster.provide(secrets[last]);
        assert.equal((await cluster.run(9, 120)).state, CURRENT);
        const { files } = cluster;
        assert.equal(files['server.crt'], secrets[last]['tls.crt']);
        assert.equal(files['mysql-ca.crt'], `${files['ca.crt']}\n${secrets[last]['ca.crt']}`);
      },
    );
    const numRuns = Number(process.env['RENEWAL_RUNS'] ?? 4);
    await fc.assert(property, { seed: 120, numRuns, endOnFailure: true });
  });
});

test('a cluster that 0.6.0 left with both roots recovers, also if the old one is put back', async () => {
  for (const isReverted of [false, true]) {
    const [old, next] = [plainCertificate(NAMES), plainCertificate(NAMES)];
    const cluster = await Cluster.with(old);
    const stuck = {
      'server.crt': next['tls.crt'],
      'server.key': next['tls.key'],
      'server-ca.crt': next['ca.crt'],
      'server-trust.crt': old['ca.crt'] + next['ca.crt'],
    };
    cluster.world.edit(SECRETS, 'demo-ca', { data: mapValues(stuck, btoa) });
    const wanted = isReverted ? old : next;
    cluster.provide(wanted);
    cluster.isStuck = true;
    assert.equal((await cluster.run()).state, CURRENT);
    for (const files of cluster.loaded.values())
      assert.equal(files['server.crt'], wanted['tls.crt']);
  }
});

suite('a member that refuses', () => {
  test('a certificate brings back the previous one, until a later attempt works', async () => {
    const [good, bad] = [ofNewRoot(true), ofNewRoot(true)];
    const cluster = await Cluster.with(good);
    cluster.refuses = (member, files) =>
      member === 'demo-1' && files['server.crt'] === bad['tls.crt'];
    cluster.provide(bad);
    const { state, message } = await cluster.run(8);
    assert.equal(state, 'False CertificateRefused');
    assert.match(message, /demo-1.*ee key too small.*Replace the certificate/);
    assert.deepEqual(cluster.served, [good['tls.crt'], bad['tls.crt'], good['tls.crt']]);
    cluster.refuses = () => false;
    cluster.world.nowMs += 600_000;
    assert.equal((await cluster.run()).state, CURRENT);
    assert.equal(cluster.files['server.crt'], bad['tls.crt']);
    const keys = Object.keys(cluster.world.get(SECRETS, 'demo-ca').data);
    assert.deepEqual(
      keys.filter((it) => /previous|refused/.test(it)),
      [],
    );
  });

  test('a new CA ends the rotation, and is reported', async () => {
    const cluster = await Cluster.with(plainCertificate(NAMES));
    const { revision } = cluster.files;
    cluster.refuses = (member, files) => member === 'demo-2' && files['revision'] !== revision;
    ask(cluster.world, 'rotate-ca', 'one overlap=0s');
    const { state, message } = await cluster.run(5);
    assert.equal(state, 'False CertificateRefused');
    assert.match(message, /demo-2.*ee key too small/);
    assert.equal(operations(cluster.world)[0].state, 'Failed');
    assert.match(operations(cluster.world)[0].message, /demo-2.*ee key too small/);
  });
});

suite('the CAs of client certificates', () => {
  test('are trusted although the server certificate is for another cluster', async () => {
    const theirs = corporateCertificate(['other-primary.shop.svc']);
    const cluster = await Cluster.with(theirs);
    assert.equal((await cluster.run(1)).state, 'False CertificateNameMissing');
    const { files } = cluster;
    const [, intermediate] = theirs['tls.crt'].split(/(?=-----BEGIN)/);
    assert.equal(files['mysql-ca.crt'], `${files['ca.crt']}\n${theirs['ca.crt']}${intermediate}`);
    assert.equal(files['server.crt'], undefined);
  });

  test('outlive the server certificate and the Secret, but not spec.tls.secretName', async () => {
    const theirs = ofNewRoot();
    const cluster = await Cluster.with(theirs);
    const isTrusted = () => cluster.files['mysql-ca.crt'].includes(theirs['ca.crt']);
    cluster.world.nowMs = expiryOf(theirs['tls.crt']).getTime() - 60_000;
    assert.equal((await cluster.run(5)).state, 'False CertificateExpired');
    assert.deepEqual([cluster.files['server.crt'], isTrusted()], [undefined, true]);
    cluster.world.remove(SECRETS, 'ours');
    await cluster.run(3);
    assert.ok(isTrusted());
    cluster.world.spec({ tls: { secretName: null } });
    await cluster.run(5);
    assert.ok(!isTrusted());
  });
});

test("a site reports that the other site's bundle cannot verify its certificate", async () => {
  const [ours, theirs] = [plainCertificate(NAMES), plainCertificate(NAMES)];
  const sites = {
    self: 'east',
    peer: { name: 'west' },
    secretName: 'link',
    active: 'east',
    term: 1,
  };
  const cluster = await Cluster.with(ours, { sites });
  const hear = async (ca: string) => {
    const peerProfile = { ca };
    cluster.world.link = {
      problem: null,
      peer: null,
      lag: null,
      credentialsDiffer: false,
      peerProfile,
    };
    return await cluster.run(3);
  };
  assert.equal((await hear(theirs['ca.crt'])).state, 'False CertificateAmbiguous');
  assert.equal((await hear(ours['ca.crt'])).state, CURRENT);
  // The other site has put the root that it needs first.
  for (const pair of [
    [ours, theirs],
    [theirs, ours],
  ]) {
    const ca = pair.map((it) => it['ca.crt']).join('');
    await hear(ca);
    assert.ok(
      dataOf(cluster.world.get(CONFIG_MAPS, 'demo-ca-bundle'), 'ca.crt').endsWith(
        `${ours['ca.crt']}${ca}`,
      ),
    );
  }
});

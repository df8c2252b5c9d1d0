import assert from 'node:assert/strict';
import { createPrivateKey } from 'node:crypto';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { corporateCertificate } from '../../../test/support/corporate-ca.ts';
import { checkServerCertificate } from '../../src/certificates/server-certificate.ts';

const good = corporateCertificate(['*.shop.svc']);
const [leaf, intermediate] = good['tls.crt'].split(/(?=-----BEGIN)/);
const key = createPrivateKey(good['tls.key']);
const check = (change = {}, names = ['demo-any.shop.svc']) =>
  checkServerCertificate({ ...good, ...change }, names, Date.now());
const each = (change) => Object.fromEntries(Object.entries(good).map(([k, v]) => [k, change(v)]));

test('differently formatted PEM files give the same certificate', async () => {
  const expected = await check();
  assert.equal(expected.certificate, good['tls.crt']);
  for (const change of [
    each((text) => `\uFEFF${text.replaceAll('\n', '\r\n')}`),
    each((text) => text.replaceAll('\n', ' \n    ')),
    each((text) => `Bag Attributes\n    localKeyID: 01\n${text.trim()}`),
    { 'tls.crt': intermediate + good['ca.crt'] + leaf },
    { 'tls.crt': leaf, 'ca.crt': good['ca.crt'] + intermediate },
    { 'tls.key': key.export({ type: 'pkcs1', format: 'pem' }) },
    // A key in the wrong file must not reach the public bundle.
    { 'ca.crt': good['tls.key'] + good['ca.crt'], 'tls.crt': good['tls.crt'] + good['tls.key'] },
  ])
    assert.deepEqual(await check(change), expected);
});

test('an unusable Secret is refused with its cause', async () => {
  const encrypted = { type: 'pkcs8', format: 'pem', cipher: 'aes-128-cbc', passphrase: 'secret' };
  for (const [change, message] of [
    [{ 'ca.crt': undefined }, /has no ca\.crt/],
    [{ 'ca.crt': intermediate }, /root CA/],
    [{ 'tls.crt': leaf }, /intermediate CAs/],
    [{ 'tls.crt': btoa(leaf) }, /tls\.crt that is not a certificate in PEM/],
    [{ 'tls.crt': leaf.replace(/\n.{40}/, '\n') }, /damaged certificate in tls\.crt/],
    [{ 'tls.key': key.export(encrypted) }, /passphrase/],
    [{ 'ca.crt': good['ca.crt'].repeat(100) }, /more than 64 KiB/],
    [corporateCertificate(['*.shop.svc'], ['extendedKeyUsage=clientAuth']), /handshake.*purpose/],
  ])
    assert.match((await check(change)).message, message);
  assert.equal((await check({}, ['db.example.com'])).reason, 'CertificateNameMissing');
});

test('damaged files never throw and never appear in a message', async () => {
  const damage = fc.tuple(fc.constantFrom(...Object.keys(good)), fc.nat(1_500), fc.string());
  const property = fc.property(damage, async ([name, at, text]) => {
    const changed =
      good[name].slice(0, at) + text + good[name].slice(at + Math.max(1, text.length));
    const result = await check({ [name]: changed });
    assert.doesNotMatch(`${result.message} ${result.ca}`, /PRIVATE KEY/);
  });
  await fc.assert(property, { seed: 28, numRuns: 150 });
});

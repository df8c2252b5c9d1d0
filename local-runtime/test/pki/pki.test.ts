import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, rmSync, statSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import test from 'node:test';
import { connect, createServer } from 'node:tls';
import { DataRefusedError } from '../../../lib/runtime/src/command/errors.ts';
import { openPki, type TlsFiles } from '../../src/pki/pki.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const read = (tls: TlsFiles) => ({
  ca: readFileSync(tls.caFile),
  cert: readFileSync(tls.certFile),
  key: readFileSync(tls.keyFile),
});

test('a member certificate is valid for its name, localhost and the loopback addresses', async (t) => {
  const pki = await openPki(temporaryFolder(t));
  const tls = await pki.member('demo-0');
  const certificate = new X509Certificate(readFileSync(tls.certFile));
  assert.equal(certificate.subject, 'CN=member/demo-0');
  for (const name of ['localhost', 'demo-0']) assert.equal(certificate.checkHost(name), name);
  for (const ip of ['127.0.0.1', '::1']) assert.equal(certificate.checkIP(ip), ip);
  const authority = new X509Certificate(readFileSync(tls.caFile));
  assert.equal(authority.ca, true);
  assert.equal(certificate.verify(authority.publicKey), true);
  assert.equal(certificate.publicKey.asymmetricKeyDetails?.namedCurve, 'prime256v1');
});

test('keys are readable by their owner only', async (t) => {
  const folder = temporaryFolder(t);
  const pki = await openPki(folder);
  for (const { keyFile } of [await pki.member('demo-0'), await pki.member('demo-1')]) {
    assert.equal(statSync(keyFile).mode & 0o777, 0o600);
  }
  assert.equal(statSync(`${folder}/ca.key`).mode & 0o777, 0o600);
});

test('certificates are reused, and a missing key is an error', async (t) => {
  const folder = temporaryFolder(t);
  const first = await (await openPki(folder)).member('demo-0');
  const before = readFileSync(first.certFile, 'utf8');
  const again = await (await openPki(folder)).member('demo-0');
  assert.equal(readFileSync(again.certFile, 'utf8'), before);
  rmSync(first.keyFile);
  await assert.rejects((await openPki(folder)).member('demo-0'), DataRefusedError);
});

test('one certificate works for both the server and the client in mutual TLS', async (t) => {
  const pki = await openPki(temporaryFolder(t));
  const [server, client] = await Promise.all([pki.member('demo-0'), pki.member('demo-1')]);
  const options = { requestCert: true, rejectUnauthorized: true, minVersion: 'TLSv1.3' } as const;
  const listener = createServer({ ...read(server), ...options }, (socket) => {
    socket.end(String(socket.getPeerCertificate().subject.CN));
  });
  listener.listen(0, '127.0.0.1');
  await once(listener, 'listening');
  t.after(() => listener.close());
  const { port } = listener.address() as AddressInfo;
  const socket = connect({ ...read(client), host: '127.0.0.1', port });
  const [answer] = await once(socket, 'data');
  assert.equal(String(answer), 'member/demo-1');
});

for (const days of [400, -4_000])
  test(`certificates that were issued ${days} days from now are replaced`, async (t) => {
    const folder = temporaryFolder(t);
    t.mock.timers.enable({ apis: ['Date'], now: Date.now() + days * 86_400_000 });
    await (await openPki(folder)).member('api-server');
    t.mock.timers.reset();
    const { ca, cert } = read(await (await openPki(folder)).member('api-server'));
    const [authority, leaf] = [new X509Certificate(ca), new X509Certificate(cert)];
    for (const { validFromDate, validToDate } of [authority, leaf])
      assert.ok(+validFromDate < Date.now() && Date.now() < +validToDate);
    assert.ok(leaf.verify(authority.publicKey));
  });

test('a certificate is replaced with its CA', async (t) => {
  const folder = temporaryFolder(t);
  rmSync((await (await openPki(folder)).member('webhook')).caFile);
  const { ca, cert } = read(await (await openPki(folder)).member('webhook'));
  assert.ok(new X509Certificate(cert).verify(new X509Certificate(ca).publicKey));
});

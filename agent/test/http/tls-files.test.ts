import assert from 'node:assert/strict';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { createPeerClient, TlsFiles } from '@radondb/agent-client';
import { issueAuthority, validFor } from '../../../lib/kube/src/x509/issue.ts';
import { DEADLINE_MS, SILENT } from '../../../lib/proxy/test/fakes.ts';
import { eventually } from '../../../test/support/wait.ts';
import { aMember } from './a-member.ts';
import { Authority, NO_OPENSSL } from './certificates.ts';

describe('TLS files', { skip: NO_OPENSSL }, () => {
  const authority = NO_OPENSSL ? null : new Authority();
  after(() => authority?.remove());

  /** Files that a test may overwrite, and two certificates to put there. */
  function aRotation(name: string, commonName: string) {
    assert.ok(authority);
    const { folder, caFile } = authority;
    const [certFile, keyFile] = [join(folder, `${name}.pem`), join(folder, `${name}.key`)];
    const put = (from: { certFile: string; keyFile: string }): void => {
      copyFileSync(from.certFile, certFile);
      copyFileSync(from.keyFile, keyFile);
    };
    const [first, second] = [authority.issue(commonName), authority.issue(commonName)];
    put(first);
    return { paths: { caFile, certFile, keyFile }, put, first, second };
  }

  test('a valid certificate is kept until its successor has become valid', async (t) => {
    const { paths } = aRotation('early', 'member/demo-0');
    const files = new TlsFiles(paths, { pollMs: 3_600_000 });
    t.after(() => files.close());
    const before = files.current();
    const laterMs = Date.now() + 300 * 86_400_000;
    const { certificate, key } = await issueAuthority('early', validFor(86_400_000, laterMs));
    writeFileSync(paths.certFile, certificate);
    writeFileSync(paths.keyFile, key);
    assert.deepEqual([await files.refresh(), files.current()], [false, before]);
    t.mock.method(Date, 'now', () => laterMs);
    assert.deepEqual([await files.refresh(), String(files.current().cert)], [true, certificate]);
  });

  test('mismatched files are logged once and ignored until they match', async () => {
    const { paths, put, first, second } = aRotation('halfway', 'member/demo-0');
    const warnings: string[] = [];
    const log = { ...SILENT, warn: (_fields: object, message: string) => warnings.push(message) };
    const files = new TlsFiles(paths, { pollMs: 3_600_000, log });
    const before = files.current();
    let changes = 0;
    files.onChange(() => {
      changes += 1;
    });
    copyFileSync(second.certFile, paths.certFile);
    await files.refresh();
    await files.refresh();
    assert.equal(files.current(), before);
    assert.equal(warnings.length, 1);
    put(second);
    await files.refresh();
    assert.notEqual(files.current(), before);
    assert.equal(changes, 1);
    put(second);
    await files.refresh();
    assert.equal(changes, 1, 'the same content is no change');
    put(first);
    await files.refresh();
    assert.equal(changes, 2);
    files.close();
  });

  test('a refresh during a poll waits, and loads files that the poll did not see', async (t) => {
    const { paths, put, first, second } = aRotation('overlap', 'member/demo-0');
    const files = new TlsFiles(paths, { pollMs: 3_600_000 });
    t.after(() => files.close());
    put(second);
    files.onChange(() => put(first));
    assert.deepEqual(await Promise.all([files.refresh(), files.refresh()]), [true, true]);
    assert.deepEqual(files.current().cert, readFileSync(first.certFile));
  });

  test('an unusable file causes an error at startup', () => {
    const { paths } = aRotation('bad', 'member/demo-0');
    writeFileSync(paths.keyFile, 'not a key');
    assert.throws(() => new TlsFiles(paths), { code: 'ERR_OSSL_UNSUPPORTED' });
    assert.throws(() => new TlsFiles({ ...paths, certFile: '/nowhere' }), { code: 'ENOENT' });
  });

  test('a listener and a client load rotated files without a restart', async (t) => {
    assert.ok(authority);
    const server = aRotation('server', 'member/demo-0');
    const own = aRotation('client', 'member/demo-1');
    const { peer } = await aMember(t, server.paths, { tlsPollMs: 5 });
    const client = createPeerClient({ tls: own.paths, log: SILENT, tlsPollMs: 5 });
    t.after(() => client.close());
    await client.status(peer);
    // The new certificates have other names, which shows who has reloaded the files.
    server.put(authority.issue('member/demo-7'));
    const renamed = { ...peer, name: 'demo-7' };
    await tryUntil('the server shows its new certificate', async () => {
      await client.status(renamed);
    });
    own.put(authority.issue('nobody'));
    await tryUntil('the client shows its new certificate', () =>
      assert.rejects(client.status(renamed), { status: 403 }),
    );
  });
});

/** Repeats until it succeeds. */
async function tryUntil(what: string, attempt: () => Promise<void>): Promise<void> {
  const options = { withinMs: DEADLINE_MS, everyMs: 0, retry: true } as const;
  await eventually(what, () => attempt().then(() => true), options);
}

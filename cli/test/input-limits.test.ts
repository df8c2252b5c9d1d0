/** A file that a command reads whole is refused beyond the limit. /dev/zero never ends. */
import assert from 'node:assert/strict';
import { createReadStream } from 'node:fs';
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { connectByKubeconfig } from '@radondb/kube/kubeconfig';
import { readManifestText } from '../src/manifest-file.ts';
import { runCli } from './run-cli.ts';

const ENDLESS = '/dev/zero';
const REFUSAL = /\/dev\/zero is larger than the limit of 16 MiB/;
const SOURCE = ['migrate', 'check', '--host', '127.0.0.1', '--port', '1', '--user', 'u'];
const S3 = ['backup', 'list', '--store', 's3://bucket', '--endpoint', 'https://127.0.0.1:1'];
const KEYS = { AWS_ACCESS_KEY_ID: 'a', AWS_SECRET_ACCESS_KEY: 'b' };

for (const [what, args, env] of [
  ['convert', ['convert', '-f', ENDLESS]],
  ['up', ['up', '-f', ENDLESS]],
  ['--kubeconfig', ['status', '--kubeconfig', ENDLESS]],
  ['--password-file', [...SOURCE, '--password-file', ENDLESS]],
  ['--ca-file', [...SOURCE, '--tls', 'VerifyCA', '--ca-file', ENDLESS], { MYSQL_PWD: 'p' }],
  ['AWS_CA_BUNDLE', S3, { ...KEYS, AWS_CA_BUNDLE: ENDLESS }],
])
  test(`${what} refuses an endless file`, async () => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'limits-'));
    const { code, err } = await runCli(args, { RADONDB_DATA: folder.path, ...env });
    assert.notEqual(code, 0);
    assert.match(err, REFUSAL);
  });

test('standard input has the same limit, and a file of exactly that size is read', async () => {
  const zeros = (bytes) => createReadStream(ENDLESS, { end: bytes - 1 });
  assert.equal((await readManifestText('-', zeros(2 ** 24))).length, 2 ** 24);
  await assert.rejects(readManifestText('-', zeros(2 ** 24 + 1)), /limit of 16 MiB/);
});

test('the files that a kubeconfig names have the same limit', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'limits-'));
  const path = join(folder.path, 'config');
  for (const [cluster, user] of [
    [{ 'certificate-authority': ENDLESS }, {}],
    [{}, { 'client-certificate': ENDLESS }],
    [{}, { 'client-key': ENDLESS }],
    [{}, { tokenFile: ENDLESS }],
  ]) {
    const config = {
      clusters: [{ name: 'c', cluster: { server: 'https://127.0.0.1:1', ...cluster } }],
      users: [{ name: 'u', user }],
      contexts: [{ name: 'x', context: { cluster: 'c', user: 'u' } }],
      'current-context': 'x',
    };
    await writeFile(path, JSON.stringify(config));
    const connection = await connectByKubeconfig({ kind: 'file', path });
    await assert.rejects(connection.credentials(), REFUSAL);
  }
});

/** The Azure and Google Cloud stores against their emulators. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { randomBytes, randomUUID } from 'node:crypto';
import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { ContainerSASPermissions } from '@azure/storage-blob';
import { openStore, readObject } from '@radondb/backup/store';
import { bundleProgram } from '@radondb/binaries/bundle';
import { runCli } from '../../../cli/test/run-cli.ts';
import { aJob, aManifest, idOf, storeBackup } from '../../../lib/backup/test/backups/a-backup.ts';
import { aFolder, inChunks } from '../../../lib/backup/test/backups/chunks.ts';
import { testStoreContract } from '../../../lib/backup/test/backups/store-contract.ts';
import { AGENT } from '../../../scripts/src/images/product.ts';
import { CURRENT_ROOT } from '../../compatibility/released.ts';
import { startAzurite, startFakeGcs } from '../../support/backup/cloud-stores.ts';

const MIB = 1024 ** 2;
const servers = { azure: await startAzurite(), gcs: await startFakeGcs() };
after(() => Promise.all(Object.values(servers).map((it) => it.stop())));

function open(kind, changes = {}, credentials = servers[kind].credentials, opener = openStore) {
  const settings = { ...servers[kind].settings[kind], prefix: randomUUID(), ...changes };
  return opener({ [kind]: settings }, { credentials });
}

for (const kind of ['azure', 'gcs']) {
  describe(kind, () => {
    testStoreContract(() => open(kind));

    test('more than 1,000 objects are listed, with and without a start', async () => {
      const store = await open(kind);
      const names = Array.from({ length: 1_020 }, (_, n) => `a/${1_000 + n}`);
      for (let at = 0; at < names.length; at += 20)
        await Promise.all(names.slice(at, at + 20).map((key) => store.put(key, Buffer.alloc(0))));
      const list = (call) => Array.fromAsync(store.list('a/', call), ({ key }) => key);
      assert.deepEqual(await list(), names);
      assert.deepEqual(await list({ startAfter: names[4] }), names.slice(5));
    });

    test('a missing bucket or container is not taken for an empty one', async () => {
      const store = await open(kind, { bucket: 'absent', container: 'absent' });
      const expected = {
        code: 'STORE_MISCONFIGURED',
        message: /(bucket|container) does not exist/,
      };
      await assert.rejects(store.folders(''), expected);
      await assert.rejects(store.put('a', Buffer.from('x')), expected);
      await assert.rejects(store.put('a', inChunks(Buffer.alloc(9 * MIB))), expected);
    });

    test('the command line lists and deletes a backup', async (t) => {
      const store = await open(kind);
      const job = { ...(await aJob(t)), store };
      for (const last of [1, 2]) await storeBackup(t, job, aManifest(last, 3 - last));
      const { credentials, settings } = servers[kind];
      const file = join(await aFolder(t), 'key.json');
      await writeFile(file, credentials['credentials.json'] ?? '');
      const env = kind === 'azure' ? credentials : { GOOGLE_APPLICATION_CREDENTIALS: file };
      const where = ['--store', store.description, '--endpoint', settings[kind].endpoint];
      const run = (...args) => runCli(['backup', ...args, ...where], env, { isPlugin: true });
      const deleted = await run('delete', idOf(1), '--yes');
      assert.equal(deleted.code, 0, deleted.err);
      const { clusters } = JSON.parse((await run('list', '-o', 'json')).out);
      assert.deepEqual(
        clusters[0].timelines[0].backups.map(({ id }) => id),
        [idOf(2)],
      );
    });
  });
}

test('an Azure SAS token works within its permissions, and a wrong key does not', async () => {
  const withSas = async (letters) => {
    const permissions = ContainerSASPermissions.parse(letters);
    const expiresOn = new Date(Date.now() + 600_000);
    const url = await servers.azure.client.generateSasUrl({ permissions, expiresOn });
    return await open('azure', {}, { AZURE_STORAGE_SAS_TOKEN: new URL(url).search });
  };
  const store = await withSas('rwdl');
  const bytes = randomBytes(9 * MIB);
  await store.put('a/b', inChunks(bytes));
  assert.ok((await readObject(store, 'a/b')).equals(bytes));
  assert.deepEqual(await store.folders(''), ['a']);
  await store.delete('a/b');
  const denied = { code: 'STORE_DENIED', message: /permissions rwdl/ };
  await assert.rejects((await withSas('rl')).put('a', Buffer.from('x')), denied);
  const wrong = await open('azure', {}, { AZURE_STORAGE_KEY: btoa('wrong') });
  await assert.rejects(wrong.folders(''), /check the credentials/);
});

test('a versioned bucket of Google Cloud is reported', async () => {
  await servers.gcs.createBucket({ name: 'versioned', versioning: { enabled: true } });
  for (const bucket of ['backups', 'versioned']) {
    const store = await open('gcs', { bucket });
    await store.put('a', Buffer.from('x'));
    await store.delete('a');
    assert.equal(store.keepsVersions, bucket === 'versioned');
  }
});

test("the image's bundles of the SDKs work, and no other program contains them", async (t) => {
  const [image, payload] = [await aFolder(t), await aFolder(t)];
  for (const program of AGENT.programs) {
    const { code, packages } = await bundleProgram(CURRENT_ROOT, program);
    const hasSdk = packages.some((name) => /azure|google/.test(name));
    assert.equal(hasSdk, program.provides !== undefined, program.file);
    await writeFile(join(image, program.file), code);
  }
  await promisify(execFile)(process.execPath, [join(image, 'install.mjs'), payload]);
  assert.equal((await readdir(payload)).filter((name) => name.startsWith('sdk-')).length, 3);
  const stores = { source: 'lib/backup/src/store/index.ts', file: 'stores.mjs' };
  await writeFile(join(payload, stores.file), (await bundleProgram(CURRENT_ROOT, stores)).code);
  const bundled = await import(pathToFileURL(join(payload, stores.file)).href);
  for (const kind of ['azure', 'gcs']) {
    const store = await open(kind, {}, undefined, bundled.openStore);
    for (const bytes of [randomBytes(5), randomBytes(9 * MIB)]) {
      await store.put('a/b', inChunks(bytes));
      assert.ok((await readObject(store, 'a/b')).equals(bytes));
    }
    assert.deepEqual(await store.folders(''), ['a']);
    await store.delete('a/b');
    assert.equal(await bundled.readObject(store, 'a/b'), null);
  }
});

/** Debian's index offers only the current version of a package, so every lock file gets outdated. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { thisArchitecture } from '@radondb/binaries';
import { aFolder } from '../../../lib/backup/test/backups/chunks.ts';
import { buildImages } from '../../../scripts/src/images/build.ts';
import { currentPackages } from '../../../scripts/src/images/debian.ts';
import { readImagesLock } from '../../../scripts/src/images/lock.ts';

it('a build uses and records an updated package, unless it is a release', async (t) => {
  const cacheDir = await aFolder(t);
  const where = { env: { ...process.env, XDG_CACHE_HOME: cacheDir }, arch: thisArchitecture() };
  const current = await currentPackages({ ...where, cacheDir });
  const build = async (libc, options) => {
    const packages = current.map((it) => (it.name === 'libc6' ? { ...it, ...libc } : it));
    const lock = { ...(await readImagesLock()), debian: { [where.arch.name]: packages } };
    return await buildImages({
      ...where,
      revision: null,
      created: '1970-01-01T00:00:00Z',
      lock,
      ...options,
    });
  };
  const old = { version: '2.41-0old', sha256: '0'.repeat(64) };
  const warnings = [];
  const lenient = { onUpdated: (text) => warnings.push(text) };
  const { sboms } = await build(old, lenient);
  assert.match(warnings.join(), /libc6 .* instead of 2\.41-0old/);
  const { version } = current.find(({ name }) => name === 'libc6');
  assert.ok(sboms.get('agent').includes(version) && !sboms.get('agent').includes(old.version));
  // Now the cache has the updated package, and nothing is left to download.
  assert.deepEqual((await build(old, lenient)).sboms, sboms);
  await assert.rejects(build(old), /--update-lock/);
  await assert.rejects(build({ sha256: old.sha256 }, lenient), /libc6 .* another checksum/);
});

import assert from 'node:assert/strict';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { DEFAULT_MYSQL_IMAGES } from '../../api/src/images.ts';
import { findMysqld } from '../src/mysqld/find.ts';
import { OFFICIAL_IMAGES } from '../src/mysqld/from-image.ts';
import { sourcesOf } from '../src/mysqld/sources.ts';
import { SUPPORTED_SERIES } from '../src/mysqld/version.ts';
import { aFolder, aMysqld, aScript } from './builders.ts';
import { aRegistry, aServerLayer } from './registry/loopback.ts';

/** The sources are always named, so that the default registry is never contacted. */
async function aMachine(t, sources: string) {
  const env = { PATH: await aFolder(t), RADONDB_MYSQL_SOURCES: sources };
  return { env, cacheDir: await aFolder(t) };
}

test('the pinned images are those that clusters on Kubernetes get', () => {
  const { name } = sourcesOf({}).at(-1);
  const pinned = SUPPORTED_SERIES.map((it) => [it, `${name}:${OFFICIAL_IMAGES[it].tag}`]);
  assert.deepEqual(Object.fromEntries(pinned), DEFAULT_MYSQL_IMAGES);
});

test('without a conda client the image is unpacked, once for two callers', async (t) => {
  const { image } = await aRegistry(t, [await aServerLayer('9.7.4')]);
  const machine = await aMachine(t, `conda, ${image}`);
  const [found, other] = await Promise.all([findMysqld(machine), findMysqld(machine)]);
  assert.deepEqual([found.source, other.source].toSorted(), ['cache', 'fetched']);
  assert.equal(found.mysql.args.at(-1), join(found.root, 'usr/bin/mysql'));
  assert.equal(found.mysqlbinlog, null);
  assert.ok(found.serverArgs.includes(`--lc-messages-dir=${found.root}/usr/share/mysql-9.7`));
});

test('what a failed conda client leaves behind is replaced, not used', async (t) => {
  const machine = await aMachine(t, 'conda');
  const folder = await aFolder(t);
  await aMysqld(join(folder, 'bin/mysqld'));
  const install = `echo "$*" >${folder}/args; /bin/cp -r ${folder} "$5"`;
  await aScript(join(machine.env.PATH, 'conda'), `${install}; echo disk full >&2; exit 1`);
  await assert.rejects(findMysqld(machine), /conda: conda exited with 1: disk full/);
  await assert.rejects(findMysqld({ ...machine, fetch: 'never' }), { code: 'not-found' });
  await aScript(join(machine.env.PATH, 'conda'), install);
  assert.partialDeepStrictEqual(await findMysqld(machine), { version: '8.4.6', source: 'fetched' });
  assert.match(await readFile(join(folder, 'args'), 'utf8'), /--override-channels -c conda-forge/);
});

test('one error lists everything that was tried, and the cache stays empty', async (t) => {
  const { image, repository } = await aRegistry(t, [await aServerLayer('9.7.4')]);
  const machine = await aMachine(t, `debian,conda,${repository},${image}`);
  await aMysqld(join(machine.env.PATH, 'mysqld'), { says: 'mysqld Ver 8.0.43' });
  const lines = [
    'Cannot find or download MySQL 8.4:',
    'mysqld: it is MySQL 8.0.43, older than 8.4',
    'debian: This source provides only MySQL 9.7',
    'conda: micromamba, mamba and conda are not on PATH',
    `manifests/${OFFICIAL_IMAGES['8.4'].digest} returned HTTP 404`,
    'cannot be used: it is MySQL 9.7.4, not 8.4',
    'export RADONDB_MYSQLD_8_4=',
  ];
  await assert.rejects(
    findMysqld({ ...machine, series: '8.4' }),
    new RegExp(lines.join('\n.*'), 's'),
  );
  assert.deepEqual(await readdir(machine.cacheDir), []);
});

test('an interrupted download leaves nothing and tries no other source', async (t) => {
  const { image, faults } = await aRegistry(t, [await aServerLayer('9.7.4')]);
  const next = await aRegistry(t, []);
  const machine = await aMachine(t, `${image},${next.image}`);
  const stop = new AbortController();
  faults.push((response) => response.write('x'));
  const onProgress = ({ step }) => step === 'download' && stop.abort(new Error('Ctrl-C'));
  await assert.rejects(findMysqld({ ...machine, signal: stop.signal, onProgress }), {
    message: 'Ctrl-C',
  });
  assert.deepEqual([await readdir(machine.cacheDir), next.requests], [[], []]);
});

test('downloads can be disabled, and a malformed source is refused', async (t) => {
  await assert.rejects(findMysqld(await aMachine(t, 'none')), /RADONDB_MYSQL_SOURCES is none/);
  await assert.rejects(findMysqld(await aMachine(t, 'conda,apt')), /Entry 2 of RADONDB_MYSQL_SO/);
});

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { findMysqld, runCommand } from '@radondb/binaries';
import { aFolder, aMysqld } from '../../lib/binaries/test/builders.ts';
import { aRegistry, aServerLayer } from '../../lib/binaries/test/registry/loopback.ts';
import { prepareImages } from '../src/pods/images.ts';

/** A machine with MySQL 8.4, and a registry with the given version. */
async function aMachine(t, version: string) {
  const folder = await aFolder(t);
  const { image, requests } = await aRegistry(t, [await aServerLayer(version)]);
  const env = { HOME: folder, PATH: folder, RADONDB_MYSQL_SOURCES: image };
  await aMysqld(join(folder, 'mysqld'));
  const rootOf = await prepareImages({
    folder: join(folder, 'images'),
    mysqld: await findMysqld({ env }),
    env,
    signal: t.signal,
    onProgress: () => {},
    setpriv: null,
    agentImage: 'agent',
    programs: {
      agent: 'agent',
      worker: 'worker',
      install: 'install',
      controlPlane: 'control-plane',
    },
  });
  const run = async (name: string) =>
    (await runCommand({ file: join(await rootOf(name), 'usr/sbin/mysqld'), args: [] })).stdout;
  return { folder, requests, run };
}

test('a pod gets its own series, which is downloaded if it is missing', async (t) => {
  const { run, requests } = await aMachine(t, '9.7.4');
  assert.match(await run('mysql:8.4'), /Ver 8\.4\.6/);
  await assert.rejects(run('mysql:9.99'), /needs MySQL 9\.99/);
  assert.deepEqual(requests, []);
  assert.match(await run('mysql:9.7'), /Ver 9\.7\.4/);
});

test('a failed download is not repeated, but a server that is installed later is used', async (t) => {
  const { folder, run, requests } = await aMachine(t, '8.4.13');
  const expected = /needs MySQL 9\.7.*it is MySQL 8\.4\.13, not 9\.7.*RADONDB_MYSQLD_9_7/s;
  await assert.rejects(run('mysql:9.7'), expected);
  requests.length = 0;
  await assert.rejects(run('mysql:9.7'), expected);
  assert.deepEqual(requests, []);
  await aMysqld(join(folder, 'mysqld'), { says: 'mysqld Ver 9.7.1' });
  assert.match(await run('mysql:9.7'), /Ver 9\.7\.1/);
});

/** The first start with an empty cache, on a machine without a Debian mirror. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { findMysqld, findOnPath } from '@radondb/binaries';
import { aFolder } from '../../../../lib/binaries/test/builders.ts';
import { aRegistry } from '../../../../lib/binaries/test/registry/loopback.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { officialLayers } from '../../../support/images/official-layout.ts';

const { root } = await findMysqld({ env: process.env, fetch: 'never' });
const isDebian = root !== null && existsSync(join(root, 'usr/lib/mysql'));
const hasConda = (await findOnPath('micromamba', process.env)).length > 0;
const skip = !(isDebian && hasConda) && "needs Debian's MySQL in the cache, and micromamba";

async function aMachine(t, sources: (image: string) => string) {
  const { image } = await aRegistry(t, await officialLayers(root));
  // The cluster must stop before its cache is removed.
  t.after(() => demo.close());
  const env = { XDG_CACHE_HOME: await aFolder(t), RADONDB_MYSQL_SOURCES: sources(image) };
  const demo = new DemoCluster(env, { settings: 'default' });
  await demo.ok('up', '--detach');
  await demo.sql(
    'CREATE DATABASE d; CREATE TABLE d.t (n INT PRIMARY KEY); INSERT INTO d.t VALUES (7)',
  );
  return { demo, env };
}

test('a cluster runs from an image, without any library of the host', { skip }, async (t) => {
  const { demo, env } = await aMachine(t, (image) => image);
  const { local } = await demo.primary();
  const libraries = readFileSync(`/proc/${local.mysqldPid}/maps`, 'utf8').match(/\/\S+\.so\b/g);
  assert.ok(libraries.some((it) => it.endsWith('/usr/lib64/mysql/plugin/mysql_clone.so')));
  const own = [env.XDG_CACHE_HOME, demo.folder];
  assert.deepEqual(
    libraries.filter((it) => !own.some((folder) => it.startsWith(folder))),
    [],
  );
  await demo.ok('switchover', 'demo');
  assert.match(await demo.sql('SELECT n, VERSION() FROM d.t'), /^7\t9\.7\./);
});

test('the sample takes 8.4 from conda-forge, and keeps it when the cache has only 9.7', {
  skip,
}, async (t) => {
  const { demo, env } = await aMachine(t, (image) => `conda,${image}`);
  await findMysqld({ env, series: '9.7' });
  await demo.ok('down');
  rmSync(join(env.XDG_CACHE_HOME, 'radondb-mysql/series-8.4'), { recursive: true });
  assert.match(await demo.ok('up', '--detach'), /trying the source conda/);
  assert.equal(
    JSON.parse(await demo.read('status', 'demo', '-o', 'json')).spec.mysql.version,
    '8.4',
  );
  assert.match(await demo.sql('SELECT n, VERSION() FROM d.t'), /^7\t8\.4\./);
});

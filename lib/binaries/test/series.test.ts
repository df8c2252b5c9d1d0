import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { fetchMysqlSeries, findMysqlSeries } from '../src/mysqld/series.ts';
import { aFolder, aScript } from './builders.ts';

const saying = (version) => `echo 'mysqld  Ver ${version} for Linux'; echo 'plugin-dir  /p/'`;

test('the variable of a series comes before the cache', async (t) => {
  const dir = await aFolder(t);
  const env = { XDG_CACHE_HOME: dir };
  assert.equal(await findMysqlSeries('8.0', env), null);
  await aScript(join(dir, 'radondb-mysql/series-8.0/bin/mysqld'), saying('8.0.33'));
  assert.equal((await findMysqlSeries('8.0', env)).version, '8.0.33');
  await aScript(join(dir, 'own/mysqld'), saying('8.0.40'));
  const own = await findMysqlSeries('8.0', { ...env, RADONDB_MYSQLD_8_0: join(dir, 'own/mysqld') });
  assert.deepEqual([own.version, own.source, own.pluginDir], ['8.0.40', 'env', '/p']);
});

test('a variable that names another series or no server is an error', async (t) => {
  const dir = await aFolder(t);
  await aScript(join(dir, 'mysqld'), saying('8.0.40'));
  const find = (name) => findMysqlSeries('8.4', { RADONDB_MYSQLD_8_4: join(dir, name) });
  await assert.rejects(
    find('mysqld'),
    /RADONDB_MYSQLD_8_4=.* cannot be used: it is MySQL 8\.0\.40/,
  );
  await assert.rejects(find('nothing'), /it is not a working mysqld/);
});

test('installing a series without micromamba names what is missing', async (t) => {
  const dir = await aFolder(t);
  assert.equal(
    await fetchMysqlSeries('5.7', { XDG_CACHE_HOME: dir, PATH: dir }),
    'Cannot install MySQL 5.7: micromamba, mamba and conda are not on PATH',
  );
});

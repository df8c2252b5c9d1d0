import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parse } from 'yaml';
import { validateMysqlCluster, validateMysqlClusterUpdate } from '../src/index.ts';

const SAMPLE = new URL('../../../manifests/migration/sample.yaml', import.meta.url);
const migrate = { host: 'db', credentialsSecret: 'source' };
const cluster = (spec, phase?) => ({
  apiVersion: 'radondb.com/v1',
  kind: 'MysqlCluster',
  metadata: { name: 'demo' },
  spec,
  ...(phase && { status: { migration: { phase, message: '' } } }),
});
const fields = ({ problems }) => problems.map(({ field }) => field);

test('the sample of a migration is valid', () => {
  const { problems, warnings } = validateMysqlCluster(parse(readFileSync(SAMPLE, 'utf8')));
  assert.deepEqual([...problems, ...warnings], []);
});

test('the host is a name or an address, without a port', () => {
  const check = (host) =>
    fields(validateMysqlCluster(cluster({ bootstrap: { migrate: { ...migrate, host } } })));
  for (const host of ['db', 'db.shop.svc', '10.0.0.7', 'fd00::7'])
    assert.deepEqual(check(host), []);
  for (const host of ['db:3306', 'mysql://db', '', "db'"])
    assert.deepEqual(check(host), ['spec.bootstrap.migrate.host']);
});

test('a cutover that is requested from the start gets a warning', () => {
  const spec = { bootstrap: { migrate }, migration: { cutOver: true } };
  assert.match(validateMysqlCluster(cluster(spec)).warnings[0]!.message, /Do not re-create/);
  assert.deepEqual(validateMysqlCluster(cluster(spec, 'Following')).warnings, []);
});

test('the source can be corrected at any time, and removed only after the cutover', () => {
  const change = (phase, spec) =>
    fields(validateMysqlClusterUpdate(cluster({ bootstrap: { migrate } }, phase), cluster(spec)));
  assert.deepEqual(change('Following', { bootstrap: { migrate: { ...migrate, port: 3307 } } }), []);
  assert.deepEqual(change('Completed', {}), []);
  const restore = { from: { cluster: { name: 'old' } } };
  for (const spec of [{}, { bootstrap: { restore } }])
    assert.deepEqual(change('Following', spec), ['spec.bootstrap.migrate']);
  const added = validateMysqlClusterUpdate(cluster({}), cluster({ bootstrap: { migrate } }));
  assert.deepEqual(fields(added), ['spec.bootstrap']);
});

const selecting = (schemas, phase?) =>
  cluster({ bootstrap: { migrate: { ...migrate, schemas } } }, phase);

test('a selection of schemas must not contradict itself', () => {
  for (const [schemas, field] of [
    [{ include: ['od d%_', 'radondb'], renameRadondbTo: 'data' }],
    [{ exclude: ['radondb'] }],
    [{ include: [] }, 'include'],
    [{ include: ['a'], exclude: ['b'] }, 'exclude'],
    [{ include: ['mysql'] }, 'include'],
    [{ include: ['radondb'] }, 'renameRadondbTo'],
    [{ renameRadondbTo: 'sys' }, 'renameRadondbTo'],
    [{ renameRadondbTo: 'a`b' }, 'renameRadondbTo'],
    [{ exclude: ['data'], renameRadondbTo: 'data' }, 'exclude'],
  ])
    assert.deepEqual(
      fields(validateMysqlCluster(selecting(schemas))),
      field ? [`spec.bootstrap.migrate.schemas.${field}`] : [],
      JSON.stringify(schemas),
    );
});

test('the schemas can be corrected only until the copy starts', () => {
  const change = (phase, include) =>
    fields(
      validateMysqlClusterUpdate(selecting({ include: ['a', 'b'] }, phase), selecting({ include })),
    );
  assert.deepEqual(change('Starting', ['a']), []);
  assert.deepEqual(change('Following', ['b', 'a']), []);
  for (const phase of ['Copying', 'Following'])
    assert.deepEqual(change(phase, ['a']), ['spec.bootstrap.migrate.schemas']);
});

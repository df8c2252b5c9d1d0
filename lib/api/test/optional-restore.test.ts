import assert from 'node:assert/strict';
import { test } from 'node:test';
import { validateMysqlCluster, validateMysqlClusterUpdate } from '../src/index.ts';

const backup = { store: { s3: { bucket: 'abc' } } };
const cluster = (restore, more = {}, status = undefined) => ({
  apiVersion: 'radondb.com/v1',
  kind: 'MysqlCluster',
  metadata: { name: 'demo' },
  spec: { backup, ...(restore && { bootstrap: { restore } }), ...more },
  ...(status && { status }),
});
const fields = ({ problems }) => problems.map(({ field }) => field);
const optional = { optional: true };

test('only an optional restore can be combined with initSql', () => {
  const check = (restore) =>
    fields(validateMysqlCluster(cluster(restore, { initSql: { sql: 'DO 1' } })));
  assert.deepEqual(check(optional), []);
  assert.deepEqual(check({ from: { cluster: { name: 'demo' } } }), ['spec.initSql']);
});

test("an optional restore reads only the cluster's own backups", () => {
  const check = (from) => fields(validateMysqlCluster(cluster({ ...optional, from })));
  const own = { cluster: { name: 'demo' } };
  assert.deepEqual(check({ ...own, identitySecret: 'key' }), []);
  for (const from of [
    { cluster: { name: 'demo', namespace: 'other' } },
    { ...own, asOf: '2026-03-14T09:30:00Z' },
    { ...own, store: backup.store },
  ])
    assert.deepEqual(check(from), ['spec.bootstrap.restore.optional']);
});

test('an optional restore can be added to a cluster that has been ready', () => {
  const add = (restore, status) =>
    fields(validateMysqlClusterUpdate(cluster(null, {}, status), cluster(restore)));
  assert.deepEqual(add(optional, { epoch: 1 }), []);
  assert.deepEqual(add(optional, {}), ['spec.bootstrap']);
  assert.deepEqual(add({ from: { cluster: { name: 'old' } } }, { epoch: 1 }), ['spec.bootstrap']);
});

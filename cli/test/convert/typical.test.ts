import assert from 'node:assert/strict';
import { it } from 'node:test';
import { convert } from '../../src/convert/convert.ts';

function converted(version, kind, spec, metadata = {}) {
  const apiVersion = `mysql.radondb.com/${version}`;
  const [{ objects, notes }] = convert([
    { apiVersion, kind, metadata: { name: 'shop', ...metadata }, spec },
  ]);
  return { object: objects[0], notes: notes.map((it) => `${it.field} ${it.message}`).join('\n') };
}

it('carries over maxLagTime of v1beta1, and has no note on empty maps and lists', () => {
  const spec = { maxLagTime: 5, mysqlConfig: {}, dataSource: { remote: {} }, service: {} };
  const { object, notes } = converted('v1beta1', 'MysqlCluster', spec);
  assert.deepEqual(object.spec.ha, { maxLag: '5s' });
  assert.doesNotMatch(notes, /maxLagTime|mysqlConfig|dataSource|service/);
});

it('keeps an empty annotation empty', () => {
  const annotations = { note: null };
  const spec = { podPolicy: { annotations } };
  const { object } = converted('v1alpha1', 'MysqlCluster', spec, { annotations });
  assert.deepEqual(object.metadata.annotations, { note: '' });
  assert.deepEqual(object.spec.pod.annotations, { note: '' });
});

it('writes a cluster that is accepted for a fraction of a CPU and a MySQL 5.7 SQL mode', () => {
  const { object, notes } = converted('v1beta1', 'MysqlCluster', {
    resources: { requests: { cpu: 0.5 } },
    mysqlConfig: { myCnf: { sql_mode: 'ANSI,NO_AUTO_CREATE_USER', sync_binlog: '1' } },
  });
  const { config, resources } = object.spec.mysql;
  assert.deepEqual([config.sql_mode, config.sync_binlog], ['ANSI', '1']);
  assert.deepEqual(resources, { requests: { cpu: '0.5' } });
  assert.match(notes, /sql_mode MySQL 8.0 removed NO_AUTO_CREATE_USER/);
  assert.doesNotMatch(notes, /not accepted/);
});

it('makes a user without grants of USAGE', () => {
  const { object, notes } = converted('v1alpha1', 'MysqlUser', {
    permissions: [{ database: '*', tables: ['*'], privileges: ['USAGE'] }],
    userOwner: { clusterName: 'shop' },
    secretSelector: { secretName: 'pw' },
  });
  assert.deepEqual([object.spec.grants, notes], [undefined, '']);
});

it('reads quoted numbers', () => {
  const { spec } = converted('v1beta1', 'MysqlCluster', { replicas: '5', maxLagTime: '5' }).object;
  assert.deepEqual([spec.replicas, spec.ha], [5, { maxLag: '5s' }]);
});

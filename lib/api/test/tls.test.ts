import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readRequest } from '../src/index.ts';
import { validateMysqlCluster } from '../src/validate/mysql-cluster.ts';

const refused = (tls) =>
  validateMysqlCluster({
    apiVersion: 'radondb.com/v1',
    kind: 'MysqlCluster',
    metadata: { name: 'demo' },
    spec: { tls },
  }).problems.map(({ field }) => field);

test('extra names are DNS names or IP addresses', () => {
  const extraNames = ['db', 'db.example.com', '*.example.com', '192.0.2.1', '2001:db8::1'];
  assert.deepEqual(refused({ extraNames }), []);
  for (const name of ['db:3306', 'DB', 'a,b', 'a b', '*', '*.com', '192.0.2.256', 'db.', '[::1]'])
    assert.deepEqual(refused({ extraNames: [name] }), ['spec.tls.extraNames[0]'], name);
});

test('the certificate has one source, which is not a Secret of the operator', () => {
  const certManager = { issuerRef: { name: 'company' } };
  assert.deepEqual(refused({ secretName: 'ours', certManager }), ['spec.tls.certManager']);
  assert.deepEqual(refused({ secretName: 'demo-tls' }), ['spec.tls.secretName']);
});

test('the overlap of a CA rotation is a duration of at most 90 days', () => {
  const read = (text) => readRequest('rotate-ca', { 'radondb.com/rotate-ca': text });
  assert.equal(read('one').overlapMs, 300_000);
  assert.equal(read('one overlap=0s').overlapMs, 0);
  for (const overlap of ['1d', '2161h', '-1s'])
    assert.match(read(`one overlap=${overlap}`).problem, /between 0s and 2160h/);
});

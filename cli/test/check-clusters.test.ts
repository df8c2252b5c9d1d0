import assert from 'node:assert/strict';
import { it } from 'node:test';
import { checkClusters } from '../src/doctor/check-clusters.ts';

it('doctor warns of tables without a primary key in a cluster that is Ready', async () => {
  const conditions = [
    { type: 'Ready', status: 'True', reason: 'AllMembersReady', message: '' },
    {
      type: 'TablesWithoutPrimaryKey',
      status: 'True',
      reason: 'PrimaryKeyMissing',
      message: 'shop.tag',
    },
  ];
  const cluster = {
    metadata: { name: 'demo' },
    spec: {},
    status: { conditions, readyMembers: '3/3' },
  };
  const schedule = { metadata: { namespace: 'default' }, spec: { clusterRef: { name: 'demo' } } };
  const client = { list: async () => ({ items: [schedule] }) };
  const access = { command: 'radondb', namespace: 'default', place: ' --context test', client };
  const findings = await checkClusters(access, [cluster]);
  assert.deepEqual(
    findings.map(({ level }) => level),
    ['warning'],
  );
  assert.match(findings[0].message, /shop\.tag/u);
  assert.match(findings[0].todo, /Add a primary key/u);
});

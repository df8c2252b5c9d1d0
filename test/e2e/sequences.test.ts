import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sequencesOf } from './sequences.ts';

test('scenarios stay together within a group, and until the cluster has three members again', () => {
  const scaled = [
    { name: 'scale out', members: 5 },
    { name: 'lose two nodes' },
    { name: 'scale in', members: 3 },
  ];
  const group = [{ name: 'pair the sites' }, { name: 'switch the sites' }];
  const [first, last] = [{ name: 'kill mysqld' }, { name: 'drain a node' }];
  const sequences = sequencesOf([first, ...scaled, ...group, last], [group]);
  assert.deepEqual(sequences, [[first], scaled, group, [last]]);
});

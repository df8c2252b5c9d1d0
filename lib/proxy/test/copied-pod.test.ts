import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withinNamespace } from '../src/standalone/mounts.ts';
import { namespaceIn } from '../src/standalone/pod-namespace.ts';

test('a proxy ignores the members of another namespace, if it knows its own', () => {
  const list = { clusterId: 'c', hosts: new Map([['demo-0', 'demo-0.demo-members.shop.svc']]) };
  const members = (search) => withinNamespace(list, namespaceIn(`search ${search}\n`)).hosts.size;
  assert.equal(members('staging.svc.cluster.local svc.cluster.local cluster.local'), 0);
  assert.equal(members('shop.svc.example.org svc.example.org'), 1);
  assert.equal(members('corp.svc.example.org example.org'), 1);
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { customResourceDefinition, KINDS } from '@radondb/api/crd';
import { customResources } from '../../src/api-server/kinds/custom.ts';
import { served } from '../../src/api-server/lifecycle/context.ts';

for (const kind of KINDS) {
  test(`a ${kind.kind} that an earlier release stored without a status is read as unobserved`, () => {
    const [resource] = customResources(customResourceDefinition(kind));
    const stored = Object.freeze({ kind: kind.kind, metadata: { name: 'a' }, spec: {} });
    assert.deepEqual(served(resource, stored), { ...stored, status: { observedGeneration: -1 } });
    const reconciled = { ...stored, status: { observedGeneration: 1 } };
    assert.deepEqual(served(resource, reconciled), reconciled);
  });
}

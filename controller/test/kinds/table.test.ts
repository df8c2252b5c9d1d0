import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KINDS as DESCRIBED } from '@radondb/api/crd';
import { KINDS as REVIEWED } from '../../../webhook/src/review/kinds/table.ts';
import { KINDS as RECONCILED } from '../../src/kinds/table.ts';

test('every kind that has a CRD is reviewed by the webhook and reconciled', () => {
  const described = DESCRIBED.map(({ kind }) => kind);
  assert.deepEqual(
    REVIEWED.map(({ kind }) => kind),
    described,
  );
  assert.deepEqual(
    RECONCILED.map(({ resource }) => resource.kind),
    described,
  );
});

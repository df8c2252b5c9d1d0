import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  mysqlDatabaseSchema,
  validateMysqlDatabase,
  validateMysqlDatabaseUpdate,
} from '@radondb/api';
import { aDatabase } from '../../../../../lib/api/test/builders.ts';
import { planDatabase } from '../../../../src/kinds/accounts/database/plan.ts';
import { FINALIZER } from '../../../../src/kinds/accounts/plan.ts';

const NAME = 'radondb_init_sql';
const MESSAGE = `${NAME} is a system or operator schema: choose another name`;

function planOf(spec, metadata = {}) {
  const declared = aDatabase(spec);
  const object = { ...declared, metadata: { ...declared.metadata, uid: 'u', ...metadata } };
  const { problems } = validateMysqlDatabase(declared);
  const cluster = { object: {}, allows: true, isBeingDeleted: false };
  return planDatabase({ nowMs: 0, object, database: null, problems, cluster, rivals: [] });
}

describe(`a MysqlDatabase for the schema ${NAME}`, () => {
  it('cannot be created', () => {
    assert.deepEqual(validateMysqlDatabase(aDatabase({ name: NAME })).problems, [
      { field: 'spec.name', reason: 'FieldValueForbidden', message: MESSAGE },
    ]);
  });

  it('that exists can be updated, but no other can be renamed to it', () => {
    const after = aDatabase({ name: NAME, reclaimPolicy: 'Retain' });
    const before = aDatabase({ name: NAME, reclaimPolicy: 'Delete' });
    assert.deepEqual(validateMysqlDatabaseUpdate(before, after).problems, []);
    const renamed = validateMysqlDatabaseUpdate(aDatabase({ name: 'shop' }), after);
    assert.match(renamed.problems.at(-1).message, /^cannot be changed/);
    // A CEL rule on the whole object would also refuse the removal of its finalizer.
    assert.doesNotMatch(JSON.stringify(mysqlDatabaseSchema), new RegExp(NAME));
  });

  it('that exists is stalled, with the reason', () => {
    assert.deepEqual(planOf({ name: NAME }).verdict, {
      state: 'stalled',
      reason: 'InvalidSpec',
      message: `spec.name: ${MESSAGE}.`,
    });
  });

  it('that exists can be deleted, which never drops the schema', () => {
    const deleted = { finalizers: [FINALIZER], deletionTimestamp: new Date(0).toISOString() };
    const policyOf = (name) => planOf({ name, reclaimPolicy: 'Delete' }, deleted).request.policy;
    assert.deepEqual([policyOf(NAME), policyOf('shop')], ['retain', 'drop']);
  });
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { selectionKey } from '@radondb/api/v1';
import { SchemaGuard } from '../../../src/features/migration/schema-guard.ts';

function check(copied, wanted) {
  const rows = async () => (copied ? [{ recorded: selectionKey(copied) }] : []);
  const context = { server: { sql: { write: (_use, work) => work({ rows }) } } };
  return new SchemaGuard(context, (work) => work()).check(wanted, { applierError: null });
}

test('the lead follows only the schemas that were copied, and says how to restore them', async () => {
  assert.equal(await check(undefined, undefined), null);
  assert.equal(await check({ include: ['a', 'b'] }, { include: ['b', 'a'] }), null);
  const removed = await check({ exclude: ['a'] }, undefined);
  assert.equal(removed.reason, 'SchemasChanged');
  assert.match(removed.message, /Set it to \{"exclude":\["a"\]\}/);
  assert.match((await check(undefined, { exclude: ['a'] })).message, /Remove that field/);
});

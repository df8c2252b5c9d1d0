import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KINDS } from '../src/crd/kinds.ts';
import { REFERENCES, referencesIn } from '../src/references.ts';

/** Fields that look like references, and give their author no access to anything. */
const HARMLESS = [
  // Keys of an object whose name is checked.
  /Ref\.key$|\.items\.#\.(key|path)$/,
  // Metadata that the operator puts on its own objects.
  /^MysqlCluster\.storage\./,
];

function* textFields(schema, path) {
  if ([schema.type].flat().includes('string') && schema.enum === undefined) yield { path, schema };
  for (const [name, child] of Object.entries(schema.properties ?? {}))
    yield* textFields(child, [...path, name]);
  if (schema.items !== undefined) yield* textFields(schema.items, [...path, '#']);
}

/** A reference has such a word in its path, or is the name of an object and has it in its text. */
function isReference({ path, schema }) {
  if (/secret|configmap|claim/i.test(path.join('.'))) return true;
  return schema.maxLength === 253 && /Secret|ConfigMap|[cC]laim/.test(schema.description ?? '');
}

for (const { kind, schema } of KINDS) {
  test(`the access check covers every Secret, ConfigMap and claim that a ${kind} names`, () => {
    const fields = [...textFields(schema.properties.spec, [])];
    const found = fields
      .filter(isReference)
      .map(({ path }) => path.join('.'))
      .filter((path) => !HARMLESS.some((it) => it.test(`${kind}.${path}`)));
    const { names = {}, receivers = [] } = REFERENCES[kind] ?? {};
    assert.deepEqual(Object.keys(names).sort(), found.sort(), 'update lib/api/src/references.ts');
    for (const receiver of receivers)
      assert.ok(
        fields.some(({ path }) => `${path.join('.')}.`.startsWith(`${receiver}.`)),
        receiver,
      );
  });
}

test('references are found in lists, and a malformed spec has none', () => {
  const spec = { pod: { volumes: [null, { secret: { secretName: 'a' } }], sidecars: 7 } };
  assert.deepEqual(referencesIn('MysqlCluster', spec), [
    { kind: 'Secret', name: 'a', field: 'spec.pod.volumes[1].secret.secretName' },
  ]);
  assert.deepEqual(referencesIn('MysqlCluster', 'text'), []);
});

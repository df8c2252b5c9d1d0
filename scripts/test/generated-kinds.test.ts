import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { customResourceDefinition, KINDS, MYSQL_USER } from '@radondb/api/crd';
import { parse } from 'yaml';
import { fillKinds, renderYaml } from '../src/generated/kinds.ts';

const definitions = KINDS.map((kind) => ({ definition: customResourceDefinition(kind) }));

describe('generated YAML', () => {
  it('is what it was made from', () => {
    for (const { definition } of definitions) {
      assert.deepEqual(parse(renderYaml(definition)), JSON.parse(JSON.stringify(definition)));
    }
    const awkward = {
      empty: {},
      none: [],
      on: 'on',
      'a b': 'no',
      text: 'true',
      number: '1e3',
      lines: 'a\nb: c # d',
      nested: [
        [1, [2]],
        [{ a: [] }, { b: { c: null } }],
      ],
      dash: '- a',
      blank: '',
    };
    assert.deepEqual(parse(renderYaml(awkward)), awkward);
    assert.deepEqual(parse(renderYaml(awkward), { version: '1.1' }), awkward);
  });
});

describe('a new kind', () => {
  const jobs = { apiGroups: ['batch'], resources: ['jobs'], verbs: ['create'] };
  const kinds = [{ ...MYSQL_USER, plural: 'backups', controller: { rules: [jobs] } }];

  it('gets its permissions and keeps the hand-written ones', () => {
    const text = 'rules:\n  # BEGIN kinds: rules\n  - old\n  # END kinds\n  - kept\n';
    assert.deepEqual(parse(fillKinds(text, kinds)).rules, [
      { apiGroups: ['radondb.com'], resources: ['backups'], verbs: ['get', 'list', 'watch'] },
      { apiGroups: ['radondb.com'], resources: ['backups/status'], verbs: ['patch'] },
      jobs,
      'kept',
    ]);
  });

  it('is registered with the webhook', () => {
    const text = '# BEGIN kinds: resources\n# END kinds\n';
    assert.deepEqual(parse(fillKinds(text, kinds)), { resources: ['backups'] });
  });

  it('is not dropped silently from a manifest that has lost its markers', () => {
    assert.throws(() => fillKinds('rules: []\n', kinds), /BEGIN kinds/);
  });
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { quoteName } from '@radondb/mysql/sql';
import * as fc from 'fast-check';
import { Grants } from '../../src/session/grants.ts';

const USUAL = [
  'GRANT SELECT, EVENT, TRIGGER ON *.* TO `app`@`%`',
  'REVOKE SELECT ON `mysql`.* FROM `app`@`%`',
];

test('a partial revoke hides only its schema, and a column grant shows nothing, whatever the names', async () => {
  const unit = fc.constantFrom('`', ' ON *.* TO ', ', SELECT, ', '*', '.', 'é', '\n', ')');
  const property = fc.property(fc.string({ unit, minLength: 1 }), (name) => {
    const quoted = quoteName(name);
    const grants = new Grants([
      ...USUAL,
      `REVOKE SELECT ON ${quoted}.* FROM \`app\`@\`%\``,
      `GRANT SELECT (${quoted}, \`b\`) ON ${quoted}.\`t\` TO \`app\`@\`%\``,
      `GRANT ${quoted}@\`%\` TO \`app\`@\`%\``,
    ]);
    assert.deepEqual(grants.hiding([]), [`SELECT ON ${quoted}.*`]);
    assert.deepEqual(grants.hiding([name, 't']), [`SELECT ON ${quoted}.\`t\``]);
    assert.deepEqual(grants.hiding(['other']), []);
  });
  await fc.assert(property, { seed: 1 });
  assert.deepEqual(new Grants(USUAL).hiding([]), []);
});

test('grants on a schema or a table suffice only for it', () => {
  const grants = new Grants([
    'GRANT ALL PRIVILEGES ON `a`.* TO `app`@`%`',
    'GRANT SELECT, TRIGGER ON `b`.`t` TO `app`@`%`',
    'GRANT SELECT, EVENT, TRIGGER ON `c`.* TO `app`@`%`',
    'GRANT EXECUTE ON PROCEDURE `c`.`p` TO `app`@`%`',
  ]);
  for (const scope of [['a'], ['a', 't'], ['b', 't']]) assert.deepEqual(grants.hiding(scope), []);
  for (const scope of [[], ['b'], ['b', 'u']]) assert.match(grants.hiding(scope)[0], /^SELECT/);
  assert.deepEqual(grants.hiding(['c']), ['EXECUTE ON `c`.*']);
});

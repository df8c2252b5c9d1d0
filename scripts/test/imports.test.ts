import assert from 'node:assert/strict';
import { test } from 'node:test';
import { allowedImports, importProblems } from '../src/imports/rules.ts';

const ALLOWED = allowedImports(`## Packages

| Package | Role | Imports |
| --- | --- | --- |
| [\`low\`](low/README.md) | Used by \`high\` | |
| \`high\` | | \`low\` |

## Next
`);
const USES_LOW = { 'high/src/main.ts': "import { a } from '@radondb/low/sql';" };
const problemsOf = (files) => importProblems(new Map(Object.entries(files)), ALLOWED);

test('imports that follow the table pass, and a folder may import its parent', () => {
  const files = {
    ...USES_LOW,
    'low/src/a/one.ts': "import { b } from './inner/two.ts';\nexport * from '../b/three.ts';",
    'low/src/a/inner/two.ts': "import type { C } from '../four.ts';",
  };
  assert.deepEqual(problemsOf(files), []);
});

test('an import against the table is reported, also a dynamic or a relative one', () => {
  const text = "await import('@radondb/high');\nimport { a } from '../../high/src/main.ts';";
  assert.deepEqual(problemsOf({ ...USES_LOW, 'low/src/one.ts': text }), [
    'low/src/one.ts: ARCHITECTURE.md does not allow low to import high',
    'low/src/one.ts: import ../../high/src/main.ts by package name',
  ]);
});

test('a library that imports a program is reported, although the table allows it', () => {
  const files = { 'low/src/main.ts': '', 'lib/high/src/one.ts': USES_LOW['high/src/main.ts'] };
  assert.equal(
    problemsOf(files)[0],
    'lib/high/src/one.ts: a library must not import the program low',
  );
});

test('a table entry that no source needs is reported', () => {
  assert.deepEqual(problemsOf({}), ['ARCHITECTURE.md: high does not import low']);
});

test('a cycle through three nested folders is reported with its imports', () => {
  const files = {
    ...USES_LOW,
    'low/src/x/a/1.ts': "import { b } from '../b/deep/2.ts';",
    'low/src/x/b/3.ts': "import type { C } from '../c/4.ts';",
    'low/src/x/c/5.ts': "import { a } from '../a/6.ts';",
  };
  assert.deepEqual(problemsOf(files), [
    'Folders import each other: low/src/x/a/1.ts imports low/src/x/b/deep/2.ts, ' +
      'low/src/x/b/3.ts imports low/src/x/c/4.ts, low/src/x/c/5.ts imports low/src/x/a/6.ts',
  ]);
});

test('the failover code imports no feature, and no feature imports another', () => {
  const files = {
    ...USES_LOW,
    'agent/src/features.ts': "export { a } from './features/a/index.ts';",
    'agent/src/features/a/index.ts': "import './task.ts';\nimport '../../config/one.ts';",
    'agent/src/features/b/index.ts': "import type { A } from '../a/task.ts';",
    'agent/src/ha/member.ts': "import '../config/one.ts';\nimport '../features/b/index.ts';",
    'agent/src/http/api.ts': "import '../features.ts';",
  };
  assert.deepEqual(
    problemsOf(files).map((it) => it.split(':')[0]),
    [
      'agent/src/features/b/index.ts imports agent/src/features/a/task.ts',
      'agent/src/ha/member.ts imports agent/src/features/b/index.ts',
      'agent/src/http/api.ts imports agent/src/features.ts',
    ],
  );
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandName } from '../../lib/runtime/src/command/name.ts';

const PATH = '/usr/bin:/opt/tools/bin/';

for (const [how, env, expected] of [
  ['from PATH', { PATH, RADONDB_STARTED_AS: '/opt/tools/bin/radondb' }, 'radondb'],
  ['by its path', { PATH, RADONDB_STARTED_AS: '/my tools/radondb' }, "'/my tools/radondb'"],
  ['by npm start', { PATH, npm_lifecycle_script: 'bin/radondb up' }, 'npm exec radondb --'],
  ['by npm exec', { PATH, npm_lifecycle_script: '"radondb"' }, 'npm exec radondb --'],
  ['inside another npm script', { PATH, npm_lifecycle_script: 'node test.js' }, 'radondb'],
])
  test(`hints name the command as it was started: ${how}`, () => {
    assert.equal(commandName(env), expected);
  });

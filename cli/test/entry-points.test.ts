import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import product from '../../package.json' with { type: 'json' };
import workspace from '../package.json' with { type: 'json' };
import { temporaryFolder } from './temporary-folder.ts';

const COMMANDS = [
  ...Object.values(product.bin),
  ...Object.values(workspace.bin).map((path) => join('cli', path)),
  ...Object.values(product.scripts).filter((script) => /^\S*(node .*\.ts|radondb )/.test(script)),
];

test('with an old Node on PATH, every entry point uses the Node of the checkout or asks for it', (t) => {
  const cwd = temporaryFolder(t);
  for (const path of ['bin', 'cli/bin', 'scripts/node'])
    cpSync(join(import.meta.dirname, '../..', path), join(cwd, path), { recursive: true });
  const addNode = (folder, version) => {
    mkdirSync(join(cwd, folder), { recursive: true });
    writeFileSync(join(cwd, folder, 'node'), `#!/bin/sh\necho ${version}\n`, { mode: 0o755 });
  };
  const env = { PATH: `${cwd}/host:/usr/bin:/bin` };
  const run = (command) => spawnSync(command, { cwd, env, shell: true, encoding: 'utf8' });

  addNode('host', 'v24.1.0');
  for (const command of COMMANDS) {
    const { status, stderr } = run(command);
    assert.equal(status, 1, command);
    assert.match(stderr, /needs Node 26.*run npm ci/s, command);
  }
  addNode('node_modules/.bin', 'v26.1.0');
  for (const command of COMMANDS) assert.equal(run(command).stdout, 'v26.1.0\n', command);
});

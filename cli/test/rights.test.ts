import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { RIGHTS } from '../src/kube/rights.ts';
import { createProgram } from '../src/program.ts';
import { renderRights } from './rights-table.ts';
import { silentTerminal } from './run-cli.ts';

test('docs/reference/cli.md lists what each command needs, as cli/src/kube/rights.ts has it', () => {
  const page = readFileSync(new URL('../../docs/reference/cli.md', import.meta.url), 'utf8');
  const table = renderRights();
  assert.ok(page.includes(table), `docs/reference/cli.md should have this table:\n${table}`);
});

test('every command that speaks with an API server has its rights listed', () => {
  const { commands } = createProgram({ env: {}, terminal: silentTerminal(), isPlugin: true });
  const speaking = commands.filter((it) => it.options.some(({ long }) => long === '--kubeconfig'));
  assert.deepEqual(speaking.map((it) => it.name()).toSorted(), Object.keys(RIGHTS).toSorted());
});

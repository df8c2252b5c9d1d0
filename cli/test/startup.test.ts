import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { it } from 'node:test';
import { promisify } from 'node:util';

const PROGRAM = import.meta.resolve('../src/program.ts');
const LIST_MODULES = `
  import { registerHooks } from 'node:module';
  registerHooks({ load: (url, context, next) => (console.log(url), next(url, context)) });
  await import(process.argv[1]);
`;
/** Every command and every shell completion would pay for them in time and memory. */
const LOADED_ON_DEMAND = [
  /\/(agent|backup|controller|migration|webhook)\/src\//,
  /\/node_modules\/(mysql2|express|esbuild|@kubernetes|@peculiar|@aws-sdk|@azure|@google-cloud)\//,
];

it('defines the commands without loading the other programs or the large libraries', async () => {
  const flags = ['--conditions=@radondb/source', '--input-type=module'];
  const { stdout } = await promisify(execFile)(process.execPath, [
    ...flags,
    '--eval',
    LIST_MODULES,
    PROGRAM,
  ]);
  const modules = stdout.split('\n');
  assert.ok(modules.includes(PROGRAM));
  const found = LOADED_ON_DEMAND.flatMap((pattern) => modules.find((it) => pattern.test(it)) ?? []);
  assert.deepEqual(found, []);
});

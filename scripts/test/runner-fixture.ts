import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { type CommandResult, runCommand } from '@radondb/binaries';
import { aFolder } from '../../lib/binaries/test/builders.ts';

export const RUNNER = fileURLToPath(new URL('../src/run-tests.ts', import.meta.url));

export async function aRepository(t: TestContext, files: Record<string, string>): Promise<string> {
  const root = await aFolder(t);
  await writeFile(join(root, 'package.json'), '{"type":"module"}');
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(join(root, path)), { recursive: true });
    await writeFile(join(root, path), `import { describe, test } from 'node:test';\n${text}`);
  }
  return root;
}

/** It leaves out the seed and the settings of the run that this test is part of. */
export function environmentOf(root: string): NodeJS.ProcessEnv {
  const { PATH, HOME, TMPDIR, NODE_COMPILE_CACHE } = process.env;
  return {
    PATH,
    HOME,
    TMPDIR,
    NODE_COMPILE_CACHE,
    RADONDB_TEST_ROOT: root,
    RADONDB_MYSQL_SOURCES: 'none',
  };
}

export async function runIn(
  root: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv = {},
  program = RUNNER,
): Promise<CommandResult> {
  return await runCommand(
    { file: process.execPath, args: [program] },
    { args, env: { ...environmentOf(root), ...env }, timeoutMs: 120_000 },
  );
}

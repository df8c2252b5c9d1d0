/** End-to-end scenarios in real pods as tests. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { findPrograms } from '../../nodes/programs.ts';
import { findRealMysqld } from '../mysql/mysqld-sandbox.ts';

const MAIN = join(import.meta.dirname, '../../e2e/main.ts');
const DEADLINE_MS = 580_000;

const found = await findRealMysqld();
const reason = 'reason' in found ? found.reason : await whyNoNodes();
/** A node is more than a person's machine must have; `.ci/run` installs what it takes, and a test that CI does not run is none. */
export const skip = process.env['CI'] === 'true' ? false : reason;

async function whyNoNodes(): Promise<string | false> {
  if (process.getuid?.() !== 0) return 'nodes need root: namespaces, mounts, iptables';
  return await findPrograms(process.env).then(
    () => false as const,
    (error: unknown) => (error instanceof Error ? error.message : String(error)),
  );
}

/** Runs `npm run test:e2e` with these arguments; it must pass and leave no mount behind. */
export async function assertScenariosPass(args: readonly string[]): Promise<void> {
  assert.equal(reason, false);
  const { code, text } = await endToEnd(args);
  assert.equal(code, 0, text);
  assert.match(text, /[1-9]\d* passed, 0 failed/);
  const mounts = readFileSync('/proc/self/mounts', 'utf8');
  assert.doesNotMatch(mounts, /radondb-nodes-/);
}

/** Runs a program of test/e2e, which must pass. @returns its output */
export async function runProgram(name: string, ...args: readonly string[]): Promise<string> {
  const words = ['--conditions=@radondb/source', join(dirname(MAIN), name), ...args];
  const ran = promisify(execFile)(process.execPath, words);
  return (await ran.catch(({ stdout, stderr }) => assert.fail(stdout + stderr))).stdout;
}

async function endToEnd(args: readonly string[]): Promise<{ code: number | null; text: string }> {
  return await new Promise((resolve) => {
    const child = execFile(
      process.execPath,
      ['--conditions=@radondb/source', MAIN, ...args],
      { timeout: DEADLINE_MS, maxBuffer: 16 * 1024 * 1024 },
      (_error, stdout, stderr) => resolve({ code: child.exitCode, text: `${stdout}${stderr}` }),
    );
  });
}

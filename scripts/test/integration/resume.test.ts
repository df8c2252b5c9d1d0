/** The runner and the report as processes, on small Git repositories. */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { CommandResult } from '@radondb/binaries';
import { eventually } from '../../../test/support/wait.ts';
import { endLeftovers } from '../../src/testing/leftovers.ts';
import { readAttempts } from '../../src/testing/result-files.ts';
import { aRepository, environmentOf, RUNNER, runIn } from '../runner-fixture.ts';

const REPORT = join(import.meta.dirname, '../../src/testing/report.ts');
const PASSES = "test('one', () => console.log('seed', process.env.RADONDB_TEST_SEED));";
const MAY_FAIL = "test('one', () => { if (process.env.FAIL) throw new Error('so bad'); });";

function commit(root: string): void {
  const git = (...args: string[]): unknown =>
    execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@localhost', ...args], {
      cwd: root,
      env: { PATH: process.env['PATH'] },
    });
  git('init', '-q');
  git('add', '.');
  git('commit', '-qm', 'Test', '--allow-empty');
}

async function aCheckout(t: TestContext, ...bodies: string[]): Promise<string> {
  const files = bodies.map((body, index) => [`test/${index}.test.ts`, body]);
  const root = await aRepository(t, Object.fromEntries(files));
  writeFileSync(join(root, '.gitignore'), '.build\n');
  commit(root);
  return root;
}

const report = (root: string, ...args: string[]): Promise<CommandResult> =>
  runIn(root, ['unit', ...args], {}, REPORT);

function assertEnded(
  { code, stdout, stderr }: CommandResult,
  expected: number,
  text: RegExp,
): void {
  assert.match(stdout + stderr, text);
  assert.equal(code, expected);
}

function isAlive(pid: number): boolean {
  try {
    return readFileSync(`/proc/${pid}/cmdline`).length > 0;
  } catch {
    return false;
  }
}

test('a killed run keeps its results, leaves no process, and resumes', {
  timeout: 180_000,
}, async (t) => {
  const root = await aCheckout(
    t,
    PASSES,
    `import { spawn } from 'node:child_process';
import { mkdirSync } from 'node:fs';
test('hangs', () => {
  if (!process.env.HANG) return;
  const cluster = spawn('sleep', ['300'], { detached: true, stdio: 'ignore' });
  mkdirSync('.build/pids/' + process.pid + '-' + cluster.pid, { recursive: true });
});`,
  );
  const folder = join(root, '.build/test-results');
  const env = { ...environmentOf(root), HANG: '1' };
  const runner = spawn(process.execPath, [RUNNER, 'unit', '--seed=5'], { env, stdio: 'ignore' });
  t.after(() => runner.kill());
  const pids = (): string[] => globSync('*', { cwd: join(root, '.build/pids') });
  await eventually('one file hangs', () => pids().length);
  await eventually('the other has a result', async () => (await readAttempts(folder)).length);
  const [file, cluster] = pids()[0].split('-').map(Number);
  await endLeftovers(folder, () => assert.fail('The runner is still alive.'), 0);

  runner.kill('SIGKILL');
  await once(runner, 'exit');
  await eventually('the test process ends', () => !isAlive(file));
  await endLeftovers(`${folder}-other`, () => assert.fail('They belong to another folder.'), 0);
  assert.ok(isAlive(cluster));
  await endLeftovers(folder, () => {}, 0);
  assert.ok(!isAlive(cluster));

  assert.match(readFileSync((await readAttempts(folder))[0].log, 'utf8'), /seed 5/);
  const [index] = globSync(join(folder, '*/results.jsonl'));
  appendFileSync(index, '{"name":"test/1.te');
  assertEnded(await report(root, '--seed=5'), 3, /1 passed, 0 flaky, 0 failed, 1 not run/);
  assertEnded(await runIn(root, ['unit', '--resume', '--seed=5']), 0, /1 files, and 1 that passed/);
  assertEnded(await report(root, '--seed=5'), 0, /2 passed, 0 flaky, 0 failed, 0 not run/);
  appendFileSync(index, '\n');
  await assert.rejects(readAttempts(folder), /Line 2 of .* is not a test result/);
});

test('a failure is repeated alone, and passes add up over commits with --since', async (t) => {
  const root = await aCheckout(t, PASSES, MAY_FAIL, MAY_FAIL);
  await runIn(root, ['unit'], { FAIL: '1' });
  assertEnded(await runIn(root, ['test/1', '--resume']), 0, /^flaky .*test\/1/m);
  assertEnded(await report(root), 1, /1 passed, 1 flaky, 1 failed/);
  commit(root);
  assertEnded(await runIn(root, ['unit', '--resume', '--since=HEAD~']), 0, /1 files, and 2 that/);
  assertEnded(await report(root, '--since=HEAD~'), 0, /2 passed, 1 flaky, 0 failed, 0 not run/);
  assertEnded(await report(root), 3, /2 not run/);
  assertEnded(await report(root, '--since=nothing'), 1, /--since must name HEAD or an ancestor/);
});

test('a tree that is dirty, or is edited during the run, does not count as its commit', async (t) => {
  const edits = "if (process.env.EDIT) (await import('node:fs')).writeFileSync('new', '');";
  const root = await aCheckout(t, `${edits}${PASSES}`);
  assertEnded(await runIn(root, ['unit'], { EDIT: '1' }), 0, /The tree changed during the run/);
  assertEnded(await runIn(root, ['unit', '--resume']), 0, /1 files, and 0 that passed/);
  assertEnded(await report(root), 0, /\+dirty\.\w+ with seed 1: 1 passed/);
  writeFileSync(join(root, 'new'), 'other');
  assertEnded(await report(root), 3, /1 not run/);
  rmSync(join(root, 'new'));
  assertEnded(await report(root), 3, /1 not run/);
});

test('the shards of two machines make one report, in which a required skip has not run', async (t) => {
  const root = await aCheckout(t, PASSES, `${PASSES} test('two', { skip: 'needs root' });`);
  const shard = (index: number): Promise<CommandResult> =>
    runIn(root, ['unit', `--shard=${index}/3`, `--results=.build/all/${index}`]);
  assertEnded(await shard(1), 0, /1 passed/);
  assertEnded(await shard(2), 1, /a required test was skipped/);
  assertEnded(await shard(3), 1, /This shard has no test file/);
  assertEnded(await report(root, '--results=.build/all'), 3, /test\/1.*\(skipped on .*: 1 passed/s);
});

test('a run that its budget cuts is incomplete', async (t) => {
  const slow = "test('one', () => new Promise((resolve) => setTimeout(resolve, 1100)));";
  // At least one more than the unit tier runs at once.
  const root = await aCheckout(t, ...Array.from({ length: 9 }, () => slow));
  const cut = await runIn(root, ['unit', '--budget=1s']);
  assertEnded(cut, 3, /INCOMPLETE.* skipped, \d files? not run\n$/s);
});

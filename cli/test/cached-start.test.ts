import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import {
  chownSync,
  cpSync,
  globSync,
  mkdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { bundleCommand } from '../../lib/binaries/src/bundle/command.ts';
import { temporaryFolder } from './temporary-folder.ts';

const ROOT = join(import.meta.dirname, '../..');
const AS_ROOT = { skip: process.geteuid?.() !== 0 && 'only root can act as another user' };
const FILES = {
  'main.ts': `console.log('from the sources');
process.exitCode = 0;`,
  'word.ts': `export const word: string = 'old';`,
  'late.ts': `export const url: string = import.meta.url;

export function fail(): never {
  throw new Error('failed');
}`,
  'start.ts': `import { word } from './word.ts';
export async function start(): Promise<void> {
  if (process.argv[2] === 'url') console.log((await import('./late.ts')).url);
  else if (process.argv[2] === 'fail') (await import('./late.ts')).fail();
  else if (process.argv[2] === 'wait') await new Promise(() => {});
  else console.log(word);
  process.exitCode = 0;
}`,
};

async function output(command: string[], env: NodeJS.ProcessEnv, uid?: number): Promise<string> {
  const [file = '', ...args] = command;
  const options = { env: { PATH: process.env['PATH'], ...env }, cwd: '/', uid };
  return (await promisify(execFile)(file, args, options)).stdout.trim();
}

function entriesIn(cache: string): string[] {
  return globSync(join(cache, 'radondb-mysql/command-*/*'));
}

/** Files that have just changed are not cached, so this runs the command until they are. */
async function untilCached(cache: string, run: () => Promise<unknown>): Promise<string> {
  for (let attempt = 0; attempt < 10; attempt++) {
    await run();
    const [entry] = entriesIn(cache);
    if (entry !== undefined) return entry;
    await sleep(500);
  }
  assert.fail('nothing was cached');
}

/** The real launcher and bundler around a program of a few lines. */
function smallCheckout(t: TestContext, cache = temporaryFolder(t)) {
  const root = join(temporaryFolder(t), 'a checkout #1');
  for (const path of ['bin', 'lib/binaries/src/bundle', 'package.json'])
    cpSync(join(ROOT, path), join(root, path), { recursive: true });
  symlinkSync(join(ROOT, 'node_modules'), join(root, 'node_modules'));
  mkdirSync(join(root, 'cli/src'), { recursive: true });
  // npm gives all files of a package the same modification time.
  const write = (name: string, text: string): void => {
    writeFileSync(join(root, 'cli/src', name), text);
    utimesSync(join(root, 'cli/src', name), 499_162_500, 499_162_500);
  };
  for (const [name, text] of Object.entries(FILES)) write(name, text);
  const run = (args: string[] = [], env: NodeJS.ProcessEnv = {}): Promise<string> =>
    output([join(root, 'bin/radondb'), ...args], { XDG_CACHE_HOME: cache, ...env });
  return { root, cache, write, run };
}

/** The real program where every user can read it. The checkout and Node may be in root's home. */
async function publicCheckout(t: TestContext): Promise<string> {
  const root = temporaryFolder(t);
  const { inputs } = await bundleCommand(ROOT);
  for (const path of ['bin', 'cli/src', 'node_modules/@radondb', ...inputs])
    cpSync(join(ROOT, path), join(root, path), { recursive: true, verbatimSymlinks: true });
  cpSync(process.execPath, join(root, 'node_modules/.bin/node'));
  execFileSync('chmod', ['-R', 'a+rX', root]);
  return root;
}

test('a changed source file takes effect, also with the same size and modification time', async (t) => {
  const { root, cache, write, run } = smallCheckout(t);
  const entry = await untilCached(cache, run);
  const { ino } = statSync(entry);
  assert.equal(await run(), 'old');
  assert.equal(statSync(entry).ino, ino, 'the entry was used, not replaced');
  write('word.ts', FILES['word.ts'].replace('old', 'new'));
  assert.equal(await run(), 'new');
  rmSync(join(root, 'cli/src/word.ts'));
  assert.equal(await run(), 'from the sources');
});

test('a damaged cache is replaced', async (t) => {
  const { cache, run } = smallCheckout(t);
  const entry = await untilCached(cache, run);
  const intact = readFileSync(entry);
  const altered = Buffer.from(intact.toString('latin1').replaceAll('old', 'bad'), 'latin1');
  for (const damaged of [altered, intact.subarray(0, intact.length / 2), Buffer.alloc(0)]) {
    writeFileSync(entry, damaged);
    assert.equal(await run(), 'old');
    assert.notDeepEqual(readFileSync(entry), damaged);
  }
});

test("concurrent first runs of two checkouts never get each other's code", async (t) => {
  const first = smallCheckout(t);
  const second = smallCheckout(t, first.cache);
  second.write('word.ts', FILES['word.ts'].replace('old', 'two'));
  rmSync(await untilCached(first.cache, second.run));
  for (const _ of ['first run', 'cached']) {
    const words = await Promise.all([first, second, first, second].map((it) => it.run()));
    assert.deepEqual(words, ['old', 'two', 'old', 'two']);
    assert.equal(entriesIn(first.cache).length, 2);
  }
});

test('the entry of another user is not used', AS_ROOT, async (t) => {
  const { cache, run } = smallCheckout(t);
  const entry = await untilCached(cache, run);
  chownSync(entry, 54_321, 54_321);
  assert.equal(await run(), 'old');
  assert.equal(statSync(entry).uid, 0);
});

test('the sources run without a writable cache, on request, and for up', async (t) => {
  const { root, run } = smallCheckout(t);
  const results = [
    await run([], { XDG_CACHE_HOME: join(root, 'package.json') }),
    await run([], { XDG_CACHE_HOME: '', HOME: '' }),
    await run([], { NODE_DISABLE_COMPILE_CACHE: '1' }),
    await run(['up']),
  ];
  assert.deepEqual(results, Array(4).fill('from the sources'));
});

test('a user without a home gets the help', AS_ROOT, async (t) => {
  const program = join(await publicCheckout(t), 'bin/radondb');
  assert.match(await output([program, '--help'], {}, 54_321), /^Usage: radondb/);
});

test('import.meta.url and stack traces name the source files', async (t) => {
  const { root, cache, run } = smallCheckout(t);
  await untilCached(cache, run);
  const late = join(root, 'cli/src/late.ts');
  assert.equal(await run(['url']), pathToFileURL(late).href);
  await assert.rejects(run(['fail']), ({ stderr }) => {
    assert.ok(stderr.includes(`fail (${late}:4:9)`), stderr);
    return true;
  });
});

test('a command that can never finish fails', async (t) => {
  await assert.rejects(smallCheckout(t).run(['wait']), { code: 13 });
});

test('a command works when its entry cannot be written, and leaves nothing behind', async (t) => {
  const { root, cache, run } = smallCheckout(t);
  rmSync(await untilCached(cache, run));
  const limited = ['sh', '-c', 'ulimit -f 1; exec "$0"', join(root, 'bin/radondb')];
  assert.equal(await output(limited, { XDG_CACHE_HOME: cache }), 'old');
  assert.deepEqual(entriesIn(cache), []);
});

test('the three real commands are cached, and answer as their sources do', async (t) => {
  const env = { XDG_CACHE_HOME: temporaryFolder(t) };
  await untilCached(env.XDG_CACHE_HOME, () => output([join(ROOT, 'bin/radondb'), '-V'], env));
  for (const [name, argument, expected] of [
    ['radondb', '--help', /^Usage: radondb/],
    ['kubectl-radondb', 'help', /^Usage: kubectl radondb/],
    ['kubectl_complete-radondb', 'swi', /^switchover/],
  ] as const) {
    const command = [join(ROOT, 'bin', name), argument];
    const answer = await output(command, env);
    assert.match(answer, expected);
    assert.equal(answer, await output(command, { ...env, NODE_DISABLE_COMPILE_CACHE: '1' }));
  }
});

import assert from 'node:assert/strict';
import { execFile, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { completionScript, SHELLS } from '../src/completion/scripts.ts';
import { runCli } from './run-cli.ts';
import { temporaryFolder } from './temporary-folder.ts';

const complete = async (...words: string[]): Promise<string[]> => {
  const { code, out } = await runCli(['__complete', ...words], { HOME: '/nowhere' });
  assert.equal(code, 0);
  return out
    .trimEnd()
    .split('\n')
    .map((line) => line.split('\t')[0] ?? '');
};

test('commands, options and their values are completed, without a cluster to ask', async () => {
  assert.deepEqual(await complete('sw'), ['switchover', ':4']);
  assert.ok((await complete('')).includes('doctor'));
  assert.deepEqual(await complete('status', '-o', ''), ['table', 'json', 'yaml', ':4']);
  assert.deepEqual(await complete('status', '--out'), ['--output', ':4']);
  assert.deepEqual(await complete('completion', 'z'), ['zsh', ':4']);
  assert.deepEqual(await complete('convert', '-f', ''), [':0'], 'a file');
  assert.deepEqual(await complete('switchover', ''), [':4'], 'nobody can be asked');
  assert.deepEqual(await complete('nonsense', ''), [':4']);
});

test('every shell has a script, and an unknown one is refused', async () => {
  for (const shell of SHELLS) {
    const { code, out } = await runCli(['completion', shell]);
    assert.equal(code, 0);
    assert.match(out, /radondb __complete/);
  }
  const { code, err } = await runCli(['completion', 'csh']);
  assert.equal(code, 2);
  assert.match(err, /must be one of bash, zsh, fish, powershell/);
});

/** Answers as radondb would. */
const STUB = `#!/bin/bash
case "$*" in
  "__complete status de") printf 'demo\tthe first\ndemo-two\n:4\n' ;;
  "__complete st") printf 'status\tshow: members\n:4\n' ;;
  "__complete convert -f afi") printf ':0\n' ;;
  *) printf ':4\n' ;;
esac
`;

/** Runs a script of that shell in a folder with the stub on PATH and one file, `afile`. */
async function inShell(t: TestContext, shell: string, script: string): Promise<string[]> {
  const folder = temporaryFolder(t);
  writeFileSync(join(folder, 'radondb'), STUB, { mode: 0o755 });
  writeFileSync(join(folder, 'afile'), '');
  const env = { ...process.env, PATH: `${folder}:${process.env['PATH']}`, HOME: folder };
  const run = promisify(execFile);
  const { stdout, stderr } = await run(shell, ['-c', script], { env, cwd: folder });
  assert.equal(stderr, '');
  return stdout.split('\n').filter((line) => line !== '');
}

/** False when it can be run here. */
function whyNotHere(shell: string): string | false {
  const { error } = spawnSync(shell, ['-c', 'exit']);
  return error === undefined ? false : `optional: there is no ${shell} on PATH`;
}

test('bash completes with it', { skip: whyNotHere('bash') }, async (t) => {
  const ask = (...words: string[]): string => `
COMP_WORDS=(radondb ${words.join(' ')})
COMP_CWORD=${words.length}
_radondb 2>/dev/null
printf '%s\n' "\${COMPREPLY[@]}"
`;
  const script = `${completionScript('bash')}${ask('status', 'de')}${ask('convert', '-f', 'afi')}`;
  // With a directive of files bash's own completion does the rest.
  assert.deepEqual(await inShell(t, 'bash', script), ['demo', 'demo-two']);
});

test('zsh completes with it', { skip: whyNotHere('zsh') }, async (t) => {
  const ask = (...words: string[]): string => `
words=(radondb ${words.join(' ')}); CURRENT=${words.length + 1}; _radondb
`;
  // What the completion system has; a colon ends the word, what follows is its description.
  const script = `
compdef() { : }
_describe() { print -rl -- "\${(@P)2}" }
_files() { print FILES }
${completionScript('zsh')}${ask('status', 'de')}${ask('st')}${ask('convert', '-f', 'afi')}${ask('nonsense')}`;
  assert.deepEqual(await inShell(t, 'zsh', script), [
    ...['demo:the first', 'demo-two', 'status:show: members', 'FILES'],
  ]);
});

test('fish completes with it', { skip: whyNotHere('fish') }, async (t) => {
  const script = `
${completionScript('fish')}
for line in 'status de' st 'convert -f afi' 'nonsense x'
  complete -C "radondb $line"
end`;
  assert.deepEqual(await inShell(t, 'fish', script), [
    ...['demo\tthe first', 'demo-two', 'status\tshow: members', 'afile'],
  ]);
});

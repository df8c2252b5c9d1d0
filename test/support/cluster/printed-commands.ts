/** Runs the commands that the CLI prints, as a user does who pastes them into a shell. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import type { DemoCluster } from './radondb-command.ts';

export interface Printed {
  readonly code: number;
  /** Standard output and standard error. */
  readonly text: string;
  readonly commands: readonly string[];
}

/**
 * The shell does not know the data folder, so a command works only if it names it.
 * @param answer makes the command run in a terminal, and is called at its question
 */
export async function inShell(
  demo: DemoCluster,
  line: string,
  answer?: (shown: string) => Promise<string>,
): Promise<Printed> {
  const bin = join(demo.folder, 'bin');
  mkdirSync(bin, { recursive: true });
  writeFileSync(
    join(bin, 'radondb'),
    '#!/bin/sh\nexec "$TEST_NODE" --conditions=@radondb/source "$TEST_MAIN" "$@"\n',
    { mode: 0o755 },
  );
  const env = {
    ...process.env,
    PATH: `${bin}${delimiter}${process.env['PATH']}`,
    RADONDB_DATA: join(demo.folder, 'elsewhere'),
    RADONDB_MYSQL_SOURCES: 'none',
    TEST_NODE: process.execPath,
    TEST_MAIN: demo.main,
  };
  const child = answer
    ? spawn('script', ['--quiet', '--return', '--command', line, '/dev/null'], { env })
    : spawn('sh', ['-c', line], { env });
  let [out, err] = ['', ''];
  let answered: Promise<unknown> | undefined;
  child.stderr.on('data', (chunk) => {
    err += chunk;
  });
  child.stdout.on('data', (chunk) => {
    out += chunk;
    if (answer === undefined || answered !== undefined || !out.includes('[y/N]')) return;
    answered = answer(out).then((it) => child.stdin.write(`${it}\n`));
    answered.catch(() => child.kill());
  });
  const [code] = await once(child, 'close');
  await answered;
  const text = (out + err).replaceAll('\r', '');
  return { code, text, commands: text.match(/(?<=^ +)radondb .*/gm) ?? [] };
}

/** Runs a command that must end with this exit code. */
export async function expectExit(demo: DemoCluster, code: number, line?: string): Promise<Printed> {
  assert.ok(line, 'no command was printed');
  const printed = await inShell(demo, line);
  assert.equal(printed.code, code, `${line}\n${printed.text}`);
  return printed;
}

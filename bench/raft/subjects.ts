// What is measured, and how each is started: ours from its sources, the others from one Go program
// built here.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Subject } from './cluster.ts';

const here = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
const NODE = [process.execPath, '--conditions=@radondb/source'];

/**
 * Builds the Go program, which goes with this process; needs Go 1.27, and fetches its modules the
 * first time. Returns its path.
 */
export function buildPeers(): string {
  const directory = mkdtempSync(join(tmpdir(), 'raft-bench-go-'));
  process.once('exit', () => rmSync(directory, { recursive: true, force: true }));
  const file = join(directory, 'peers');
  execFileSync('go', ['build', '-o', file, '.'], { cwd: here('./peers'), stdio: 'inherit' });
  return file;
}

export const ours: Subject = {
  name: 'ours',
  command: ({ id, directory, peers }) => [
    ...NODE,
    here('./node.ts'),
    ...['--id', `${id}`, '--dir', directory, '--peers', peers],
  ],
};

export const hashicorp = (program: string): Subject => ({
  name: 'hashicorp/raft',
  command: ({ id, directory, peers }) => [
    program,
    'hashicorp-node',
    ...['-id', `${id}`, '-dir', directory, '-peers', peers],
  ],
});

export interface MemoryResult {
  readonly commits: number;
  readonly messages: number;
  readonly seconds: number;
}

function ask(command: readonly string[]): unknown {
  const [program = '', ...args] = command;
  return JSON.parse(execFileSync(program, args, { encoding: 'utf8' }));
}

export function memoryRun(
  subject: 'ours' | string,
  load: { readonly window: number; readonly payload: number; readonly ms: number },
): MemoryResult {
  const flags = [`--window=${load.window}`, `--payload=${load.payload}`, `--ms=${load.ms}`];
  const command = subject === 'ours' ? [...NODE, here('./memory.ts')] : [subject, 'etcd-memory'];
  return ask([...command, ...flags]) as MemoryResult;
}

/** Bytes of memory that 10⁶ entries of a log in memory take. */
export function footprint(subject: 'ours' | string, payload: number): number {
  const command =
    subject === 'ours'
      ? [...NODE.slice(0, 1), '--expose-gc', ...NODE.slice(1), here('./footprint.ts')]
      : [subject, 'etcd-footprint'];
  return (ask([...command, `--payload=${payload}`]) as { bytes: number }).bytes;
}

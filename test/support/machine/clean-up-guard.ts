import { type ChildProcess, spawn } from 'node:child_process';

/** Standard input ends with whoever holds its other end, however that one ends. */
const GUARD = `
  const { spawnSync } = require('node:child_process');
  const { rmSync } = require('node:fs');
  const [folder, command, ...args] = process.argv.slice(1);
  process.stdin.resume().on('end', async () => {
    const { keepLogs } = await import(${JSON.stringify(import.meta.resolve('../../chaos/save-logs.ts'))});
    await keepLogs(folder).catch(() => {});
    spawnSync(command, args, { stdio: 'ignore' });
    rmSync(folder, { recursive: true, force: true });
  });`;

/**
 * Cleans up a detached cluster if this process ends before it calls `dismiss`, even by SIGKILL.
 * It saves the logs in the folder, runs the command, and removes the folder.
 */
export class CleanUpGuard {
  readonly #guard: ChildProcess;

  constructor(folder: string, command: readonly string[], env: NodeJS.ProcessEnv) {
    this.#guard = spawn(process.execPath, ['-e', GUARD, folder, ...command], {
      // A signal to the tests' process group is not for the guard.
      detached: true,
      env,
      stdio: ['pipe', 'ignore', 'ignore'],
    });
    this.#guard.unref();
    const { stdin } = this.#guard;
    if (stdin !== null && 'unref' in stdin && typeof stdin.unref === 'function') stdin.unref();
  }

  dismiss(): void {
    this.#guard.kill('SIGKILL');
  }
}

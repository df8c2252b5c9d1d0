/**
 * Fails a test file that leaves a FileHandle open. Node.js throws when it collects such a handle,
 * which ends a long-running process at a random time, and rarely happens during a test.
 */
import { promises, writeSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { isMainThread } from 'node:worker_threads';

const CLOSED = -1;
const opened = new Map<promises.FileHandle, Error>();

/** Prints where each open handle was opened, and sets the exit code if there is one. */
export function reportFileLeaks(): void {
  for (const [{ fd }, { stack }] of opened) {
    if (fd === CLOSED) continue;
    writeSync(process.stderr.fd, `${stack}\n`);
    process.exitCode ||= 1;
  }
  opened.clear();
}

// The threads and programs that a test starts may keep their files open until they exit.
process.execArgv = process.execArgv.filter((it) => it !== `--import=${import.meta.url}`);
if (isMainThread) {
  const { open } = promises;
  promises.open = async (path, ...rest) => {
    const origin = new Error(`The FileHandle of ${String(path)} was not closed`);
    const handle = await open(path, ...rest);
    for (const earlier of opened.keys()) if (earlier.fd === CLOSED) opened.delete(earlier);
    opened.set(handle, origin);
    return handle;
  };
  syncBuiltinESMExports();
  process.on('exit', reportFileLeaks);
}

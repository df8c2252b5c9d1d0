import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { devNull } from 'node:os';
import { describe, it } from 'node:test';

const DEADLINE_MS = 30_000;
/** Every write to this device fails with ENOSPC. */
const FULL = '/dev/full';

/** Returns the output of a process that creates a log, runs `statements` and exits. */
async function endOf(file: string, sync: boolean, statements: string): Promise<string> {
  const program = `
    import { createRuntimeLog } from '${new URL('../src/log.ts', import.meta.url)}';
    const log = createRuntimeLog('${file}', { sync: ${sync} });
    ${statements}
    process.on('exit', (code) => console.log('ends with', code));
    process.exit(3);`;
  const args = ['--conditions=@radondb/source', '--input-type=module', '--eval', program];
  return await new Promise((resolve) => {
    execFile(
      process.execPath,
      args,
      { timeout: DEADLINE_MS, killSignal: 'SIGKILL' },
      (_error, out, err) => resolve(`${out}${err}`),
    );
  });
}

const UP_TO_A_FATAL_ERROR = `
  log.info('one');
  await new Promise((resolve) => setTimeout(resolve, 50));
  log.info('two');
  log.fatal('three');
  await new Promise((resolve) => setTimeout(resolve, 50));`;

describe('a log on a full disk', { skip: existsSync(FULL) ? false : `there is no ${FULL}` }, () => {
  for (const sync of [false, true])
    it(`neither ends its process nor keeps it from ending, ${sync ? 'line by line' : 'in the background'}`, async () => {
      assert.equal(await endOf(FULL, sync, UP_TO_A_FATAL_ERROR), 'ends with 3\n');
    });
});

it('lets a process exit right after its log was created', async () => {
  assert.equal(await endOf(devNull, false, "log.info('one');"), 'ends with 3\n');
});

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { suite, test } from 'node:test';
import {
  isEnding,
  isExitingProcess,
  isStoppedProcess,
} from '../../src/ha/mysqld/process/process-state.ts';
import { eventually } from '../member/fakes/a-member.ts';

suite('the state of a process', () => {
  test('is stopped only between SIGSTOP and SIGCONT', async (t) => {
    const child = spawn('sleep', ['600'], { stdio: 'ignore' });
    t.after(() => child.kill('SIGKILL'));
    await once(child, 'spawn');
    const pid = child.pid ?? 0;
    assert.equal(await isStoppedProcess(pid), false);
    child.kill('SIGSTOP');
    await eventually('stopped', async () => await isStoppedProcess(pid));
    child.kill('SIGCONT');
    await eventually('continued', async () => !(await isStoppedProcess(pid)));
    child.kill('SIGKILL');
    await once(child, 'exit');
    assert.equal(await isStoppedProcess(pid), false);
  });

  test('shows a SIGKILL before the parent is notified of the exit', async (t) => {
    const child = spawn('sleep', ['600'], { stdio: 'ignore' });
    t.after(() => child.kill('SIGKILL'));
    await once(child, 'spawn');
    const pid = child.pid ?? 0;
    assert.equal(isExitingProcess(pid), false);
    child.kill('SIGKILL');
    const deadline = performance.now() + 10_000;
    // Block the event loop, so that the exit event cannot be delivered.
    while (!isExitingProcess(pid)) assert.ok(performance.now() < deadline);
    await once(child, 'exit');
    assert.equal(isExitingProcess(pid), false);
  });

  test('is exiting while it frees its memory or has a pending SIGKILL', () => {
    const stat = (state: string, flags: number, pending: number) =>
      `14571 (my) sqld) ${state} 1 14571 14571 0 -1 ${flags} 9 0 0 0 5 6 0 0 30 10 46 0 998877 2936000512 97000 18446744073709551615 1 1 0 0 0 ${pending} 0 4096 0 0 0 0 17 1 0 0 0 0 0`;
    assert.equal(isEnding(stat('S', 0x400000, 0)), false);
    assert.equal(isEnding(stat('R', 0x400000, 1 << 14)), false, 'a SIGTERM is asked, not forced');
    assert.equal(isEnding(stat('R', 0x400404, 0)), true);
    assert.equal(isEnding(stat('D', 0x400000, 1 << 8)), true);
    assert.equal(isEnding(stat('Z', 0x400000, 0)), true);
  });
});

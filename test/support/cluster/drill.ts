import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { renderSteps } from '../../../cli/src/drill/report.ts';
import { CLI } from '../mysql/single-server.ts';

/** Runs `radondb drill` in a process of its own, which ends with `signal`. */
export function startDrill(args: readonly string[], signal: AbortSignal) {
  const all = [...CLI, 'drill', '-o', 'json', ...args];
  const child = spawn(process.execPath, all, { signal, killSignal: 'SIGKILL' });
  let [out, err] = ['', ''];
  child.stdout.on('data', (text) => (out += text));
  child.stderr.on('data', (text) => (err += text));
  const closed = once(child, 'close');
  // The signal can abort before `ends` waits for this.
  closed.catch(() => undefined);
  return {
    child,
    async reaches(step: string) {
      for (; !err.includes(`Step: ${step}\n`); await sleep(50, null, { signal }))
        assert.equal(child.exitCode, null, out + err);
    },
    async ends(expected: number) {
      const [code] = await closed;
      assert.notEqual(out, '', err);
      const { steps, passed, result } = JSON.parse(out);
      const table = renderSteps(steps);
      assert.deepEqual([code, passed], [expected, expected === 0], `${err}${table}`);
      const named = (result) => steps.filter((it) => it.result === result).map((it) => it.step);
      const rows = Object.fromEntries(steps.map((it) => [it.step, it]));
      return { result, err, rows, table, failed: named('failed'), skipped: named('skipped') };
    },
  };
}

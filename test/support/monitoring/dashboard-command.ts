import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { CLI } from '../mysql/single-server.ts';

/** Runs `radondb dashboard ARGS` until `stop`, which sends Ctrl-C and returns the exit code. */
export async function startDashboard(args) {
  const child = spawn(
    'setpriv',
    ['--pdeathsig', 'KILL', process.execPath, ...CLI, 'dashboard', ...args],
    { stdio: ['ignore', 'pipe', 'inherit'] },
  );
  const closed = once(child, 'close');
  const [first] = await Promise.race([once(createInterface(child.stdout), 'line'), closed]);
  const url = /http:\S+/.exec(String(first))?.[0];
  if (url === undefined) throw new Error(`radondb dashboard printed no address: ${first}`);
  return {
    url,
    stop: async () => {
      child.kill('SIGINT');
      return (await closed)[0];
    },
  };
}

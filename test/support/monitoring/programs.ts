import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { findOnPath } from '@radondb/binaries';
import { eventually } from '../mysql/mysqld-sandbox.ts';

/** The `skip` option of a test that needs these Debian programs: false when all are installed. */
export async function skipWithout(...programs) {
  for (const program of programs)
    if ((await findOnPath(program, process.env)).length === 0)
      return `${program} is not installed (.ci/run names its Debian package)`;
  return false;
}

/**
 * Starts a server and waits until `url` answers. It ends with this process at the latest.
 * @returns a function that stops it
 */
export async function startServer(program, args, url) {
  const child = spawn('setpriv', ['--pdeathsig', 'KILL', program, ...args], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let log = '';
  child.stderr.on('data', (text) => {
    log += text;
  });
  const closed = once(child, 'close');
  const stop = async () => {
    child.kill('SIGKILL');
    await closed;
    return log;
  };
  const answers = async () => {
    if (child.exitCode !== null) throw new Error(`${program} ended: ${await stop()}`);
    return (await fetch(url).catch(() => null))?.ok === true;
  };
  await eventually(`${program} answers`, answers, 60_000).catch(async (error) => {
    await stop();
    throw error;
  });
  return stop;
}

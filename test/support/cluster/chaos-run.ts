/** Chaos runs as tests: `npm run chaos` with its exit code and what it prints. */
import { execFile, execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { findRealMysqld } from '../mysql/mysqld-sandbox.ts';

const MAIN = join(import.meta.dirname, '../../chaos/main.ts');
const DEADLINE_MS = 560_000;

/** False when members' packets can be dropped here without touching anybody else. */
export async function whyNoNetworkFaults(): Promise<string | false> {
  const found = await findRealMysqld();
  if ('reason' in found) return found.reason;
  try {
    execFileSync('unshare', ['--net', 'tc', 'qdisc', 'show'], { stdio: 'ignore' });
    return false;
  } catch {
    return 'no network namespace can be made here: run as root, with unshare (util-linux) and tc (iproute2)';
  }
}

export async function chaos(
  args: readonly string[],
): Promise<{ readonly code: number | null; readonly text: string }> {
  return await new Promise((resolve) => {
    const child = execFile(
      process.execPath,
      ['--conditions=@radondb/source', MAIN, ...args],
      { timeout: DEADLINE_MS, maxBuffer: 16 * 1024 * 1024 },
      (_error, stdout, stderr) => resolve({ code: child.exitCode, text: `${stdout}${stderr}` }),
    );
  });
}

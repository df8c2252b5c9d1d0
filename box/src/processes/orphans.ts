import { basename } from 'node:path';
import { MachineError } from '../errors.ts';
import { endAll, signalAll, waitForEnd } from './end-processes.ts';
import { commandLineOf, listPids, type ProcessIdentity, startTimeOf } from './proc.ts';

export interface Orphan extends ProcessIdentity {
  readonly kind: 'agent' | 'control-plane' | 'kubernetes' | 'mysqld';
}

const KUBERNETES = ['etcd', 'kube-apiserver', 'kube-controller-manager'];

/**
 * Agents, mysqlds, control planes and their Kubernetes programs whose files are below `folder`. Found by their command lines and not by
 * pid files alone: a pid file may be lost or speak of a process that has long been another.
 */
export async function findOrphans(folder: string): Promise<readonly Orphan[]> {
  const found: Orphan[] = [];
  for (const pid of await listPids()) {
    if (pid === process.pid) continue;
    const kind = kindOf(await commandLineOf(pid), folder);
    if (kind === null) continue;
    const startTime = await startTimeOf(pid);
    if (startTime !== null) found.push({ pid, startTime, kind });
  }
  return found;
}

/** What a command line is to us: null for an editor or a `tail` that merely names one of our files. */
export function kindOf(commandLine: readonly string[], folder: string): Orphan['kind'] | null {
  if (!commandLine.some((word) => namesFileBelow(word, folder))) return null;
  const program = basename(commandLine[0] ?? '');
  // A private MySQL is started through its own dynamic loader, which names it a few words later.
  const starts = /^(setpriv|ld-)/.test(program) ? commandLine.slice(0, 8) : [program];
  if (starts.some((word) => basename(word) === 'mysqld')) return 'mysqld';
  if (starts.some((word) => KUBERNETES.includes(basename(word)))) return 'kubernetes';
  const isNode = /^(node|setpriv)/.test(program);
  if (isNode && commandLine.includes('--cluster-config')) return 'agent';
  return isNode && commandLine.includes('--service-network') ? 'control-plane' : null;
}

/** At its begin, after a space or after `=`: with `--data /data`, /usr/local/mysql/data/x is somebody else's. */
function namesFileBelow(argument: string, folder: string): boolean {
  return [' ', '='].some((before) => ` ${argument}`.includes(`${before}${folder}/`));
}

/** Kills Kubernetes programs whose files are below `folder`: all they know is on the disk. @returns how many */
export async function endProcessesOfKube(folder: string): Promise<number> {
  const found = (await findOrphans(folder)).filter(({ kind }) => kind === 'kubernetes');
  signalAll(found, 'SIGKILL');
  const left = await waitForEnd(found, 10_000);
  if (left.length === 0) return found.length;
  throw new MachineError(
    `Processes of an earlier run do not end: kill -9 ${left.map(({ pid }) => pid).join(' ')}`,
  );
}

/**
 * Ends what a box that was killed has left behind, and waits for it. Agents first, so that none starts
 * its mysqld again; a mysqld is killed, never asked: a graceful stop of a primary can release commits
 * that nobody acknowledged (docs/design/failover.md, I7).
 *
 * @throws MachineError when something does not end.
 */
export async function endOrphans(folder: string): Promise<readonly Orphan[]> {
  const orphans = await findOrphans(folder);
  if (orphans.length === 0) return [];
  const stubborn = await endAll(
    orphans.filter(({ kind }) => kind !== 'mysqld'),
    8_000,
  );
  const rest = (await findOrphans(folder)).filter(({ kind }) => kind === 'mysqld');
  signalAll(rest, 'SIGKILL');
  const left = [...stubborn, ...(await waitForEnd(rest, 10_000))];
  if (left.length > 0) {
    const pids = left.map(({ pid }) => pid).join(' ');
    throw new MachineError(`Processes of an earlier run do not end: kill -9 ${pids}`);
  }
  return orphans;
}

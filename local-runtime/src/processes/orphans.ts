import { basename } from 'node:path';
import { MachineError } from '@radondb/runtime/command';
import { endAll, signalAll, waitForEnd } from './end-processes.ts';
import { commandLineOf, listPids, type ProcessIdentity, startTimeOf } from './proc.ts';

export interface Orphan extends ProcessIdentity {
  readonly kind: 'agent' | 'control-plane' | 'kubernetes' | 'mysqld';
}

const KUBERNETES = ['etcd', 'kube-apiserver', 'kube-controller-manager'];

/**
 * Finds the agent, mysqld and control plane processes that use files below `folder`. It searches
 * command lines, because a PID file can be lost or name a PID that has been reused.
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

/**
 * Classifies a command line. Null for a program such as `tail` that only names one of the files.
 */
export function kindOf(commandLine: readonly string[], folder: string): Orphan['kind'] | null {
  if (!commandLine.some((word) => namesFileBelow(word, folder))) return null;
  const program = basename(commandLine[0] ?? '');
  // A downloaded mysqld starts through its own dynamic loader, so it is a later argument.
  const starts = /^(setpriv|ld-)/.test(program) ? commandLine.slice(0, 8) : [program];
  if (starts.some((word) => basename(word) === 'mysqld')) return 'mysqld';
  if (starts.some((word) => KUBERNETES.includes(basename(word)))) return 'kubernetes';
  const isNode = /^(node|setpriv)/.test(program);
  if (isNode && commandLine.includes('--cluster-config')) return 'agent';
  return isNode && commandLine.includes('--service-network') ? 'control-plane' : null;
}

/**
 * The path must start the argument or follow a space or `=`. Otherwise the folder /data would match
 * /usr/local/mysql/data/x.
 */
function namesFileBelow(argument: string, folder: string): boolean {
  return [' ', '='].some((before) => ` ${argument}`.includes(`${before}${folder}/`));
}

/**
 * Kills the etcd and Kubernetes processes of `folder`, which is safe because their state is on
 * disk.
 * @returns the number of processes
 */
export async function endProcessesOfKube(folder: string): Promise<number> {
  const found = (await findOrphans(folder)).filter(({ kind }) => kind === 'kubernetes');
  requireEnded(await killAll(found));
  return found.length;
}

/**
 * Stops the processes that a killed local runtime has left behind. Agents stop first, so that none
 * restarts its mysqld. mysqld always gets SIGKILL, because the graceful shutdown of a primary can
 * release commits that no replica has acknowledged (docs/design/failover.md, I7).
 * @throws MachineError if a process does not exit
 */
export async function endOrphans(folder: string): Promise<readonly Orphan[]> {
  const orphans = await findOrphans(folder);
  if (orphans.length === 0) return [];
  const survivors = await endAll(
    orphans.filter(({ kind }) => kind !== 'mysqld'),
    8_000,
  );
  const rest = (await findOrphans(folder)).filter(({ kind }) => kind === 'mysqld');
  requireEnded([...survivors, ...(await killAll(rest))]);
  return orphans;
}

/** @returns the survivors */
async function killAll(processes: readonly Orphan[]): Promise<readonly ProcessIdentity[]> {
  signalAll(processes, 'SIGKILL');
  return await waitForEnd(processes, 10_000);
}

function requireEnded(left: readonly ProcessIdentity[]): void {
  if (left.length === 0) return;
  const pids = left.map(({ pid }) => pid).join(' ');
  throw new MachineError(`Cannot stop the processes of an earlier run. Run: kill -9 ${pids}`);
}

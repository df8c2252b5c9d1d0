/**
 * Where a node lives: a network, mounts and processes of its own. Whatever runs, is mounted or routed in them is gone when their first process
 * is, as with a machine that loses power; and that ends with this process, however it ends.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { type CommandResult, runCommand } from '@radondb/binaries';

const READY_WITHIN_MS = 60_000;

/**
 * Locks, sockets and the names of network namespaces are below /run; kubelet and the network plugins have folders below /var that cannot be
 * chosen. The first process of a machine buries whose parents are gone: the shell does, while it waits.
 */
const SETUP = `
set -e
for it in /run /var/lib /var/log; do mount -t tmpfs none $it; done
mkdir -p /run/netns
mount -t proc proc /proc
ip link set lo up
touch /run/ready
while :; do sleep 1; done
`;

export interface Namespaces {
  /** Their first process, as seen from outside. */
  readonly init: number;
  /** A program and its arguments, to be started outside. */
  enter(words: readonly string[]): readonly string[];
  run(
    words: readonly string[],
    options?: { readonly env?: NodeJS.ProcessEnv; readonly timeoutMs?: number },
  ): Promise<CommandResult>;
  /** Settles when every process in them is gone. */
  end(): Promise<void>;
}

export async function openNamespaces(signal: AbortSignal): Promise<Namespaces> {
  const keeper = spawn(
    'setpriv',
    [
      ...['--pdeathsig', 'KILL', 'unshare', '--net', '--pid', '--fork', '--kill-child=SIGKILL'],
      ...['--mount', '--propagation', 'private', 'sh', '-c', SETUP],
    ],
    { stdio: ['ignore', 'ignore', 'pipe'] },
  );
  let said = '';
  keeper.stderr?.setEncoding('utf8').on('data', (text: string) => (said += text));
  const ended = new Promise<void>((resolve) => keeper.once('close', () => resolve()));
  const init = await initOf(keeper, () => said, signal);
  const enter = (words: readonly string[]): readonly string[] => [
    ...['nsenter', '--target', String(init), '--net', '--mount', '--pid', '--'],
    ...words,
  ];
  return {
    init,
    enter,
    run: async (words, options = {}) => {
      const [file = '', ...args] = enter(words);
      return await runCommand({ file, args }, { timeoutMs: 60_000, ...options });
    },
    end: async () => {
      keeper.kill('SIGKILL');
      await ended;
    },
  };
}

/** The first process in them, once everything is set up. @throws Error with what was said */
async function initOf(
  keeper: ChildProcess,
  said: () => string,
  signal: AbortSignal,
): Promise<number> {
  const deadline = performance.now() + READY_WITHIN_MS;
  for (;;) {
    const path = `/proc/${keeper.pid}/task/${keeper.pid}/children`;
    const child = Number((await readFile(path, 'utf8').catch(() => '')).trim() || 'NaN');
    const isReady = await readFile(`/proc/${child}/root/run/ready`).then(
      () => true,
      () => false,
    );
    if (isReady) return child;
    if (signal.aborted || keeper.exitCode !== null || performance.now() > deadline) {
      keeper.kill('SIGKILL');
      throw new Error(`no namespaces could be made: ${said() || String(signal.reason)}`);
    }
    await sleep(20);
  }
}

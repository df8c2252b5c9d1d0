/** `up -f` on a running data folder: applies the file, and waits until it has taken effect. */
import { setTimeout as sleep } from 'node:timers/promises';
import { createProgressPrinter } from '@radondb/binaries';
import { applyToRunning, type Declared, RESOURCES } from '@radondb/local-runtime/apply';
import { type Context, type DataOption, layoutOf } from '../context.ts';
import { NotDoneError } from '../exit-codes.ts';
import { conditionOf } from '../kube/await-spec.ts';
import type { KubeAccess } from '../kube/connect.ts';
import { withAccess } from '../kube/with-access.ts';
import { withLocalCommands } from '../local-commands.ts';
import type { ClusterFile } from '../manifest-file.ts';
import type { Terminal } from '../terminal.ts';
import { progressOf } from './apply-progress.ts';

const LOOK_EVERY_MS = 500;
const REQUEST_TIMEOUT_MS = 30_000;

interface Options extends DataOption {
  readonly kube?: boolean;
  readonly timeout: number;
}

export async function applyAndWait(
  context: Context,
  file: ClusterFile,
  options: Options,
): Promise<void> {
  const { terminal, env } = context;
  const layout = layoutOf(context, options);
  await withAccess(context, { ...options, requestTimeout: REQUEST_TIMEOUT_MS }, async (access) => {
    const printer = createProgressPrinter({
      isTTY: terminal.isTty,
      write: (it) => terminal.out(it),
    });
    const { onProgress } = printer;
    const target = { layout, env, onProgress, client: access.client, signal: access.call.signal };
    const written = await applyToRunning(target, file, options.kube === true).finally(() =>
      printer.end(),
    );
    for (const object of [...file.clusters, ...file.accountObjects]) {
      const result = written.includes(object) ? 'applied' : 'unchanged in the file';
      terminal.out(`${nameOf(object)}: ${result}\n`);
    }
    const local = (text: string): string => withLocalCommands(text, context, layout);
    const deadline = performance.now() + options.timeout;
    const active = new Set<string>();
    for (const cluster of file.clusters) {
      const live = await settled(access, terminal, cluster, deadline, local);
      const is = (type: string): boolean => conditionOf(live, type)?.status === 'True';
      if (is('Available') && !is('Paused') && !is('ReadOnly')) active.add(cluster.metadata.name);
    }
    // The accounts of a standby, for example, stay pending until it is promoted.
    for (const object of file.accountObjects)
      if (active.has(object.spec.clusterRef.name))
        await settled(access, terminal, object, deadline, local);
  });
}

async function settled(
  { client, call }: KubeAccess,
  terminal: Terminal,
  object: Declared,
  deadline: number,
  local: (text: string) => string,
): Promise<Declared> {
  const name = { namespace: 'default', ...object.metadata };
  let printed = '';
  for (;;) {
    const live = (await client.get(RESOURCES[object.kind], name, call)) as unknown as Declared;
    const { isSettled, text: original } = progressOf(live);
    const text = local(original);
    if (text !== printed) terminal.out(`${nameOf(object)}: ${text}\n`);
    printed = text;
    if (isSettled) return live;
    if (performance.now() > deadline)
      throw new NotDoneError(
        `The file was applied, but the wait for ${nameOf(object)} timed out: ${text}`,
      );
    await sleep(LOOK_EVERY_MS);
  }
}

function nameOf({ kind, metadata }: Declared): string {
  return `${kind}/${metadata.name}`;
}

/** `logs` of a Kubernetes cluster: the members' agents, merged by time. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { MysqlCluster } from '@radondb/api';
import { messageOf, NotFoundError } from '@radondb/box';
import { ApiError } from '@radondb/controller/runtime/kube/api-error';
import type { Context } from '../context.ts';
import { EXIT, ExitError } from '../exit-codes.ts';
import { getCluster } from '../kube/clusters.ts';
import type { KubeAccess } from '../kube/connect.ts';
import { explainKubeError } from '../kube/explain-error.ts';
import type { KubeOptions } from '../kube/kube-options.ts';
import { memberLog } from '../kube/pod-log.ts';
import { withAccess } from '../kube/with-access.ts';
import { type LogEntry, renderEntry } from '../output/log-file.ts';

/** Lines of different members that come within this time of each other are put in order. Milliseconds. */
const REORDER_MS = 250;
const AGAIN_AFTER_MS = 1_000;

export interface KubeLogsOptions extends KubeOptions {
  readonly follow?: boolean;
  readonly member?: string;
  readonly lines: number;
}

export async function kubeLogs(
  context: Context,
  name: string,
  options: KubeLogsOptions,
): Promise<void> {
  await withAccess(context, options, async (access) => {
    const cluster = await getCluster(access, name);
    const members = selectMembers(cluster, options.member);
    if (options.follow === true) return await follow(context, access, members, options.lines);
    const found = await Promise.all(
      members.map((member) => tail(context, access, member, options.lines)),
    );
    if (found.every((entries) => entries === null)) throw new ExitError(EXIT.failed);
    const entries = found.flatMap((it) => it ?? []).toSorted((a, b) => a.timeMs - b.timeMs);
    show(context, entries.slice(-options.lines));
  });
}

function selectMembers({ metadata, status }: MysqlCluster, wanted?: string): readonly string[] {
  const members = (status?.members ?? []).map(({ name }) => name);
  if (members.length === 0)
    throw new NotFoundError(
      `${metadata.name} has no members yet: see kubectl describe myc ${metadata.name}`,
    );
  if (wanted === undefined) return members;
  if (members.includes(wanted)) return [wanted];
  throw new NotFoundError(
    `${metadata.name} has no member ${wanted}: it must be one of ${members.join(', ')}`,
  );
}

/** @returns null when there is no log, which was said */
async function tail(
  context: Context,
  access: KubeAccess,
  member: string,
  lines: number,
): Promise<readonly LogEntry[] | null> {
  try {
    const query = { pod: member, follow: false, tailLines: lines };
    const entries: LogEntry[] = [];
    for await (const some of memberLog(access, access.namespace, query)) entries.push(...some);
    return entries;
  } catch (error) {
    context.terminal.err(`${member}: ${whyNoLog(error)}\n`);
    return null;
  }
}

function whyNoLog(error: unknown): string {
  if (error instanceof ApiError && error.code === 404 && error.details.name === undefined)
    return 'this API server does not serve pod logs (for a local cluster, run "radondb logs" without --kubeconfig)';
  return messageOf(explainKubeError(error));
}

async function follow(
  context: Context,
  access: KubeAccess,
  members: readonly string[],
  lines: number,
): Promise<void> {
  const waiting: LogEntry[] = [];
  const timer = setInterval(() => {
    const entries = waiting.splice(0).toSorted((a, b) => a.timeMs - b.timeMs);
    show(context, entries);
  }, REORDER_MS);
  try {
    await Promise.all(
      members.map(async (member) => {
        let query = { pod: member, follow: true, tailLines: lines, sinceMs: 0 };
        let said = '';
        for (;;) {
          try {
            for await (const entries of memberLog(access, access.namespace, query)) {
              waiting.push(...entries);
              said = '';
              const last = entries.at(-1)?.timeMs ?? 0;
              if (last > 0) query = { ...query, sinceMs: last + 1 };
            }
          } catch (error) {
            const why = whyNoLog(error);
            if (why !== said) context.terminal.err(`${member}: ${why}\n`);
            said = why;
          }
          // Its pod restarts, or the connection was cut.
          await sleep(AGAIN_AFTER_MS);
        }
      }),
    );
  } finally {
    clearInterval(timer);
  }
}

function show({ terminal }: Context, entries: readonly LogEntry[]): void {
  terminal.out(entries.map((entry) => `${renderEntry(entry, terminal)}\n`).join(''));
}

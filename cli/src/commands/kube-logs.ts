/** `logs` of a Kubernetes cluster: the members' standard output, merged by time. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { MysqlCluster } from '@radondb/api';
import { ApiError } from '@radondb/kube';
import { messageOf } from '@radondb/runtime';
import { NotFoundError } from '@radondb/runtime/command';
import type { Context } from '../context.ts';
import { EXIT, ExitError } from '../exit-codes.ts';
import { getCluster } from '../kube/clusters.ts';
import type { KubeAccess } from '../kube/connect.ts';
import { explainKubeError } from '../kube/explain-error.ts';
import type { KubeOptions } from '../kube/kube-options.ts';
import { type LogQuery, memberLog } from '../kube/pod-log.ts';
import { withAccess } from '../kube/with-access.ts';
import {
  isFiltered,
  type LogFilter,
  matches,
  showEntries,
  whyEmpty,
} from '../output/log-filter.ts';
import type { LogEntry } from '../output/log-lines.ts';

/** Lines of different members that come within this time of each other are put in order. Milliseconds. */
const REORDER_MS = 250;
const AGAIN_AFTER_MS = 1_000;
/** More than a member writes in the few seconds that a new request repeats. */
const REMEMBERED_LINES = 20_000;

export interface KubeLogsOptions extends KubeOptions, LogFilter {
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
    const members = selectMembers(name, membersOf(cluster), options.member);
    const logs = members.map((member) => new MemberLog(context, access, member, options));
    const entries: LogEntry[] = [];
    const wasRead = await Promise.all(logs.map((log) => log.read(false, entries)));
    const isFollowed = options.follow === true;
    if (!isFollowed && !wasRead.includes(true)) throw new ExitError(EXIT.failed);
    if (entries.length === 0) context.terminal.err(whyEmpty(options));
    // When following, the limit applies to each member.
    const limit = isFollowed && !isFiltered(options) ? entries.length : options.lines;
    showEntries(context.terminal, byTime(entries).slice(-limit), options);
    if (isFollowed) await follow(context, logs, options);
  });
}

function membersOf({ metadata: { name }, status }: MysqlCluster): readonly string[] {
  const members = (status?.members ?? []).map((it) => it.name);
  if (members.length > 0) return members;
  throw new NotFoundError(`${name} has no members yet: see kubectl describe myc ${name}`);
}

export function selectMembers(
  cluster: string,
  members: readonly string[],
  wanted: string | undefined,
): readonly string[] {
  if (wanted === undefined) return members;
  if (members.includes(wanted)) return [wanted];
  throw new NotFoundError(
    `${cluster} has no member ${wanted}: it must be one of ${members.join(', ')}`,
  );
}

/** The log of one member. Each request continues where the one before it ended. */
class MemberLog {
  readonly #context: Context;
  readonly #access: KubeAccess;
  readonly #options: KubeLogsOptions;
  #query: Omit<LogQuery, 'follow'>;
  /** The API server rounds `sinceTime` down to a second, so it sends some lines again. */
  #recent: string[] = [];
  #lastProblem = '';

  constructor(context: Context, access: KubeAccess, pod: string, options: KubeLogsOptions) {
    this.#context = context;
    this.#access = access;
    this.#options = options;
    // The API server cannot filter by type, so a search reads the whole log.
    this.#query = isFiltered(options)
      ? { pod, ...(options.since !== undefined && { sinceMs: options.since }) }
      : { pod, tailLines: options.lines };
  }

  /** Appends the matching entries to `found`. @returns false after an error, which it reports */
  async read(follow: boolean, found: LogEntry[]): Promise<boolean> {
    const { pod } = this.#query;
    const seen = new Set(this.#recent);
    const query = { ...this.#query, follow };
    try {
      for await (const entries of memberLog(this.#access, this.#access.namespace, query)) {
        const fresh = entries.filter((it) => matches(it, this.#options) && !seen.has(it.text));
        found.push(...fresh);
        this.#recent.push(...fresh.map(({ text }) => text));
        this.#recent.splice(0, Math.max(0, this.#recent.length - REMEMBERED_LINES));
        this.#lastProblem = '';
        const lastMs = entries.at(-1)?.timeMs ?? 0;
        if (lastMs > (this.#query.sinceMs ?? 0)) this.#query = { ...this.#query, sinceMs: lastMs };
      }
      return true;
    } catch (error) {
      const why = whyNoLog(error);
      if (why !== this.#lastProblem) this.#context.terminal.err(`${pod}: ${why}\n`);
      this.#lastProblem = why;
      return false;
    }
  }
}

function whyNoLog(error: unknown): string {
  if (error instanceof ApiError && error.code === 404 && error.details.name === undefined)
    return 'this API server does not serve pod logs (for a local cluster, run "radondb logs" without --kubeconfig)';
  return messageOf(explainKubeError(error));
}

async function follow(
  { terminal }: Context,
  logs: readonly MemberLog[],
  options: KubeLogsOptions,
): Promise<void> {
  const waiting: LogEntry[] = [];
  const show = (): void => showEntries(terminal, byTime(waiting.splice(0)), options);
  using _timer = setInterval(show, REORDER_MS);
  await Promise.all(
    logs.map(async (log) => {
      for (;;) {
        await log.read(true, waiting);
        // Its pod restarts, or the connection was cut.
        await sleep(AGAIN_AFTER_MS);
      }
    }),
  );
}

function byTime(entries: readonly LogEntry[]): readonly LogEntry[] {
  return entries.toSorted((a, b) => a.timeMs - b.timeMs);
}

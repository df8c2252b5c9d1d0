/** What the load history has of the seconds before a failover or a crash. */
import { type ReadHistory, readHistory } from '@radondb/agent-client';
import { formatBytes, type MysqlCluster } from '@radondb/api';
import {
  endOf,
  formatLoad,
  formatMs,
  isPeriod,
  LAST_MOMENTS_MS,
  lastMoments,
  runningIn,
  sumOf,
  timeOf,
} from '@radondb/api/history';
import { latestOfEachOutage } from '@radondb/api/status';
import type { KubeAccess } from '../kube/connect.ts';
import { renderTable } from '../output/table.ts';
import { historyAccess } from '../top/history.ts';
import { oneLine } from '../top/render.ts';

/** Crashes are not in the status, so this much of the history is searched for them. */
const SEARCHED_MS = 24 * 3_600_000;
/** A crash this close to a failover of the same member is its cause. */
const SAME_INCIDENT_MS = 60_000;
const STATEMENTS = 5;

interface Incident {
  readonly member: string;
  readonly atMs: number;
  readonly what: string;
}

/** @param count how many of the newest failovers and crashes are shown */
export async function lastMomentsLines(
  access: KubeAccess,
  cluster: MysqlCluster,
  count: number,
): Promise<readonly string[]> {
  const { failovers = [], members = [] } = cluster.status ?? {};
  const failures = latestOfEachOutage(failovers)
    .slice(0, count)
    .flatMap(({ kind, from, epoch, noticedAt }) =>
      kind === 'failover' && from !== undefined
        ? [{ member: from, atMs: Date.parse(noticedAt), what: `the failover of epoch ${epoch}` }]
        : [],
    );
  const untilMs = Date.now();
  const sinceMs = untilMs - SEARCHED_MS;
  const older = failures
    .filter(({ atMs }) => atMs < sinceMs)
    .map(({ atMs }) => ({ sinceMs: atMs - LAST_MOMENTS_MS, untilMs: atMs }));
  const withHistory = await historyAccess(access, cluster);
  const histories = await Promise.all(
    members.map(({ name }) => readHistory(name, withHistory, [{ sinceMs, untilMs }, ...older])),
  );
  const isNear = (a: Incident, b: Incident): boolean =>
    a.member === b.member && Math.abs(a.atMs - b.atMs) < SAME_INCIDENT_MS;
  const crashes = histories
    .flatMap(({ member, entries }) =>
      entries
        .filter((it) => !isPeriod(it) && it.event === 'crash' && it.atMs > sinceMs)
        .map(({ atMs }) => ({ member, atMs, what: 'its mysqld crashed or was killed' })),
    )
    .filter((crash) => !failures.some((failure) => isNear(failure, crash)))
    .sort((a, b) => b.atMs - a.atMs)
    .slice(0, count);
  return [...failures, ...crashes]
    .sort((a, b) => b.atMs - a.atMs)
    .flatMap((incident) => [
      '',
      `On ${incident.member} before ${incident.what}, at ${timeOf(incident.atMs)}:`,
      ...linesOf(
        histories.find(({ member }) => member === incident.member),
        incident.atMs,
      ).map((line) => `  ${line}`),
    ]);
}

function linesOf(history: ReadHistory | undefined, atMs: number): readonly string[] {
  const samples = history === undefined ? [] : lastMoments(history, atMs);
  const last = samples.at(-1);
  if (last === undefined) return [oneLine(history?.warnings[0] ?? 'Nothing was recorded.')];
  const sum = sumOf(samples);
  const seenAtMs = (key: string): number =>
    endOf(
      samples.findLast(({ statements }) =>
        statements.some((it) => it.statement.key === key && it.activeMs > 0),
      ) ?? last,
    );
  const rows = runningIn(samples)
    .slice(0, STATEMENTS)
    .map(({ statement, activeMs, longestMs }) => [
      timeOf(seenAtMs(statement.key)).slice(11, 19),
      formatLoad(activeMs / sum.ms),
      longestMs < 1_000 ? '-' : formatMs(longestMs),
      oneLine(statement.schema) || '-',
      oneLine(statement.text),
    ]);
  return [
    `In the last ${Math.round(sum.ms / 1_000)} s: up to ${sum.maxConnections} connections and ${formatBytes(sum.memoryBytes)} of memory.`,
    ...(rows.length === 0
      ? ['No sample saw a running statement.']
      : renderTable(['LAST SEEN', 'LOAD', 'LONGEST', 'SCHEMA', 'STATEMENT'], rows)),
    ...sum.blockers
      .slice(0, 2)
      .map((it) => oneLine(`Session ${it.id} of ${it.user} blocked others (${it.lock}).`)),
  ];
}

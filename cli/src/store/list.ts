/** `radondb backup list --store`. */
import { formatBytes, seriesOf } from '@radondb/api';
import { describeTimelines, type TimelineDescription } from '@radondb/backup/restore';
import type { Store } from '@radondb/backup/store';
import { printable } from '@radondb/mysql/sql';
import { codeOf, messageOf } from '@radondb/runtime';
import { NotFoundError } from '@radondb/runtime/command';
import type { Context } from '../context.ts';
import { NotDoneError } from '../exit-codes.ts';
import { renderTable } from '../output/table.ts';
import { withProgress } from '../transfer/progress.ts';
import { toYaml } from '../yaml-documents.ts';
import { type ClusterFilter, type ClusterName, clustersIn, describePlace } from './clusters.ts';
import { type StoreOptions, withStore } from './open.ts';

interface StoredCluster extends ClusterName {
  readonly timelines: readonly TimelineDescription[];
}

interface Listing {
  readonly store: string;
  readonly clusters: readonly StoredCluster[];
  /** Why clusters could not be read. */
  readonly problems: readonly string[];
}

const HEADER = [
  'ID',
  'NAME',
  'CONSISTENT AT',
  'MYSQL',
  'SIZE',
  'ENCRYPTED',
  'VERIFICATION',
  'KEPT',
];

export async function listStore(
  { env, terminal }: Context,
  options: StoreOptions & ClusterFilter & { readonly output?: string },
): Promise<void> {
  let progress = 'Listing the store';
  const read = (store: Store) => readListing(store, options, (text) => (progress = text));
  const listing = await withProgress(
    terminal,
    () => progress,
    () => withStore(options, env, read),
  );
  if (options.output === 'json') terminal.out(`${JSON.stringify(listing, null, 2)}\n`);
  else if (options.output === 'yaml') terminal.out(toYaml(listing));
  else terminal.out(listing.clusters.map(describeCluster).join('\n'));
  if (listing.problems.length > 0)
    throw new NotDoneError(`The list is incomplete: ${printable(listing.problems.join('; '))}`);
}

async function readListing(
  store: Store,
  filter: ClusterFilter,
  report: (progress: string) => void,
): Promise<Listing> {
  const clusters: StoredCluster[] = [];
  const problems: string[] = [];
  const names = await clustersIn(store, filter);
  for (const [index, cluster] of names.entries()) {
    report(`Reading ${cluster.namespace}/${cluster.name}, ${index + 1} of ${names.length}`);
    try {
      const timelines = (await describeTimelines(store, cluster)).filter(
        ({ period, parent, unreadable }) =>
          period !== null || parent !== null || unreadable.length > 0,
      );
      if (timelines.length > 0) clusters.push({ ...cluster, timelines });
    } catch (error) {
      if (codeOf(error) !== 'STORE_DENIED') throw error;
      problems.push(messageOf(error));
    }
  }
  if (clusters.length + problems.length > 0)
    return { store: store.description, clusters, problems };
  throw new NotFoundError(
    `There is no backup and no archive in ${describePlace(store, filter)}. --store must include the prefix or path of spec.backup.store, and nothing below it`,
  );
}

function describeCluster({ namespace, name, timelines }: StoredCluster): string {
  const blocks = timelines.map((it) => [
    `${namespace}/${name}, timeline ${it.timeline}`,
    ...describeTimeline(it).map((line) => `  ${line}`),
  ]);
  return blocks.map((lines) => `${lines.map(printable).join('\n')}\n`).join('\n');
}

function describeTimeline(timeline: TimelineDescription): readonly string[] {
  const { parent, period, recoverable, backups, unreadable, archiveBytes } = timeline;
  const windows = recoverable.map(({ from, to }) => `${from} to ${to}`);
  const rows = backups.map((it) => [
    ...[it.id, it.name, it.consistentAt, it.mysqlVersion, formatBytes(it.storedBytes)],
    ...[it.encrypted ? 'yes' : 'no', it.verification, it.keeper],
  ]);
  return [
    ...(parent === null
      ? []
      : [`Parent:       ${parent.namespace}/${parent.name}, timeline ${parent.clusterId}`]),
    ...(period === null ? [] : [`Written:      ${period.from} to ${period.to}`]),
    `Recoverable:  ${windows[0] ?? 'no period'}`,
    ...windows.slice(1).map((window) => `              ${window}`),
    ...describeUpgrade(timeline),
    `Archive:      ${formatBytes(archiveBytes)}`,
    ...(rows.length > 0 ? renderTable(HEADER, rows) : ['No backups']),
    ...[...backups, ...unreadable].flatMap(({ id, problem }) =>
      problem ? `${id}: ${problem}` : [],
    ),
  ];
}

/** The archive does not record when the series changed, so the periods cannot be split there. */
function describeUpgrade({ backups }: TimelineDescription): readonly string[] {
  const usable = backups.filter(({ verification }) => verification !== 'Failed');
  const [earlier, current] = [usable[0], backups.at(-1)].map((it) => seriesOf(it?.mysqlVersion));
  if (usable.length === 0 || earlier === current) return [];
  const first = usable.find((it) => seriesOf(it.mysqlVersion) === current);
  const which = first ? `A restore to a time before ${first.consistentAt}` : 'Every restore';
  return [
    `Upgraded:     ${which} needs a cluster of MySQL ${earlier}, and can fail at a transaction that ${current} wrote.`,
  ];
}

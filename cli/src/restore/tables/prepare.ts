/** What a table restore checks and asks before it creates anything. */
import { describeRestoreTo, type MysqlCluster, targetOrDefault } from '@radondb/api';
import { isForbidden, unless } from '@radondb/kube';
import { scratchName } from '@radondb/kube/clusters';
import { SERVICES } from '@radondb/kube/resources';
import { printable, quoteName } from '@radondb/mysql/sql';
import type { Wanted } from '@radondb/transfer/names';
import {
  describeChildren,
  inLowerCase,
  readCatalog,
  readForeignKeys,
  readTriggers,
  requireFree,
  requireWritable,
  resetSession,
  withDefiners,
} from '@radondb/transfer/tables';
import { confirm } from '../../confirm.ts';
import type { KubeOptions } from '../../kube/kube-options.ts';
import { listAll } from '../../kube/list-all.ts';
import { describeCopy, describePlan } from '../describe.ts';
import { planCopy } from '../into.ts';
import type { RestoreOptions } from '../run.ts';
import { findSource, planIfReachable, planOf } from '../source.ts';
import type { Command } from './command.ts';
import { isolate } from './isolation.ts';
import { scratchSpec } from './scratch.ts';

export type TableOptions = RestoreOptions &
  KubeOptions & { readonly wanted: readonly Wanted[]; readonly dropReplaced?: boolean };

export interface Prepared {
  readonly wanted: readonly Wanted[];
  readonly isRestricted: boolean;
  readonly point: string;
  readonly timeline: string | undefined;
  /** Of the scratch cluster. */
  readonly spec: MysqlCluster['spec'];
}

/** Refuses what it can without changing anything, and prints the plan. */
export async function prepare(
  command: Command,
  cluster: MysqlCluster,
  options: TableOptions,
): Promise<Prepared> {
  const { access, terminal } = command;
  const { dryRun = false, ignoreConflicts } = options;
  const { warnings, ...checked } = await checkLive(command, options.wanted);
  const source = await findSource(access, command.name, options);
  const to = targetOrDefault(source.from, options.to);
  if (to.end === 'archive' && options.to.end === undefined)
    warnings.push(
      'No restore point is given, so the whole archive is replayed, including any statement that damaged the data. Pass --before-gtid or --to-time to stop earlier, or --to-end if this is intended.',
    );
  const name = scratchName(command.name);
  const plan = await (dryRun ? planOf : planIfReachable)(source, to, name);
  const restore = { from: source.from, to, ...(ignoreConflicts && { ignoreConflicts }) };
  const copy = await planCopy(source, plan, { name, replicas: 1, restore, hasBackups: false });
  const lines = [...(plan === null ? [] : describePlan(plan, to)), ...describeCopy(name, copy)];
  terminal[dryRun ? 'out' : 'err'](`${lines.join('\n')}\n`);
  const services = await listAll(access, SERVICES, { namespace: access.namespace }).catch(
    unless(isForbidden),
  );
  const scratch = isolate(scratchSpec(copy.spec), cluster, name, services ?? undefined);
  for (const warning of [...scratch.warnings, ...warnings]) command.warn(warning);
  const timeline = plan?.timeline ?? options.timeline ?? cluster.status?.clusterId;
  return { ...checked, timeline, point: describeRestoreTo(to), spec: scratch.spec };
}

async function checkLive({ routes, name }: Command, asked: readonly Wanted[]) {
  await using route = await routes.to(name);
  const { session, isInternal: isRestricted } = await route.view(asked);
  await using live = session;
  await resetSession(live);
  const foldsCase = (await live.value('SELECT @@lower_case_table_names')) !== '0';
  const wanted = foldsCase ? asked.map(inLowerCase) : asked;
  const [catalog, keys] = [await readCatalog(live), await readForeignKeys(live)];
  for (const it of wanted) {
    requireFree(it, catalog);
    await requireWritable(live, it.toSchema);
    const triggers = await readTriggers(
      live,
      it.toSchema,
      it.toTable === null ? it.tables : [it.toTable],
    );
    await withDefiners(live, route.openDefiner, triggers, async () => {});
  }
  return { wanted, isRestricted, warnings: wanted.flatMap((it) => describeChildren(it, keys)) };
}

export async function confirmOverwrite(
  { wanted, point }: Prepared,
  { yes, dropReplaced }: TableOptions,
): Promise<void> {
  const fate = dropReplaced ? 'are lost' : 'remain only in the replaced tables, which are kept';
  for (const { overwrite, toSchema, toTable, tables } of wanted) {
    if (!overwrite || yes === true) continue;
    const names = tables?.map((it) => quoteName(toSchema, toTable ?? it)).join(', ');
    const what = names ?? `the database ${quoteName(toSchema)}`;
    await confirm(printable(`Take ${what} back to ${point}? Later writes ${fate}.`));
  }
}

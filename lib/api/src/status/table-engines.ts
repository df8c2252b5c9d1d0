/** The conditions about tables that are not InnoDB, whose rows may exist on only one member. */
import type { Finding, MemberReport } from '../agent-protocol.ts';
import { escapeControls } from '../logs/escape.ts';
import type { MysqlCluster } from '../v1/mysql-cluster.ts';
import type { ClusterView, ConditionDraft } from './view.ts';

const EMPTIED = 'TablesEmptied';
export const TABLE_ENGINE_TYPES: readonly string[] = [EMPTIED, 'TablesNotInnodb'];

/** A converted table stays empty on a replica, and clones and backups then copy it unnoticed. */
const TABLE_ENGINE_ADVICE =
  'Do not run ALTER TABLE or rebuild a member, which can lose the rows, before you have followed docs/guides/table-engines.md.';

export function describeDisabledEngines(tables: string): string {
  return `These tables use a disabled storage engine, so clones and backups lack their rows: ${escapeControls(tables)}.`;
}

/** The advice is added here, because it depends on all members and on which is the primary. */
export function tableEngineConditions(view: ClusterView, cluster: MysqlCluster): ConditionDraft[] {
  const reports = [...view.members.values()].filter((it) => it !== null);
  return TABLE_ENGINE_TYPES.flatMap((type) => {
    const membersOf = new Map<string, string[]>();
    let found: Finding | undefined;
    for (const { member, findings } of reports)
      for (found of findings.filter((it) => it.type === type)) {
        membersOf.getOrInsert(found.message, []).push(member);
      }
    if (found === undefined) return [];
    const sentences = [
      ...[...membersOf].map(([text, members]) => `${members.join(', ')}: ${text}`),
      ...(type === EMPTIED ? [whereRowsAre(reports, view.log?.primary, cluster)] : []),
      TABLE_ENGINE_ADVICE,
    ];
    return [{ ...found, message: sentences.join(' ') }];
  });
}

function whereRowsAre(
  reports: readonly MemberReport[],
  primary: string | null | undefined,
  { metadata: { name, namespace = 'default' } }: MysqlCluster,
): string {
  const isEmptied = (it: MemberReport): boolean => it.findings.some(({ type }) => type === EMPTIED);
  // A member that does not serve has no findings of its tasks.
  const intact = reports.filter(
    (it) => ['primary', 'following'].includes(it.state) && !isEmptied(it),
  );
  if (intact.length === 0) return 'No running member has the rows.';
  const where = `The rows may exist only on ${intact.map((it) => it.member).join(', ')}.`;
  const target = intact.find(({ voter }) => voter)?.member;
  if (target === undefined || !reports.some((it) => it.member === primary && isEmptied(it)))
    return where;
  return `${where} The primary lacks them, so first run "kubectl radondb switchover ${name} -n ${namespace} --to ${target}".`;
}

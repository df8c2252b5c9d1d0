/** What `radondb backup find` does once its options are parsed. */
import { formatTimeUs } from '@radondb/api';
import type { FindAnswer } from '@radondb/api/agent-protocol';
import { printable } from '@radondb/mysql/sql';
import { NotDoneError } from '../exit-codes.ts';
import type { KubeAccess } from '../kube/connect.ts';
import { renderTable } from '../output/table.ts';
import { findIn, findSource, type SourceOptions } from '../restore/source.ts';
import type { Terminal } from '../terminal.ts';
import { withProgress } from '../transfer/progress.ts';
import { type Query, searchInPages } from './pages.ts';

export interface FindOptions extends SourceOptions {
  readonly localFolder: string;
  readonly query: Query;
  readonly isJson: boolean;
}

export async function find(
  { access, terminal }: { readonly access: KubeAccess; readonly terminal: Terminal },
  name: string,
  options: FindOptions,
): Promise<void> {
  const { query } = options;
  const source = await findSource(access, name, options);
  const ask = (part: Query, timeline?: string): Promise<FindAnswer> =>
    findIn({ ...source, resolved: { ...source.resolved, ...(timeline && { timeline }) } }, part);
  let progress = 'Searching the archive, newest first';
  const onPage = ({ resumeUs = 0, statements, changes }: FindAnswer): void => {
    progress = `Searched the archive back to ${formatTimeUs(resumeUs)}: ${(changes ?? statements).length} found`;
  };
  const search = () => searchInPages(query, ask, onPage);
  const answer = await withProgress(terminal, () => progress, search);
  const { timeline, isLimited, problems } = answer;
  const [header, rows] = tableOf(answer);
  const cells = rows.map((row) => row.map((cell) => printable(cell.replaceAll(/\s+/g, ' '))));
  if (options.isJson) terminal.out(`${JSON.stringify(answer, null, 2)}\n`);
  else if (rows.length > 0) terminal.out(`${renderTable(header, cells).join('\n')}\n`);
  else terminal.err(`${printable(nothingFound(query, timeline))}\n`);
  if (isLimited) {
    const ways = query.table === undefined ? '--until' : '--min-rows, --until';
    terminal.err(`There may be earlier matches: use ${ways} or a larger --limit.\n`);
  }
  if (problems.length > 0)
    throw new NotDoneError(
      `Not all of the archive was searched: ${printable(problems.join('; '))}`,
    );
}

function tableOf({ statements, changes }: FindAnswer): [header: string[], rows: string[][]] {
  if (changes === undefined) {
    const rows = statements.map((it) => [it.time, it.gtid, it.schema || '-', it.statement]);
    return [['TIME', 'GTID', 'SCHEMA', 'STATEMENT'], rows];
  }
  const rows = changes.map(({ time, gtid, schema, table, kind, rows: count, statement }) => [
    ...[time, gtid, `${schema}.${table}`, kind],
    ...[String(count ?? '-'), statement ?? '-'],
  ]);
  return [['TIME', 'GTID', 'TABLE', 'KIND', 'ROWS', 'STATEMENT'], rows];
}

function nothingFound({ table }: Query, timeline: string): string {
  return table === undefined
    ? `No statement in timeline ${timeline} matches. To find INSERT, UPDATE and DELETE, use --table.`
    : `No change of ${table.schema}.${table.name} in timeline ${timeline} matches.`;
}

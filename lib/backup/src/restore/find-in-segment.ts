/** Searches one segment of the archive for statements, or for the changes of a table. */
import { formatTimeUs } from '@radondb/api';
import type { FoundChange, FoundStatement } from '@radondb/api/agent-protocol';
import { singleGtid } from '@radondb/api/gtid';
import {
  type ChangeListener,
  queryLayout,
  type RowChange,
  readChanges,
} from '@radondb/mysql/binlog';
import { ArchiveDamagedError } from '../archiver/format.ts';
import type { OpenedSegment } from '../archiver/open-segments.ts';
import { isSameTable, kindOfChange, type TableName } from './find-table.ts';

const SHOWN_CHARACTERS = 500;

export async function statementsIn(
  opened: OpenedSegment,
  match: string,
): Promise<FoundStatement[]> {
  const wanted = comparable(match);
  const found: [number, Omit<FoundStatement, 'time' | 'gtid'>][] = [];
  const onQuery = forStatements((schema, text, offset) => {
    if (comparable(text).includes(wanted)) found.push([offset, { schema, statement: shown(text) }]);
  });
  await read(opened, { onQuery });
  return withTransactions(opened, found);
}

/** The rows that one transaction changes in the same way are added up. */
export async function changesIn(opened: OpenedSegment, wanted: TableName): Promise<FoundChange[]> {
  const found = new Map<string, [number, Omit<FoundChange, 'time' | 'gtid'>]>();
  const onQuery = forStatements((defaultSchema, text, offset) => {
    const kind = kindOfChange(text, defaultSchema, wanted);
    if (kind === null) return;
    const change = { schema: wanted.schema, table: wanted.name, kind, statement: shown(text) };
    found.set(`${offset} ${kind}`, [offset, change]);
  });
  const onChange = ({ rows, ...change }: RowChange, offset: number): void => {
    const key = [offset, change.kind, change.schema, change.table].join();
    const before = found.get(key)?.[1].rows ?? 0;
    found.set(key, [offset, { ...change, ...(rows !== null && { rows: before + rows }) }]);
  };
  const isWanted = (schema: string, table: string): boolean => isSameTable(wanted, schema, table);
  await read(opened, { onQuery, rows: { isWanted, onChange } });
  return withTransactions(opened, [...found.values()]);
}

async function read(opened: OpenedSegment, listener: ChangeListener): Promise<void> {
  try {
    await readChanges(opened.binlog, listener);
  } catch (cause) {
    if (!(cause instanceof RangeError)) throw cause;
    throw new ArchiveDamagedError(opened.segment.key, cause.message, { cause });
  }
}

function withTransactions<T>(
  { transactions }: OpenedSegment,
  found: readonly (readonly [offset: number, T])[],
): ({ time: string; gtid: string } & T)[] {
  let index = 0;
  return found.flatMap(([offset, item]) => {
    while ((transactions[index]?.end ?? Number.POSITIVE_INFINITY) <= offset) index += 1;
    const owner = transactions[index];
    if (owner === undefined) return [];
    return [{ time: formatTimeUs(owner.commitUs), gtid: String(singleGtid(owner.gtid)), ...item }];
  });
}

/** The binlog has the password hashes of account statements. They are neither shown nor searched. */
function forStatements(
  visit: (schema: string, text: string, offset: number) => void,
): ChangeListener['onQuery'] {
  const hashes = /(IDENTIFIED WITH \S+ AS )('(?:[^'\\]|\\.)*'|0x[0-9A-F]+)/gs;
  return (body, offset) => {
    const { schemaStart, statementStart } = queryLayout(body);
    const text = body.toString('utf8', statementStart);
    if (text === 'BEGIN' || text === 'COMMIT') return;
    const schema = body.toString('utf8', schemaStart, statementStart - 1);
    visit(schema, text.replace(hashes, '$1<secret>'), offset);
  };
}

/** A copy, because a slice keeps the whole text in memory. */
function shown(text: string): string {
  return Buffer.from(text.slice(0, SHOWN_CHARACTERS), 'utf16le').toString('utf16le');
}

/** mysqld rewrites some statements, so case, spacing and backticks are ignored. */
function comparable(text: string): string {
  return text.replaceAll('`', '').replaceAll(/\s+/g, ' ').trim().toLowerCase();
}

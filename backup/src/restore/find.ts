/** Searches the archive for statements. Row changes have no text, so this finds mostly DDL. */

import { formatTimeUs } from '@radondb/api';
import type { FindAnswer, FindRequest, FoundStatement } from '@radondb/api/agent-protocol';
import { singleGtid } from '@radondb/api/gtid';
import { BinlogEventReader, EVENT_TYPE } from '@radondb/mysql/binlog';
import { codeOf, messageOf } from '@radondb/runtime';
import type { Span } from '../archiver/chain.ts';
import { type OpenedSegment, type OpenOptions, openSegments } from '../archiver/open-segments.ts';
import type { Store } from '../store/store.ts';
import type { TimelineContent } from './plan.ts';

const SHOWN_CHARACTERS = 500;
const MOST_PROBLEMS = 5;
const DAMAGE = ['ARCHIVE_DAMAGED', 'BackupDamaged', 'STORE_DENIED'];

type Query = Omit<FindRequest, 'source'>;

/** Reads the newest spans first, and stops when it has enough. @throws StoreError, BackupError */
export async function findStatements(
  store: Store,
  { clusterId, archive }: TimelineContent,
  query: Query,
  options: OpenOptions,
): Promise<FindAnswer> {
  const { limit, sinceUs = 0, untilUs = Number.MAX_SAFE_INTEGER } = query;
  const [since, until] = [formatTimeUs(sinceUs), formatTimeUs(untilUs)];
  const problems = (archive.unreadable ?? []).map(({ message }) => message);
  // Two members can have archived the same transaction.
  const found = new Map<string, FoundStatement>();
  const isRecent = ({ lastCommitMs }: { lastCommitMs: number }) =>
    (lastCommitMs + 1) * 1_000 > sinceUs;
  const searchSpan = async (segments: Span['segments']): Promise<void> => {
    for await (const opened of openSegments(store, segments.filter(isRecent), options)) {
      for (const it of await searchSegment(opened, query.match))
        if (it.time >= since && it.time <= until) found.set(it.gtid, it);
      if (opened.segment.lastCommitMs * 1_000 > untilUs) break;
    }
  };
  const newestFirst = (a: Span, b: Span): number => b.lastCommitMs - a.lastCommitMs;
  for (const { segments } of archive.spans.toSorted(newestFirst)) {
    if (found.size > limit) break;
    try {
      await searchSpan(segments);
    } catch (error) {
      if (!DAMAGE.includes(codeOf(error))) throw error;
      problems.push(messageOf(error));
    }
  }
  const statements = [...found.values()].toSorted((a, b) => a.time.localeCompare(b.time));
  return {
    timeline: clusterId,
    statements: statements.slice(-limit),
    isLimited: statements.length > limit,
    problems: problems.slice(0, MOST_PROBLEMS),
  };
}

async function searchSegment(opened: OpenedSegment, match: string): Promise<FoundStatement[]> {
  const wanted = comparable(match);
  const reader = new BinlogEventReader(opened.segment.key);
  const matches: { offset: number; schema: string; statement: string }[] = [];
  for await (const chunk of opened.binlog) {
    for (const { type, body, offset } of reader.push(chunk)) {
      if (type !== EVENT_TYPE.QUERY) continue;
      const { schema, text } = readQuery(body);
      if (text === 'BEGIN' || text === 'COMMIT' || !comparable(text).includes(wanted)) continue;
      matches.push({ offset, schema, statement: text.slice(0, SHOWN_CHARACTERS) });
    }
  }
  const { transactions } = opened;
  let index = 0;
  return matches.flatMap(({ offset, ...shown }) => {
    while ((transactions[index]?.end ?? Number.POSITIVE_INFINITY) <= offset) index += 1;
    const owner = transactions[index];
    if (owner === undefined) return [];
    return [{ time: formatTimeUs(owner.commitUs), gtid: String(singleGtid(owner.gtid)), ...shown }];
  });
}

/** The binlog has the password hashes of account statements, and they are not shown. */
function readQuery(body: Buffer): { schema: string; text: string } {
  const schemaStart = 13 + body.readUInt16LE(11);
  const schemaEnd = schemaStart + body.readUInt8(8);
  const text = body.toString('utf8', schemaEnd + 1);
  const hashes = /(IDENTIFIED WITH \S+ AS )('(?:[^'\\]|\\.)*'|0x[0-9A-F]+)/gs;
  return {
    schema: body.toString('utf8', schemaStart, schemaEnd),
    text: text.replace(hashes, '$1<secret>'),
  };
}

/** mysqld rewrites some statements, so case, spacing and backticks are ignored. */
function comparable(text: string): string {
  return text.replaceAll('`', '').replaceAll(/\s+/g, ' ').trim().toLowerCase();
}

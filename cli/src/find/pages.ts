/** Searches a large archive in several requests, each of which continues further back in time. */

import { formatTimeUs } from '@radondb/api';
import {
  type FindAnswer,
  type FindRequest,
  type FoundChange,
  type FoundStatement,
  foundKey,
} from '@radondb/api/agent-protocol';

export type Query = Omit<FindRequest, 'source'>;

/** Each request reads the archive's index again, so they get longer. */
const SEARCH_MS = { first: 5_000, most: 120_000 };

/**
 * @param ask `timeline` is that of the first answer
 * @param onPage gets everything that has been found so far
 */
export async function searchInPages(
  query: Query,
  ask: (query: Query, timeline?: string) => Promise<FindAnswer>,
  onPage: (answer: FindAnswer) => void,
): Promise<FindAnswer> {
  let all: FindAnswer | undefined;
  let { limit } = query;
  for (let searchMs = SEARCH_MS.first; ; searchMs = Math.min(2 * searchMs, SEARCH_MS.most)) {
    const rest = { ...query, limit, searchMs, ...(all?.resumeUs && { untilUs: all.resumeUs }) };
    const page = await ask(rest, all?.timeline);
    all = all === undefined ? page : joined(all, page, query.limit);
    const { resumeUs, ...answer } = all;
    if (resumeUs === undefined || answer.isLimited) return answer;
    limit = query.limit - countAfter(answer, resumeUs);
    if (limit === 0) return { ...answer, isLimited: true };
    onPage(all);
  }
}

/** No later page can displace or repeat these matches. */
function countAfter({ changes, statements }: FindAnswer, resumeUs: number): number {
  return (changes ?? statements).filter(({ time }) => time > formatTimeUs(resumeUs)).length;
}

function joined(later: FindAnswer, earlier: FindAnswer, limit: number): FindAnswer {
  const statements = union(earlier.statements, later.statements);
  const changes = union(earlier.changes ?? [], later.changes ?? []);
  return {
    ...earlier,
    statements: statements.slice(-limit),
    ...(earlier.changes && { changes: changes.slice(-limit) }),
    isLimited: earlier.isLimited || statements.length + changes.length > limit,
    problems: [...new Set([...later.problems, ...earlier.problems])],
  };
}

function union<T extends FoundStatement | FoundChange>(a: readonly T[], b: readonly T[]): T[] {
  const distinct = new Map([...a, ...b].map((it) => [foundKey(it), it]));
  return [...distinct.values()].toSorted((one, other) => one.time.localeCompare(other.time));
}

/** Searches a large archive in several requests, each of which continues further back in time. */

import { MemberError } from '@radondb/agent-client';
import { formatTimeUs } from '@radondb/api';
import {
  type FindAnswer,
  type FindRequest,
  type FoundChange,
  type FoundStatement,
  foundKey,
} from '@radondb/api/agent-protocol';
import { NotDoneError } from '../exit-codes.ts';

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
    const page = await ask(rest, all?.timeline).catch((error: unknown) => {
      throw query.table !== undefined && lacksMatch(error) ? tooOld() : error;
    });
    if (query.table !== undefined && page.changes === undefined) throw tooOld();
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

/** An agent of 0.1.0 refuses a request without `match`. */
function lacksMatch(error: unknown): boolean {
  const cause = error instanceof Error ? error.cause : undefined;
  return cause instanceof MemberError && cause.details.some((it) => it.startsWith('match:'));
}

function tooOld(): NotDoneError {
  return new NotDoneError(
    "Cannot search by table: the member's agent is from an earlier release. Restart the cluster to update its agents, or use --match",
  );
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

/** Merges the members' comparisons into `status.verify`, and describes them. Pure. */
import { isSiteLabel, type VerifyReport, type VerifyRun } from '@radondb/api/agent-protocol';
import type { VerifyDifference, VerifyStatus } from '@radondb/api/v1';

const MAX_PER_MEMBER = 20;
const MAX_NAMED = 5;

/** @param source the member that ran the comparison, or the active site */
export function withRun(
  before: VerifyStatus | undefined,
  run: VerifyRun,
  source: string,
): VerifyStatus {
  const updatedAt = new Date(run.finishedAtMs).toISOString();
  // A comparison of the sites says nothing about the members of this one.
  const isOfMembers = run.activeSite === undefined;
  const reachedAll = run.members.length > 0 && run.members.every((it) => it.comparison);
  const isComplete = run.only === undefined && reachedAll;
  const comparedAt = isOfMembers && isComplete ? updatedAt : before?.comparedAt;
  const found = run.members.flatMap(({ member, comparison }) =>
    (comparison?.differences ?? []).map(({ name: object, detail, generatedOnly }) => ({
      member,
      source,
      object,
      detail,
      ...(generatedOnly && { generatedOnly }),
      foundAt: updatedAt,
    })),
  );
  const kept = (before?.differences ?? []).filter((it) => !wasCompared(it, run, source));
  // A difference in generated values must not push another one off the list.
  const all = [...found, ...kept].sort(
    (a, b) => Number(a.generatedOnly ?? 0) - Number(b.generatedOnly ?? 0),
  );
  const differences = [...new Set(all.map(({ member }) => member))]
    .sort()
    .flatMap((name) => all.filter(({ member }) => member === name).slice(0, MAX_PER_MEMBER));
  const { only } = run;
  const earlier = (before?.notCompared ?? []).filter((gap) =>
    only?.every((table) => !isAbout(gap, table)),
  );
  const gaps = isOfMembers ? [...gapsOf(run), ...earlier] : before?.notCompared;
  const notCompared = [...new Set(gaps)].slice(0, MAX_PER_MEMBER);
  return { updatedAt, ...(comparedAt && { comparedAt }), differences, notCompared };
}

/** A difference that was found after the drop belongs to a new table of the same name. */
export function withoutDropped(
  status: VerifyStatus,
  dropped: NonNullable<VerifyReport['dropped']>,
): VerifyStatus {
  return {
    ...status,
    differences: status.differences.filter(({ object, foundAt }) =>
      dropped.every(({ name, atMs }) => name !== object || atMs < Date.parse(foundAt)),
    ),
    notCompared: status.notCompared.filter((gap) =>
      dropped.every(({ name }) => !isAbout(gap, name)),
    ),
  };
}

const isAbout = (gap: string, table: string): boolean => gap.startsWith(`${table} on `);

/** A member that has become the source is covered by its comparison with every other member. */
function wasCompared(
  { member, object }: VerifyDifference,
  run: VerifyRun,
  source: string,
): boolean {
  const results = run.members.filter((it) => member === source || it.member === member);
  return (
    results.length > 0 &&
    (run.only?.includes(object) ?? true) &&
    results.every(
      ({ comparison }) =>
        comparison !== undefined &&
        comparison.skippedCount === comparison.skipped.length &&
        comparison.skipped.every(({ name }) => name !== object),
    )
  );
}

/** An automatic comparison lists each table once, with the cause on the first member. */
export function gapsOf({ members, only }: VerifyRun): string[] {
  if (only !== undefined)
    return [...new Set(only)].flatMap((table) => {
      const gaps = members.flatMap(({ member, comparison, error }) => {
        const cause = error ?? comparison?.skipped.find(({ name }) => name === table)?.cause;
        return cause === undefined ? [] : [{ member, cause }];
      });
      const names = gaps.map(({ member }) => member).join(', ');
      return gaps[0] === undefined ? [] : [`${table} on ${names} (${gaps[0].cause})`];
    });
  return members.flatMap(({ member, comparison, error }) =>
    comparison === undefined
      ? [`${member} (${error})`]
      : comparison.skipped.map(({ name, cause }) => `${name} on ${member} (${cause})`),
  );
}

export interface Place {
  readonly name: string;
  readonly namespace?: string | undefined;
  readonly primary: string | null | undefined;
}

/** Which members differ in which objects, and the commands that rebuild them. */
export function describeDifferences(
  differences: readonly VerifyDifference[],
  place: Place,
): string {
  const members = [...new Set(differences.map(({ member }) => member))];
  const facts = members.map((name) => {
    const own = differences.filter(({ member }) => member === name);
    const objects = own.map(({ object, detail }) => `${object} (${detail})`);
    return `${name} differs from ${own[0]?.source} in ${firstOf(objects, ', ')}.`;
  });
  const where = place.namespace === undefined ? '' : ` -n ${place.namespace}`;
  const commands = members
    .filter((member) => member !== place.primary && !isSiteLabel(member))
    .map((member) => `kubectl radondb rebuild ${place.name} ${member}${where}`);
  if (members.some(isSiteLabel))
    facts.push(
      'Do not switch sites before you know which has the right rows. If the active site has them, delete this standby and its volumes, and pair a new one.',
    );
  if (members.includes(place.primary ?? ''))
    facts.push(
      `${place.primary} is now the primary, so compare again before you rebuild any member.`,
    );
  else if (commands.length > 0)
    facts.push(
      `Nothing was changed. If ${place.primary ?? 'the primary'} has the right rows, run: ${commands.join('; ')}`,
    );
  return facts.join(' ');
}

export function describeGaps(notCompared: readonly string[]): string {
  return `Not compared: ${firstOf(notCompared, '; ')}.`;
}

function firstOf(items: readonly string[], separator: string): string {
  const more = items.length > MAX_NAMED ? ' and more' : '';
  return `${items.slice(0, MAX_NAMED).join(separator)}${more}`;
}

import { InvalidHistoryError } from '@radondb/mysql/checker';
import type { ListContent, Operation } from './operation.ts';

/** `others`: the reader did not append what it misses itself; the lease bounds such reads and does not forbid them (I7). */
export interface StaleRead {
  readonly list: number;
  readonly process: number;
  readonly own: boolean;
  /** How old the missed append was when the read began. */
  readonly ageNs: number;
}

export interface ListVerdict {
  readonly appends: number;
  readonly acknowledged: number;
  readonly reads: number;
  /** Acknowledged and absent at the end. */
  readonly lost: readonly number[];
  readonly duplicates: readonly number[];
  /** There though nobody appended them to this list, or though their client was told that it failed. */
  readonly phantoms: readonly number[];
  /** Behind an item whose append began only after their own was answered. */
  readonly reordered: readonly number[];
  /** Reads that are no beginning of the list at its end, or that saw what was appended later. */
  readonly impossible: readonly { readonly list: number; readonly process: number }[];
  readonly stale: readonly StaleRead[];
  /** Reads shorter than one that the same process had made before. */
  readonly backwards: readonly { readonly list: number; readonly process: number }[];
}

interface Append {
  readonly key: number;
  readonly process: number;
  readonly invokedAtNs: number;
  /** Null: nobody was told that it happened. */
  readonly acknowledgedAtNs: number | null;
  readonly failed: boolean;
}

interface Read {
  readonly process: number;
  readonly items: readonly number[];
  readonly invokedAtNs: number;
  readonly completedAtNs: number;
}

/**
 * Jepsen's append for lists that are each one row: the order of their items is the order in which the appends took effect, so that a read
 * must be a beginning of the list at its end, as long at least as what was acknowledged before it began.
 *
 * @param last every list at the end, after all operations ended
 * @throws InvalidHistoryError when an item was appended twice
 */
export function checkLists(
  operations: Iterable<Operation>,
  last: readonly ListContent[],
): ListVerdict {
  const { appends, reads } = collect(operations);
  const verdict = {
    appends: 0,
    acknowledged: 0,
    reads: 0,
    lost: [] as number[],
    duplicates: [] as number[],
    phantoms: [] as number[],
    reordered: [] as number[],
    impossible: [] as { list: number; process: number }[],
    stale: [] as StaleRead[],
    backwards: [] as { list: number; process: number }[],
  };
  const ends = new Map(last.map(({ list, items }) => [list, items]));
  for (const list of new Set([...appends.keys(), ...reads.keys(), ...ends.keys()])) {
    const items = ends.get(list) ?? [];
    const own = appends.get(list) ?? new Map<number, Append>();
    verdict.appends += own.size;
    for (const { key, acknowledgedAtNs } of own.values()) {
      if (acknowledgedAtNs === null) continue;
      verdict.acknowledged += 1;
      if (!items.includes(key)) verdict.lost.push(key);
    }
    verdict.duplicates.push(...new Set(items.filter((key, at) => items.indexOf(key) !== at)));
    verdict.phantoms.push(...items.filter((key) => own.get(key)?.failed ?? true));
    verdict.reordered.push(...reorderedIn(items, own));
    for (const found of judgeReads(items, own, reads.get(list) ?? [])) {
      if (found.kind === 'stale') verdict.stale.push({ list, ...found });
      else verdict[found.kind].push({ list, process: found.process });
    }
    verdict.reads += reads.get(list)?.length ?? 0;
  }
  return verdict;
}

function collect(operations: Iterable<Operation>) {
  const appends = new Map<number, Map<number, Append>>();
  const reads = new Map<number, Read[]>();
  for (const { op, process, outcome, invokedAtNs, completedAtNs } of operations) {
    if (op.kind === 'append') {
      const list = appends.get(op.list) ?? new Map<number, Append>();
      appends.set(op.list, list);
      if (list.has(op.key)) throw new InvalidHistoryError(`item ${op.key} was appended twice`);
      const acknowledgedAtNs = outcome === 'ok' ? completedAtNs : null;
      const failed = outcome === 'fail';
      list.set(op.key, { key: op.key, process, invokedAtNs, acknowledgedAtNs, failed });
    } else if (op.kind === 'read-list' && op.items !== null && completedAtNs !== null) {
      const list = reads.get(op.list) ?? [];
      reads.set(op.list, list);
      list.push({ process, items: op.items, invokedAtNs, completedAtNs });
    }
  }
  return { appends, reads };
}

function reorderedIn(items: readonly number[], own: ReadonlyMap<number, Append>): number[] {
  const found: number[] = [];
  let earliestEndBehind = Number.POSITIVE_INFINITY;
  for (const key of items.toReversed()) {
    const append = own.get(key);
    if (append === undefined) continue;
    if (earliestEndBehind < append.invokedAtNs) found.push(key);
    earliestEndBehind = Math.min(
      earliestEndBehind,
      append.acknowledgedAtNs ?? Number.POSITIVE_INFINITY,
    );
  }
  return found;
}

type Finding =
  | { readonly kind: 'impossible' | 'backwards'; readonly process: number }
  | ({ readonly kind: 'stale' } & Omit<StaleRead, 'list'>);

function* judgeReads(
  items: readonly number[],
  own: ReadonlyMap<number, Append>,
  reads: readonly Read[],
): Generator<Finding> {
  const longest = new Map<number, number>();
  for (const read of reads.toSorted((a, b) => a.invokedAtNs - b.invokedAtNs)) {
    const { process } = read;
    const isBeginning = read.items.every(
      (key, at) => items[at] === key && (own.get(key)?.invokedAtNs ?? 0) <= read.completedAtNs,
    );
    if (!isBeginning) yield { kind: 'impossible', process };
    if (read.items.length < (longest.get(process) ?? 0)) yield { kind: 'backwards', process };
    longest.set(process, Math.max(longest.get(process) ?? 0, read.items.length));
    const missed = items
      .slice(read.items.length)
      .map((key) => own.get(key))
      .filter((it) => it !== undefined)
      .filter((it) => (it.acknowledgedAtNs ?? Number.POSITIVE_INFINITY) < read.invokedAtNs);
    if (missed.length === 0) continue;
    const oldest = Math.min(...missed.map((it) => it.acknowledgedAtNs ?? read.invokedAtNs));
    const isOwn = missed.some((it) => it.process === process);
    yield { kind: 'stale', process, own: isOwn, ageNs: read.invokedAtNs - oldest };
  }
}

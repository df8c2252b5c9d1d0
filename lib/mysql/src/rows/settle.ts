/**
 * Tells lasting differences between a source and its replica from changes that are on their way,
 * without stopping either. See docs/design/row-copy.md.
 */

/** A value for each item, such as the hash of each row. An absent item is a value too. */
export type Reading = ReadonlyMap<string, string>;

export interface Sides {
  /** @param only the items that are still in question; null for all */
  read(side: 'source' | 'target', only: readonly string[] | null): Promise<Reading>;
  /** Waits until `side` has every transaction that the other has now, and returns that set. */
  catchUp(side: 'source' | 'target'): Promise<string>;
}

export interface Settled {
  readonly different: readonly string[];
  /** Items that the source changed in too many rounds to tell. */
  readonly changing: readonly string[];
  /** The last readings of the items in question. */
  readonly source: Reading;
  readonly target: Reading;
}

/**
 * A value that changes and changes back within a round looks like a difference, with a probability
 * of at most 1/4. Repeating this many rounds makes that negligible.
 */
export const ROUNDS_FOR_ROWS = 12;
const SPARE_ROUNDS = 4;

/**
 * In each round the target is read between two readings of the source, in the order of
 * transactions. An item that matches either reading is equal. One that matches neither, although
 * both agree, counts against the target.
 *
 * @param rounds how many rounds must count against an item while the source is being written to
 */
export async function settle(sides: Sides, rounds: number): Promise<Settled> {
  const strikes = new Map<string, number>();
  let suspects: string[] | null = null;
  let previousGtids: string | null = null;
  let before = await sides.read('source', null);
  for (let round = 1; ; round += 1) {
    const gtids = await sides.catchUp('target');
    const target = await sides.read('target', suspects);
    const unlike = (source: Reading) => (item: string) => source.get(item) !== target.get(item);
    suspects ??= [...new Set([...before.keys(), ...target.keys()])];
    suspects = suspects.filter(unlike(before));
    if (suspects.length === 0) return { different: [], changing: [], source: before, target };
    // With semi-sync, a replica can commit a transaction before its source does.
    await sides.catchUp('source');
    const source = await sides.read('source', suspects);
    suspects = suspects.filter(unlike(source));
    for (const item of suspects)
      if (before.get(item) === source.get(item)) strikes.set(item, (strikes.get(item) ?? 0) + 1);
    const isStill =
      round > 1 && gtids === previousGtids && gtids === (await sides.catchUp('target'));
    const needed = isStill ? Math.min(rounds, 2) : rounds;
    const different = suspects.filter((item) => (strikes.get(item) ?? 0) >= needed);
    const isOver = different.length === suspects.length || round === rounds + SPARE_ROUNDS;
    if (isOver) {
      const known = new Set(different);
      return { different, changing: suspects.filter((it) => !known.has(it)), source, target };
    }
    before = source;
    previousGtids = gtids;
  }
}

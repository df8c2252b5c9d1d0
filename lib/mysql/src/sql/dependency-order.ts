/** Puts each item after the items that it uses. */
export function inDependencyOrder<T>(items: readonly T[], uses: (item: T) => readonly T[]): T[] {
  const seen = new Set<T>();
  const visit = (item: T): T[] => {
    if (seen.has(item)) return [];
    seen.add(item);
    return [...uses(item).flatMap(visit), item];
  };
  return items.flatMap(visit);
}

const MAX_NAMES = 10;

/** Joins the first names, so that the message of a condition stays short. */
export function nameList(names: readonly string[]): string {
  const more = names.length - MAX_NAMES;
  return `${names.slice(0, MAX_NAMES).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}

/** MySQL release series, such as 8.4. Data can be upgraded to a newer series, but never back. */

/** The series of a version such as `9.7.4-2`; undefined if the text is not a version. */
export function seriesOf(version: string | undefined): string | undefined {
  return /^\d+\.\d+/.exec(version ?? '')?.[0];
}

/** False if either series is unknown. */
export function isNewerSeries(one: string | undefined, other: string | undefined): boolean {
  if (one === undefined || other === undefined) return false;
  const [major = 0, minor = 0] = one.split('.').map(Number);
  const [otherMajor = 0, otherMinor = 0] = other.split('.').map(Number);
  return major === otherMajor ? minor > otherMinor : major > otherMajor;
}

export function newestSeries(all: readonly (string | undefined)[]): string | undefined {
  return all.reduce((a, b) => (a === undefined || isNewerSeries(b, a) ? b : a), undefined);
}

/** False if either series is unknown. */
export function seriesDiffer(one: string | undefined, other: string | undefined): boolean {
  return one !== undefined && other !== undefined && one !== other;
}

/** What a comparison has found on one replica, by the names of the objects. */
import { type Comparison, type Difference, MAX_LISTED } from '@radondb/api/agent-protocol';

export class Findings {
  readonly differences: Difference[] = [];
  readonly skipped: Map<string, string> = new Map();
  /** The rows of these tables are not compared any further. */
  readonly ended: Set<string> = new Set();
  readonly #ofRows = new Map<string, Difference>();

  has(name: string): boolean {
    return this.ended.has(name) || this.#ofRows.has(name) || this.skipped.has(name);
  }

  /** The first difference of a table is kept. */
  differs(name: string, detail: string): void {
    this.#ofRows.getOrInsert(name, { kind: 'table', name, problem: 'rows', detail });
  }

  result(): Omit<Comparison, 'tables' | 'rows' | 'gtids'> {
    const all = [...this.differences, ...this.#ofRows.values()];
    const otherwise = this.skipped.size > 0 ? 'incomplete' : 'equal';
    return {
      verdict: all.length > 0 ? 'different' : otherwise,
      differenceCount: all.length,
      differences: all.sort((a, b) => a.name.localeCompare(b.name)).slice(0, MAX_LISTED),
      skippedCount: this.skipped.size,
      skipped: [...this.skipped].slice(0, MAX_LISTED).map(([name, cause]) => ({ name, cause })),
    };
  }
}

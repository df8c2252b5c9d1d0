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

  /** The first difference of a table is kept, unless it is only in generated values. */
  differs(name: string, detail: string, generatedOnly = false): void {
    const mark = generatedOnly && { generatedOnly };
    if (!this.#ofRows.has(name) || this.differsInGenerated(name))
      this.#ofRows.set(name, { kind: 'table', name, problem: 'rows', detail, ...mark });
  }

  differsInGenerated(name: string): boolean {
    return this.#ofRows.get(name)?.generatedOnly === true;
  }

  result(): Omit<Comparison, 'tables' | 'rows' | 'gtids'> {
    // Differences in generated values come last, so that they never push others off the list.
    const order = (it: Difference): string => `${Number(it.generatedOnly ?? 0)} ${it.name}`;
    const all = [...this.differences, ...this.#ofRows.values()];
    const otherwise = this.skipped.size > 0 ? 'incomplete' : 'equal';
    return {
      verdict: all.length > 0 ? 'different' : otherwise,
      differenceCount: all.length,
      differences: all.sort((a, b) => order(a).localeCompare(order(b))).slice(0, MAX_LISTED),
      skippedCount: this.skipped.size,
      skipped: [...this.skipped].slice(0, MAX_LISTED).map(([name, cause]) => ({ name, cause })),
    };
  }
}

import type { Finding } from '@radondb/api';
import type { Logger } from '@radondb/runtime';

/** The reasons of findings that report normal progress. */
const PROGRESS = new Set(['Cloning', 'Joining', 'Leaving', 'Seeding']);

/** What this member contributes to the conditions of the cluster: one finding for each type. */
export class Findings {
  readonly #byType = new Map<string, Finding>();
  readonly #log: Logger;

  constructor(log: Logger) {
    this.#log = log;
  }

  /** Logs a new reason once. Its first message is kept, unless `updatesMessage` is set. */
  report(finding: Finding, { updatesMessage = false } = {}): void {
    const { type, status, reason, message: detail } = finding;
    const known = this.get(type);
    const isNew = known?.reason !== reason || known.status !== status;
    if (isNew || updatesMessage) this.#byType.set(type, finding);
    const level = PROGRESS.has(reason) ? 'info' : 'warn';
    if (isNew) this.#log[level]({ reason, detail }, `condition ${type} is ${status}`);
  }

  clear(type: string): void {
    this.#byType.delete(type);
  }

  get(type: string): Finding | undefined {
    return this.#byType.get(type);
  }

  has(type: string): boolean {
    return this.#byType.has(type);
  }

  values(): readonly Finding[] {
    return [...this.#byType.values()];
  }
}

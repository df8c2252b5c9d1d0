import type { LogEntry } from '../output/log-lines.ts';

/** Keeps the last lines of the agent and error logs. Slow and audit records contain user data. */
export class ReportedLogs {
  readonly #limit: number;
  readonly #lines = { agent: [] as string[], error: [] as string[] };

  constructor(limit: number) {
    this.#limit = limit;
  }

  add(entries: readonly LogEntry[]): void {
    for (const { line, text } of entries) {
      // Checked in the text, so that a record which was cut short is left out too.
      if (/"type":"(?:slow|audit)"/.test(text)) continue;
      this.#lines[line?.type === 'error' ? 'error' : 'agent'].push(`${text}\n`);
    }
    for (const lines of Object.values(this.#lines))
      lines.splice(0, Math.max(0, lines.length - this.#limit));
  }

  text(type: 'agent' | 'error'): string {
    return this.#lines[type].join('');
  }
}

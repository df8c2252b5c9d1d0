/** Progress of a long transfer, on standard error. */

import { printable } from '@radondb/mysql/sql';
import type { Terminal } from '../terminal.ts';

const REDRAW_MS = 500;
const LOG_LINE_MS = 5000;

/** One line that is redrawn on a terminal, or a new line every few seconds in a log. */
export async function withProgress<T>(
  terminal: Terminal,
  describe: () => string,
  work: () => Promise<T>,
): Promise<T> {
  const redraws = process.stderr.isTTY === true;
  const erase = terminal.control('1G') + terminal.control('K');
  const startedMs = performance.now();
  const show = (): void => {
    const line = printable(
      `[${Math.round((performance.now() - startedMs) / 1000)} s] ${describe()}`,
    );
    const width = (process.stderr.columns || 80) - 1;
    terminal.err(redraws ? `${erase}${line.slice(0, width)}` : `${line}\n`);
  };
  const timer = setInterval(show, redraws ? REDRAW_MS : LOG_LINE_MS);
  try {
    return await work();
  } finally {
    clearInterval(timer);
    if (redraws) terminal.err(erase);
  }
}

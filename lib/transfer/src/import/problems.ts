/** Collects what the first pass finds, in bounded memory. Pure. */
import { printable } from '@radondb/mysql/sql';
import { count } from '@radondb/runtime';

const PROBLEMS_SHOWN = 1000;
const LINES_SHOWN = 20;

export class Problems {
  /** By message. A null line is the end of the input. */
  readonly #found = new Map<string, { lines: (number | null)[]; times: number }>();
  #hidden = 0;

  get isEmpty(): boolean {
    return this.#found.size === 0;
  }

  add(line: number | null, message: string): void {
    const entry = this.#found.get(message) ?? { lines: [], times: 0 };
    if (entry.times === 0 && this.#found.size === PROBLEMS_SHOWN) {
      this.#hidden += 1;
      return;
    }
    this.#found.set(message, entry);
    entry.times += 1;
    if (entry.lines.length < LINES_SHOWN) entry.lines.push(line);
  }

  /** One line for each problem, in the order of the file. */
  describe(): string {
    const first = (lines: (number | null)[]): number => lines[0] ?? Number.MAX_SAFE_INTEGER;
    const all = [...this.#found]
      .toSorted(([, a], [, b]) => first(a.lines) - first(b.lines))
      .map(([message, { lines, times }]) => {
        const [line, ...others] = lines;
        const more = times > lines.length ? ` and ${times - lines.length} more` : '';
        const noun = others.length === 1 ? 'line' : 'lines';
        const also = others.length === 0 ? '' : ` (Also at ${noun} ${others.join(', ')}${more}.)`;
        return printable(`${line === null ? '' : `line ${line}: `}${message}${also}`);
      });
    if (all.length === 1) return all.join('');
    const rest = this.#hidden > 0 ? [`${count(this.#hidden, 'further problem')} not shown.`] : [];
    const heading = `The file has ${count(all.length + this.#hidden, 'problem')}:`;
    return [heading, ...all, ...rest].join('\n  ');
  }
}

/** The first pass has found problems. The message has a line for each, and is safe to print. */
export class RefusedFileError extends Error {
  override readonly name = 'RefusedFileError';
  readonly code = 'input';
}

/** The whole input has run, and the report lists the objects that are missing or differ. */
export class IncompleteError extends Error {
  override readonly name = 'IncompleteError';
  readonly code = 'input';
}

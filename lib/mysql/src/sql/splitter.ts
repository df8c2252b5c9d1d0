/** Splits a stream of SQL into statements, as the mysql client does, without changing a byte. */
import { InputError } from './input-error.ts';
import {
  characterWidth,
  type Dialect,
  endOfComment,
  endOfLine,
  endOfQuoted,
  isDoubleByte,
} from './lexis.ts';
import { tokenize } from './tokens.ts';

/** A statement without its delimiter, or a comment between statements. */
export interface Piece {
  readonly kind: 'statement' | 'comment';
  readonly text: string;
  /** Where it starts, counted from 1. */
  readonly line: number;
  /** Its delimiter is not a semicolon, so it may contain several statements. */
  readonly isBlock?: boolean;
}

const MAX_DELIMITER = 32;
/** No decision outside strings and comments depends on more bytes than this. */
const LOOKAHEAD = MAX_DELIMITER + 8;
/**
 * Longer unfinished text is scanned again only after it has doubled, which keeps the work linear.
 */
const EAGER_BYTES = 16 * 1024;
/** White space, byte order marks of concatenated files, and the DOS end-of-file mark. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: Ctrl-Z ends files written by `copy`.
const BLANK = /(?:[ \t-\r\x1a]+|\xef\xbb\xbf)*/y; // oxlint-disable-line no-control-regex
const DELIMITER_COMMAND = /delimiter[ \t\r\n]/iy;

export class Splitter {
  readonly #maxBytes: number;
  #delimiter = ';';
  #text = '';
  #line = 1;
  /** The offset in `#text` up to which the current statement is known to have no delimiter. */
  #scanned = 0;
  #awaitedLength = 0;
  #hasEnded = false;

  /** @param maxBytes the longest statement that the server accepts */
  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  push(bytes: string): void {
    this.#text += bytes;
  }

  end(): void {
    this.#text += '\n';
    this.#hasEnded = true;
  }

  /**
   * The next piece, or null when more input is needed. The dialect is passed each time because a
   * statement can change how the following ones are read.
   *
   * @throws InputError for a client command, an oversized statement or a truncated input
   */
  next(dialect: Dialect): Piece | null {
    if (!this.#hasEnded && this.#text.length < this.#awaitedLength) return null;
    this.#awaitedLength = 0;
    for (;;) {
      BLANK.lastIndex = 0;
      BLANK.test(this.#text);
      if (BLANK.lastIndex > 0) this.#take(BLANK.lastIndex);
      if (this.#text === '') return null;
      DELIMITER_COMMAND.lastIndex = 0;
      if (!DELIMITER_COMMAND.test(this.#text)) return this.#piece(dialect) ?? this.#wait(dialect);
      const end = endOfLine(this.#text, 0);
      if (end < 0) return this.#wait(dialect);
      this.#delimiter = parseDelimiter(this.#text.slice(0, end), this.#line);
      this.#take(end);
    }
  }

  #piece(dialect: Dialect): Piece | null {
    const text = this.#text;
    const line = this.#line;
    // Between statements, the mysql client also takes "--" without a space for a comment.
    const comment = text.startsWith('--') ? endOfLine(text, 0) : endOfComment(text, 0, dialect);
    if (comment < 0) return null;
    if (comment > 0) return { kind: 'comment', text: this.#take(comment), line };
    const end = this.#findDelimiter(dialect);
    if (end < 0) return null;
    if (end > this.#maxBytes) throw this.#unclosedQuote(end, dialect) ?? this.#tooLong();
    const statement = this.#take(end + this.#delimiter.length).slice(0, end);
    return { kind: 'statement', text: statement, line, isBlock: this.#delimiter !== ';' };
  }

  #findDelimiter(dialect: Dialect): number {
    const text = this.#text;
    const ordinary = ordinaryText(this.#delimiter, dialect);
    const settled = text.length - LOOKAHEAD;
    for (let at = this.#scanned; at >= 0; at = this.#skip(at, dialect)) {
      ordinary.lastIndex = at;
      ordinary.test(text);
      at = ordinary.lastIndex;
      if (at === text.length) break;
      if (at <= settled) this.#scanned = at;
      if (text.startsWith(this.#delimiter, at)) return at;
    }
    return -1;
  }

  /** The offset after the string, comment or character at `at`, or -1 if it is unfinished. */
  #skip(at: number, dialect: Dialect): number {
    const text = this.#text;
    const found = text[at];
    if (found === "'" || found === '"' || found === '`') return endOfQuoted(text, at, dialect);
    if (found === '\\') {
      if (at + 1 === text.length) return -1;
      if (text[at + 1] === 'N') return at + 2;
      throw (
        this.#unclosedQuote(at, dialect) ??
        new InputError(
          `${JSON.stringify(text.slice(at, at + 2)).replace('\\\\', '\\')} is a command of the mysql client, and import never runs client commands. Remove it from the file.`,
          this.#line + countLines(text.slice(0, at)),
        )
      );
    }
    const comment = endOfComment(text, at, dialect);
    return comment === at ? at + characterWidth(text, at, dialect) : comment;
  }

  #take(length: number): string {
    const taken = this.#text.slice(0, length);
    this.#text = this.#text.slice(length);
    this.#line += countLines(taken);
    this.#scanned = 0;
    return taken;
  }

  #wait(dialect: Dialect): null {
    const { length } = this.#text;
    const limit = this.#maxBytes + LOOKAHEAD;
    if (length > limit) throw this.#unclosedQuote(length, dialect) ?? this.#tooLong();
    if (this.#hasEnded) {
      rejectClientCommand(this.#text, this.#line);
      throw (
        this.#unclosedQuote(length, dialect) ??
        new InputError(
          `The input ends inside this statement, before its closing "${this.#delimiter}". The file is truncated, a quote is not closed, or the file is not SQL.`,
          this.#line,
        )
      );
    }
    if (length > EAGER_BYTES) this.#awaitedLength = Math.min(2 * length, limit + 1);
    return null;
  }

  /** After a missing quote, the statements that follow are read as strings, and their strings as SQL. */
  #unclosedQuote(end: number, dialect: Dialect): InputError | null {
    const text = this.#text.slice(0, end);
    const at = text.search(new RegExp(`${RegExp.escape(this.#delimiter)}\\r?\\n`));
    const quoted = tokenize(text.slice(0, at + 1), dialect).find((token) => token.end > at);
    if (quoted?.key !== '') return null;
    return new InputError(
      `It seems that a quote is not closed: the quoted text that starts in this line runs past a "${this.#delimiter}" at the end of a line.`,
      this.#line + countLines(text.slice(0, quoted.start)),
    );
  }

  #tooLong(): InputError {
    return new InputError(
      `The statement is longer than the server's max_allowed_packet allows (${this.#maxBytes} bytes). Raise spec.mysql.config.max_allowed_packet (up to 1G), or dump again with a smaller --net-buffer-length.`,
      this.#line,
    );
  }
}

const NAMED_COMMAND = /^(source|system|connect|tee|pager|edit|prompt|charset|quit|exit)\b/i;

/** @throws InputError if the statement is one of the mysql client's long-form commands */
export function rejectClientCommand(text: string, line: number): void {
  const name = NAMED_COMMAND.exec(text)?.[1];
  if (name === undefined) return;
  throw new InputError(
    `"${name}" is a command of the mysql client, and import never runs client commands. Remove it from the file, and import any other file separately.`,
    line,
  );
}

function parseDelimiter(command: string, line: number): string {
  const [, , quoted, plain] = /^\w+[ \t]+(?:(['"`])(.+?)\1|(\S+))/.exec(command) ?? [];
  const delimiter = quoted ?? plain;
  if (delimiter !== undefined && /^[!-[\]-~]+$/.test(delimiter))
    if (delimiter.length <= MAX_DELIMITER) return delimiter;
  throw new InputError(
    `DELIMITER must be followed by 1 to ${MAX_DELIMITER} ASCII characters other than a backslash.`,
    line,
  );
}

const ORDINARY = new Map<string, RegExp>();

/**
 * Matches a run of text without a comment, a client command or the delimiter. For speed it includes
 * the common kind of string. The repetitions are bounded to keep the matcher's stack small.
 */
function ordinaryText(delimiter: string, dialect: Dialect): RegExp {
  const isWide = isDoubleByte(dialect);
  const first = delimiter.charCodeAt(0).toString(16);
  const plain = String.raw`[^'"\x60#/\\\-\x${first}${isWide ? '\\x81-\\xfe' : ''}]+`;
  const string = String.raw`'[^'\\]*(?:\\[^][^'\\]*){0,200}'`;
  const source = `(?:${plain}${isWide || !dialect.backslashEscapes ? '' : `|${string}`}){0,200}`;
  return ORDINARY.getOrInsertComputed(source, () => new RegExp(source, 'y'));
}

function countLines(text: string): number {
  let count = 0;
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) count += 1;
  return count;
}

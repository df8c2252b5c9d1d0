/**
 * Where MySQL's quoted strings and comments end. All SQL text that is tokenized is a byte string
 * (one character per byte, Node's "latin1"), so that binary data passes through unchanged.
 */
import { decodeText } from '@radondb/runtime/text';
import { InputError } from './input-error.ts';

/** The session settings that change how the server reads a statement. */
export interface Dialect {
  readonly backslashEscapes: boolean;
  readonly ansiQuotes: boolean;
  /** `character_set_client`, in lower case. */
  readonly charset: string;
  /** As in versioned comments: 80402 for 8.4.2. */
  readonly serverVersion: number;
}

/** For statements that a server has accepted: every versioned comment in them counts as code. */
export const ACCEPTED_SQL: Dialect = {
  backslashEscapes: true,
  ansiQuotes: false,
  charset: 'utf8mb4',
  serverVersion: Number.POSITIVE_INFINITY,
};

const SJIS = /[\x81-\x9f\xe0-\xfc][\x40-\x7e\x80-\xfc]/y;
const GBK = /[\x81-\xfe][\x40-\x7e\x80-\xfe]/y;
/** Character sets in which the second byte of a character can be a backslash or a backtick. */
const DOUBLE_BYTE: ReadonlyMap<string, RegExp> = new Map([
  ['sjis', SJIS],
  ['cp932', SJIS],
  ['gbk', GBK],
  ['gb18030', GBK],
  ['big5', /[\xa1-\xf9][\x40-\x7e\xa1-\xfe]/y],
]);

export function isDoubleByte({ charset }: Dialect): boolean {
  return DOUBLE_BYTE.has(charset);
}

/** 2 if a double-byte character starts at `at`, otherwise 1. */
export function characterWidth(text: string, at: number, { charset }: Dialect): number {
  const pair = DOUBLE_BYTE.get(charset);
  if (pair === undefined) return 1;
  pair.lastIndex = at;
  return pair.test(text) ? 2 : 1;
}

const QUOTE_STOPS = /['"`\\]/g;
const QUOTE_STOPS_DOUBLE_BYTE = /['"`\\\x81-\xfe]/g;

/** The offset after the string or quoted name that opens at `start`, or -1 if it is not closed. */
export function endOfQuoted(text: string, start: number, dialect: Dialect): number {
  const quote = text[start];
  const escapes = dialect.backslashEscapes && !isNameQuote(quote, dialect);
  const stops = isDoubleByte(dialect) ? QUOTE_STOPS_DOUBLE_BYTE : QUOTE_STOPS;
  stops.lastIndex = start + 1;
  while (stops.test(text)) {
    const at = stops.lastIndex - 1;
    const found = text[at];
    if (found === quote) {
      if (text[at + 1] !== quote) return at + 1;
      stops.lastIndex = at + 2;
    } else if (found === '\\') stops.lastIndex = at + (escapes ? 2 : 1);
    else stops.lastIndex = at + characterWidth(text, at, dialect);
  }
  return -1;
}

export function isNameQuote(quote: string | undefined, { ansiQuotes }: Dialect): boolean {
  return quote === '`' || (quote === '"' && ansiQuotes);
}

const VERSIONED = /\/\*!(\d{5,6})?/y;

/** The length of the `/*!50003` at `at` if the server executes that comment's content, else 0. */
export function executedCommentOpener(text: string, at: number, dialect: Dialect): number {
  VERSIONED.lastIndex = at;
  const match = VERSIONED.exec(text);
  return match !== null && Number(match[1] ?? 0) <= dialect.serverVersion ? match[0].length : 0;
}

/**
 * The offset after the ignored comment at `at`; `at` itself if there is none; -1 if the text ends
 * inside it. MariaDB's `/*M!` and comments for later versions count as ignored.
 */
export function endOfComment(text: string, at: number, dialect: Dialect): number {
  if (text[at] === '#' || (text.startsWith('--', at) && text.charCodeAt(at + 2) <= 0x20))
    return endOfLine(text, at);
  if (!text.startsWith('/*', at) || executedCommentOpener(text, at, dialect) > 0) return at;
  const close = text.indexOf('*/', at + 2);
  return close < 0 ? -1 : close + 2;
}

export function endOfLine(text: string, at: number): number {
  const newline = text.indexOf('\n', at);
  return newline < 0 ? -1 : newline + 1;
}

/** The library's names for MySQL's character sets, where they differ. MySQL reads binary names as UTF-8. */
const ENCODINGS: Readonly<Record<string, string>> = {
  binary: 'utf8',
  eucjpms: 'eucjp',
  hp8: 'hproman8',
  latin1: 'cp1252',
  macce: 'maccenteuro',
  ujis: 'eucjp',
  utf8mb3: 'utf8',
  utf8mb4: 'utf8',
};

/**
 * Bytes in the session's character set as text. The result owns its memory.
 * @throws InputError for other text than ASCII in an unknown character set
 */
export function decode(bytes: string, { charset }: Dialect): string {
  const buffer = Buffer.from(bytes, 'latin1');
  const encoding = ENCODINGS[charset] ?? charset;
  // swe7 has letters in the place of some ASCII punctuation.
  const notAscii = charset === 'swe7' ? /[[-^{-\xff]/ : /[\x80-\xff]/;
  if (encoding === 'utf8' || !notAscii.test(bytes)) return buffer.toString();
  try {
    return decodeText(buffer, { encoding });
  } catch {
    throw new InputError(
      `Only ASCII text is supported in the character set ${charset}. Use utf8mb4, for example with mysqldump --default-character-set=utf8mb4.`,
    );
  }
}

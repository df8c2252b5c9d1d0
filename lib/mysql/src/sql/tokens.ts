/** The tokens of one statement as the server sees them, and edits that replace whole tokens. */
import {
  characterWidth,
  type Dialect,
  decode,
  endOfComment,
  endOfQuoted,
  executedCommentOpener,
  isNameQuote,
} from './lexis.ts';

export interface Token {
  /** `name` is a quoted identifier; keywords, bare identifiers and numbers are words. */
  readonly kind: 'word' | 'name' | 'string' | 'symbol';
  readonly text: string;
  /** A word in upper case or a symbol; empty for anything quoted, so that it matches no keyword. */
  readonly key: string;
  readonly start: number;
  readonly end: number;
  /** The number of parentheses around it. A parenthesis is outside its own pair. */
  readonly depth: number;
}

export interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** Comments and the markers of executed versioned comments yield no tokens. */
export function* tokenize(sql: string, dialect: Dialect): Generator<Token, void> {
  let depth = 0;
  let isVersioned = false;
  let start = 0;
  while (start < sql.length) {
    const opener = executedCommentOpener(sql, start, dialect);
    if (opener > 0 || (isVersioned && sql.startsWith('*/', start))) {
      isVersioned = opener > 0;
      start += opener || 2;
      continue;
    }
    const ignored = sql.charCodeAt(start) <= 0x20 ? start + 1 : endOfComment(sql, start, dialect);
    if (ignored < 0) return;
    if (ignored > start) {
      start = ignored;
      continue;
    }
    const [kind, end] = measure(sql, start, dialect);
    const text = sql.slice(start, end);
    if (text === ')') depth -= 1;
    yield { kind, text, key: keyOf(kind, text), start, end, depth };
    if (text === '(') depth += 1;
    start = end;
  }
}

function keyOf(kind: Token['kind'], text: string): string {
  return kind === 'word' || kind === 'symbol' ? text.toUpperCase() : '';
}

const WORD_BYTE = /[\w$\x80-\xff]/;

function measure(sql: string, start: number, dialect: Dialect): [Token['kind'], number] {
  const first = sql.charAt(start);
  if (`'"\``.includes(first)) {
    const end = endOfQuoted(sql, start, dialect);
    return [isNameQuote(first, dialect) ? 'name' : 'string', end < 0 ? sql.length : end];
  }
  let end = start;
  while (WORD_BYTE.test(sql.charAt(end))) end += characterWidth(sql, end, dialect);
  return end > start ? ['word', end] : ['symbol', start + 1];
}

/** The identifier, or the content of a string without backslash escapes, as text. */
export function unquote(token: Token, dialect: Dialect): string {
  const text = decode(token.text, dialect);
  if (token.kind === 'word' || token.kind === 'symbol') return text;
  const quote = text.charAt(0);
  return text.slice(1, -1).replaceAll(quote + quote, quote);
}

/** Whether the tokens from `at` on are these keywords or symbols. */
export function matches(tokens: readonly Token[], at: number, ...keys: string[]): boolean {
  return keys.every((key, offset) => tokens[at + offset]?.key === key);
}

/** Splits at each `separator` that has exactly `depth` parentheses around it. */
export function splitAt(tokens: readonly Token[], separator: string, depth: number): Token[][] {
  const groups: Token[][] = [[]];
  for (const token of tokens) {
    if (token.key === separator && token.depth === depth) groups.push([]);
    else groups.at(-1)?.push(token);
  }
  return groups;
}

/** The index of the parenthesis that closes the one at `open`. */
export function closing(tokens: readonly Token[], open: number): number {
  const depth = tokens[open]?.depth;
  let at = open + 1;
  while (at < tokens.length && tokens[at]?.depth !== depth) at += 1;
  return at;
}

export function replace({ start, end }: Token, text: string): Edit {
  return { start, end, text };
}

/** One edit per token, so that comment markers between the tokens stay balanced. */
export function remove(tokens: readonly Token[]): Edit[] {
  return tokens.map((token) => replace(token, ''));
}

export function insert(offset: number, text: string): Edit {
  return { start: offset, end: offset, text };
}

export function applyEdits(sql: string, edits: readonly Edit[]): string {
  let result = '';
  let copied = 0;
  for (const { start, end, text } of edits.toSorted((a, b) => a.start - b.start || a.end - b.end)) {
    result += sql.slice(copied, start) + text;
    copied = end;
  }
  return result + sql.slice(copied);
}

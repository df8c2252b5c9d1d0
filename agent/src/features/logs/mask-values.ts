/**
 * Replaces the values in a statement of an audited account. Unlike `redactStatement`, it never
 * removes text that the server may have run: where the bounds of a string are uncertain, it keeps
 * the text. Strings have one character for each byte, and can be 16 MiB long.
 */

export interface Masking {
  /** The session is known to have neither ANSI_QUOTES nor NO_BACKSLASH_ESCAPES. */
  readonly isPlainMode: boolean;
  readonly keepsNumbers: boolean;
}

const START = /['"`#\\]|\*\/\*|\/\*(?:!\d*)?|--(?:[^!-~]|$)|[\w$\x80-\xff]+/g;
const NUMBER = /^(?:\d+(?:e\d*)?|0b[01]+)$/i;
const COMMENT_OR_QUOTE = /^(?:['"`#]|--|\/\*$)/;
/** In GBK, Big5 and Shift JIS, a backslash can be the second byte of a character. */
const WIDE_ESCAPE: Readonly<Record<string, RegExp>> = {
  "'": /[\x80-\xff]\\+'/,
  '"': /[\x80-\xff]\\+"/,
};

export function maskValues(sql: string, masking: Masking): string {
  const escaped = mask(sql, masking, true);
  if (masking.isPlainMode || !sql.includes('\\')) return escaped ?? sql;
  // MySQL logs only what it could parse, so a reading that is not valid SQL is the wrong one.
  const literal = mask(sql, masking, false);
  return escaped === null || literal === null || escaped === literal
    ? (escaped ?? literal ?? sql)
    : sql;
}

/** Null if the text is not valid SQL in this reading. */
function mask(sql: string, masking: Masking, hasEscapes: boolean): string | null {
  const [isVersioned, hasWideBacktick] = [sql.includes('/*!'), /[\x80-\xff]`/.test(sql)];
  const isUncertain = (first: string, token: string): boolean =>
    /^(?:\*|--[\x80-\xff])/.test(first) ||
    WIDE_ESCAPE[first]?.test(token) === true ||
    (first === '"' && !masking.isPlainMode && token.includes('\\"')) ||
    (COMMENT_OR_QUOTE.test(first) &&
      // The server skips a comment for a later version without regard to quotes.
      ((isVersioned && first !== '/*' && token.includes('*/')) ||
        (hasWideBacktick && (first === '`' ? /['"#]|\/\*|--/ : /`/).test(token))));
  const out = Buffer.allocUnsafe(sql.length);
  let [length, from] = [0, 0];
  START.lastIndex = 0;
  for (let match = START.exec(sql); match !== null; match = START.exec(sql)) {
    const { 0: first, index } = match;
    const end = endOf(sql, first, index, hasEscapes);
    if (isUncertain(first, sql.slice(index, end ?? sql.length))) break;
    if (end === null && !isVersioned) return null;
    if (end === null) break;
    START.lastIndex = end;
    if (!isValue(first, masking)) continue;
    length += out.write(`${sql.slice(from, index)}?`, length, 'latin1');
    from = end;
  }
  return out.toString('latin1', 0, length + out.write(sql.slice(from), length, 'latin1'));
}

function isValue(first: string, { isPlainMode, keepsNumbers }: Masking): boolean {
  if (first === "'" || /^0x[\da-fA-F]+$/.test(first)) return true;
  return first === '"' ? isPlainMode : !keepsNumbers && NUMBER.test(first);
}

/** The end of the token that begins with `first`, or null if there is no such token. */
function endOf(sql: string, first: string, index: number, hasEscapes: boolean): number | null {
  if (first === '\\') return null;
  if (!COMMENT_OR_QUOTE.test(first)) return index + first.length;
  if (first === '/*')
    return sql.includes('*/', index + 2) ? sql.indexOf('*/', index + 2) + 2 : null;
  if (first === '#' || first.startsWith('--')) return sql.indexOf('\n', index) + 1 || sql.length;
  for (let at = index + 1; at < sql.length; at += 1) {
    if (sql[at] === first && sql[at + 1] !== first) return at + 1;
    if (sql[at] === first || (sql[at] === '\\' && hasEscapes && first !== '`')) at += 1;
  }
  return null;
}

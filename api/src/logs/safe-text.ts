/** Makes text from clients safe to log and to show in a terminal. */

const REDACTED = '<redacted>';
const SECRET_WORD = /identified|passw(?:or)?d|pwd|secret|aes_(?:en|de)crypt/i;
/** Strings, quoted names, comments and hex literals. The last one may be cut off. */
const TOKEN =
  /'(?:[^'\\]|\\.?|'')*'?|"(?:[^"\\]|\\.?|"")*"?|`[^`]*`?|\/\*(?!!).*?(?:\*\/|$)|(?:#|--\s)[^\n]*|\b0x[\da-f]+/gis;

/**
 * MySQL hides the passwords of account statements, but not those in dynamic SQL, routine bodies or
 * an application's own tables. If a statement mentions a password, this removes all its strings
 * except account names. Where the end of a string is uncertain, it removes the rest.
 */
export function redactStatement(sql: string): string {
  if (!SECRET_WORD.test(sql)) return sql;
  let safe = '';
  let from = 0;
  for (const { 0: token, index } of sql.matchAll(TOKEN)) {
    safe += sql.slice(from, index);
    from = index + token.length;
    const verdict = judge(token, sql[index - 1] === '@' || sql[from] === '@');
    if (verdict === 'cut') return `${safe}${REDACTED}`;
    safe += verdict === 'keep' ? token : REDACTED;
  }
  return safe + sql.slice(from);
}

function judge(token: string, isAccount: boolean): 'keep' | 'mask' | 'cut' {
  const hasQuote = /['"]/.test(token);
  if (token.startsWith('`')) return hasQuote ? 'cut' : 'keep';
  if (token.startsWith('0')) return 'mask';
  if (!/^['"]/.test(token)) return hasQuote || SECRET_WORD.test(token) ? 'mask' : 'keep';
  // Whether a backslash escapes the quote depends on the session's sql_mode.
  if (/\\['"]/.test(token)) return 'cut';
  if (isAccount) return 'keep';
  return SECRET_WORD.test(token) ? 'cut' : 'mask';
}

/** For a message that may quote a statement: removes everything after a password clause. */
export function redactMessage(message: string): string {
  const clause = /\bIDENTIFIED\s+(?:BY|WITH)\b|PASSWORD(?:\s*[=(]|\s+FOR\s+\S+@|\s+['"])/i;
  const found = clause.exec(message);
  if (found === null) return message;
  return `${message.slice(0, found.index + found[0].length)} ${REDACTED}`;
}

/** Writes control characters, line separators and bidirectional overrides as `\u001b`. */
export function escapeControls(text: string): string {
  return text.replaceAll(
    /[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu,
    (it) => `\\u${it.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

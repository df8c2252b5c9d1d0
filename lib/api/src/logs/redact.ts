/**
 * Removes secrets from logs, reports and terminal output. Every pattern takes linear time: an
 * unbounded repetition either cannot fail or cannot contain the start of another match.
 */

export const REDACTED = '<redacted>';

/** A statement that contains one of these words may have a secret in any of its strings. */
const SECRET_WORD = /identified|passw(?:or)?d|pwd|secret|aes_(?:en|de)crypt/i;
/** Strings, quoted names, comments and hex literals. The last one may be cut off. */
const TOKEN =
  /'(?:[^'\\]|\\.?|'')*'?|"(?:[^"\\]|\\.?|"")*"?|`[^`]*`?|\/\*(?!!).*?(?:\*\/|$)|(?:#|--\s)[^\n]*|\b0x[\da-f]+/gis;
/** Where a message begins to quote SQL. Words that are common in prose need their context. */
const SQL_START =
  /\b(?:(?:select|insert|replace|values|where|prepare|call)\b|identified\s+(?:by|with)\b|set\s+(?:password\b|[^=]{1,200}=)|(?:create|alter)\s+(?:user|table|server|definer|procedure|function|event|trigger)\b|change\s+(?:master|replication)\b|(?:password|aes_(?:en|de)crypt)\s*\(|password\s+(?=['"]))/i;
/** An account name, or the start of a literal. */
const LITERAL = /'[\w.$-]{0,32}'@'[\w.%:/-]{0,255}'(?!')|(['"]|\b0x[\da-f])/gi;

/** The end of the name of a field, variable or option that holds a secret. */
const NAME =
  '(?:pass(?:word|wd|phrase)?|pwd|secret(?:[-_ ]?key)?|token|(?:private|api)[-_ ]?key|access[-_ ]?key(?:[-_ ]?id)?|credentials?|authorization)';
/** Quoted, perhaps inside JSON or cut off, or bare. Placeholders and "using password: YES" stay. */
const VALUE = String.raw`(?!<secret>|(?:YES|NO)\)|\?(?![^\s,;)]))(?:\\"[^"]*"?|"[^"\\]*(?:\\[^][^"\\]*)*"?|'[^'\\]*(?:\\[^][^'\\]*)*'?|[^\s,;}\])"']+)`;

/** Forms that are secrets in any text. The first group is kept. */
const SHAPES: readonly RegExp[] = [
  /()-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----.*?(?:-----END [A-Z0-9 ]*PRIVATE KEY-----|$)/gs,
  // PEM in base64, a password hash, a JSON Web Token and an AWS access key.
  /()(?:\bLS0tLS1CRUdJTi[\w+/=]+|\$A\$\d{3}\$.{20,70}?(?=['"\s]|$)|(?<![\w-])eyJ[\w-]{8,}\.[\w.-]+|\bAKIA[0-9A-Z]{16}\b)/gs,
  /(\bBearer\s+)[\w.~+/=-]{6,}/gi,
  // The password in a URL, and in a DSN such as user:password@tcp(host)/db.
  /(:\/\/[^\s:/@"']*:)(?:[^\s"'/]+|[^\s"']{1,256})(?=@)/g,
  /(\w:)(?!\/\/)\S{1,128}(?=@(?:tcp6?|unix)?[(/])/g,
  // The -p option of a MySQL client, alone or in a command line.
  new RegExp(String.raw`(-p(?<=(?:^|(?:mysql|mariadb).{0,200}\s)-p))${VALUE}`, 'g'),
  new RegExp(String.raw`((?<!\S)--[\w.-]{0,64}${NAME} +)(?!-)${VALUE}`, 'gi'),
  new RegExp(String.raw`(\bIDENTIFIED\s+(?:WITH\s+\S+\s+)?(?:BY|AS)\s+)(?!RANDOM\b)${VALUE}`, 'gi'),
  new RegExp(String.raw`(${NAME}(?:\\?["'])?\s*[:=]\s*(?:Basic\s+)?)${VALUE}`, 'gi'),
];
const SECRET_OPTION = new RegExp(String.raw`^(?:-p|--?[\w.-]{0,64}${NAME})$`, 'i');

/** Whether the argument after this one is a secret. */
export function isSecretOption(argument: string): boolean {
  return SECRET_OPTION.test(argument);
}

/**
 * MySQL hides the passwords of account statements, but not those in dynamic SQL, routine bodies or
 * an application's own tables. If a statement mentions a password, this removes all its strings
 * except account names. Where the end of a string is uncertain, it removes the rest.
 */
export function redactStatement(sql: string): string {
  return withoutShapes(SECRET_WORD.test(sql) ? withoutStrings(sql) : sql);
}

/**
 * The same rule for a message or any other text. The bounds of a quoted statement and its strings
 * are unknown there, so the text ends at the statement's first string.
 */
export function redactMessage(text: string): string {
  const start = SECRET_WORD.test(text) ? SQL_START.exec(text)?.index : undefined;
  if (start !== undefined)
    for (const { 1: literal, index } of text.slice(start).matchAll(LITERAL))
      if (literal !== undefined) return withoutShapes(text.slice(0, start + index) + REDACTED);
  return withoutShapes(text);
}

function withoutShapes(text: string): string {
  return SHAPES.reduce((clean, shape) => clean.replaceAll(shape, `$1${REDACTED}`), text);
}

function withoutStrings(sql: string): string {
  let safe = '';
  let from = 0;
  for (const { 0: token, index } of sql.matchAll(TOKEN)) {
    safe += sql.slice(from, index);
    from = index + token.length;
    const verdict = actionFor(token, sql[index - 1] === '@' || sql[from] === '@');
    if (verdict === 'cut') return `${safe}${REDACTED}`;
    safe += verdict === 'keep' ? token : REDACTED;
  }
  return safe + sql.slice(from);
}

function actionFor(token: string, isAccount: boolean): 'keep' | 'mask' | 'cut' {
  const hasQuote = /['"]/.test(token);
  if (token.startsWith('`')) return hasQuote ? 'cut' : 'keep';
  if (token.startsWith('0')) return 'mask';
  if (!/^['"]/.test(token)) return hasQuote || SECRET_WORD.test(token) ? 'mask' : 'keep';
  // Whether a backslash escapes the quote depends on the session's sql_mode.
  if (/\\['"]/.test(token)) return 'cut';
  if (isAccount) return 'keep';
  return SECRET_WORD.test(token) ? 'cut' : 'mask';
}

/** Parses as much of CREATE EVENT and ALTER EVENT as affects the status of an event. Pure. */
import type { EventName, EventStatus } from '@radondb/api/agent-protocol';

export interface EventStatement {
  readonly event: EventName;
  readonly renamedTo: EventName | null;
  /** Null if the statement leaves the status as it is. */
  readonly status: EventStatus | null;
  /** CREATE EVENT IF NOT EXISTS is logged even when it does nothing. */
  readonly ifNotExists: boolean;
}

const TOKENS = new RegExp(
  [
    // The content of a versioned comment is code, so only its delimiters are skipped.
    String.raw`(?<skipped>\s+|/\*!\d*|\*/|/\*.*?\*/|(?:#|--(?=\s))[^\n]*)`,
    '`(?:[^`]|``)*`',
    String.raw`"(?:[^"\\]|\\.|"")*"`,
    String.raw`'(?:[^'\\]|\\.|'')*'`,
    String.raw`@[\w$.%-]*`,
    String.raw`[\w$\u0080-\uffff]+`,
    '.',
  ].join('|'),
  'gs',
);

/**
 * @param schema the default schema of the session
 * @returns null for any other statement
 */
export function parseEventStatement(sql: string, schema: string): EventStatement | null {
  const tokens = new Tokens(sql);
  const isCreate = tokens.accept('CREATE');
  if (!isCreate && !tokens.accept('ALTER')) return null;
  if (tokens.accept('DEFINER')) skipDefiner(tokens);
  if (!tokens.accept('EVENT')) return null;
  const ifNotExists = tokens.accept('IF') && tokens.accept('NOT') && tokens.accept('EXISTS');
  const event = readName(tokens, schema);
  let renamedTo: EventName | null = null;
  let status: EventStatus | null = isCreate ? 'ENABLED' : null;
  while (tokens.current !== '' && !tokens.accept('COMMENT') && !tokens.accept('DO')) {
    if (tokens.accept('RENAME') && tokens.accept('TO')) renamedTo = readName(tokens, schema);
    else if (tokens.accept('ENABLE')) status = 'ENABLED';
    else if (tokens.accept('DISABLE'))
      status = tokens.accept('ON') ? 'REPLICA_SIDE_DISABLED' : 'DISABLED';
    else tokens.take();
  }
  return { event, renamedTo, status, ifNotExists };
}

function skipDefiner(tokens: Tokens): void {
  tokens.accept('=');
  tokens.take();
  if (tokens.accept('(')) tokens.accept(')');
  if (tokens.accept('@') || tokens.current.startsWith('@')) tokens.take();
}

function readName(tokens: Tokens, schema: string): EventName {
  const first = unquote(tokens.take());
  return tokens.accept('.')
    ? { schema: first, name: unquote(tokens.take()) }
    : { schema, name: first };
}

function unquote(token: string): string {
  const [quote = ''] = token;
  return quote === '`' || quote === '"'
    ? token.slice(1, -1).replaceAll(quote + quote, quote)
    : token;
}

class Tokens {
  readonly #matches: Iterator<RegExpExecArray, undefined>;
  /** Empty at the end of the statement. */
  current = '';

  constructor(sql: string) {
    this.#matches = sql.matchAll(TOKENS);
    this.take();
  }

  take(): string {
    const taken = this.current;
    let match = this.#matches.next().value;
    while (match?.groups?.['skipped'] !== undefined) match = this.#matches.next().value;
    this.current = match?.[0] ?? '';
    return taken;
  }

  accept(keyword: string): boolean {
    const matches = this.current.toUpperCase() === keyword;
    if (matches) this.take();
    return matches;
  }
}

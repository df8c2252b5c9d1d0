/** Parses as much of CREATE EVENT and ALTER EVENT as affects the status of an event. Pure. */
import type { EventName, EventStatus } from '@radondb/api/agent-protocol';
import { ACCEPTED_SQL, type Token, toBytes, tokenize, unquote } from '@radondb/mysql/sql';

export interface EventStatement {
  readonly event: EventName;
  readonly renamedTo: EventName | null;
  /** Null if the statement leaves the status as it is. */
  readonly status: EventStatus | null;
  /** CREATE EVENT IF NOT EXISTS is logged even when it does nothing. */
  readonly ifNotExists: boolean;
}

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
  while (tokens.current !== undefined && !tokens.accept('COMMENT') && !tokens.accept('DO')) {
    if (tokens.accept('RENAME') && tokens.accept('TO')) renamedTo = readName(tokens, schema);
    else if (tokens.accept('ENABLE')) status = 'ENABLED';
    else if (tokens.accept('DISABLE'))
      status = tokens.accept('ON') ? 'REPLICA_SIDE_DISABLED' : 'DISABLED';
    else if (!tokens.acceptAtName()) tokens.take();
  }
  return { event, renamedTo, status, ifNotExists };
}

function skipDefiner(tokens: Tokens): void {
  tokens.accept('=');
  tokens.take();
  if (tokens.accept('(')) tokens.accept(')');
  tokens.acceptAtName();
}

function readName(tokens: Tokens, schema: string): EventName {
  const first = tokens.take();
  return tokens.accept('.') ? { schema: first, name: tokens.take() } : { schema, name: first };
}

class Tokens {
  readonly #rest: Iterator<Token, void>;
  /** Undefined at the end of the statement. */
  current: Token | undefined;

  constructor(sql: string) {
    this.#rest = tokenize(toBytes(sql), ACCEPTED_SQL);
    this.take();
  }

  /** Returns the token's text without quotes. */
  take(): string {
    const taken = this.current;
    this.current = this.#rest.next().value ?? undefined;
    return taken === undefined ? '' : unquote(taken, ACCEPTED_SQL);
  }

  accept(keyword: string): boolean {
    const matches = this.current?.key === keyword;
    if (matches) this.take();
    return matches;
  }

  /** Skips `@` and the host or variable name after it. Unquoted, as in `@10.0.%`, it is several tokens. */
  acceptAtName(): boolean {
    let end = this.current?.end;
    if (!this.accept('@')) return false;
    if (this.current?.key === '') this.take();
    while (this.current && this.current.start === end && /^[\w$.%-]/.test(this.current.key)) {
      end = this.current.end;
      this.take();
    }
    return true;
  }
}

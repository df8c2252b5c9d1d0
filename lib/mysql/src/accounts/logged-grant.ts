/** Reads a global GRANT in the form in which MySQL logs it. Pure. */
import { SCHEMA_PRIVILEGES } from '@radondb/api/v1';
import type { AccountName } from './types.ts';

export interface LoggedGrant {
  /** Without the `use` that SHOW RELAYLOG EVENTS puts first. */
  readonly statement: string;
  /** Those that can have partial revokes. */
  readonly privileges: readonly string[];
  readonly grantor: AccountName;
  /** The roles that were active in the grantor's session. */
  readonly roles: readonly AccountName[];
}

const TOKEN = /'(?:[^'\\]|\\.|'')*'|`(?:[^`]|``)*`|\w+|\S/gs;
const ESCAPES: Readonly<Record<string, string>> = { 0: '\0', n: '\n', r: '\r', Z: '\x1a' };

/** Null for a statement that names no grantor. */
export function parseLoggedGrant(sql: string): LoggedGrant | null {
  const tokens: readonly string[] = sql.match(TOKEN) ?? [];
  const [grant, as] = [tokens.indexOf('GRANT'), tokens.indexOf('AS')];
  if (grant < 0 || as < grant) return null;
  const [grantor, ...roles] = tokens.flatMap((token, at) =>
    at > as && token === '@' ? { user: textOf(tokens[at - 1]), host: textOf(tokens[at + 1]) } : [],
  );
  const named = tokens
    .slice(grant + 1, tokens.indexOf('ON'))
    .join(' ')
    .split(' , ');
  const privileges = SCHEMA_PRIVILEGES.filter((it) => named.includes(it));
  const statement = sql.slice([...sql.matchAll(TOKEN)][grant]?.index);
  return grantor === undefined ? null : { statement, privileges, grantor, roles };
}

function textOf(token = ''): string {
  const text = token.slice(1, -1);
  if (token.startsWith('`')) return text.replaceAll('``', '`');
  return text.replaceAll(/[\\'](.)/gs, (_, next: string) => ESCAPES[next] ?? next);
}

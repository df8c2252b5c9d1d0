/** Finds what MySQL computes in the time zone of the session that writes a row. Pure. */
import {
  matches,
  quoteName,
  type Statement,
  type Token,
  tableElements,
  unquote,
} from '@radondb/mysql/sql';
import { isColumn } from './generated-columns.ts';

/** SQL: whether the server's time zone is not UTC in winter or in summer. */
export const HAS_LOCAL_ZONE = ['2026-01-01', '2026-07-01']
  .map((day) => `CONVERT_TZ('${day}', '+00:00', @@GLOBAL.time_zone) <> '${day}'`)
  .join(' OR ');

export interface ZoneDependent {
  readonly kind: 'column' | 'index' | 'constraint';
  readonly name: string;
}

/** The generated columns, functional indexes and CHECK constraints of a CREATE TABLE that may. */
export function zoneDependents(create: Statement): ZoneDependent[] {
  const elements = tableElements(create);
  const text = (token: Token | undefined): string => (token ? unquote(token, create.dialect) : '');
  const timestamps = elements
    .filter((it) => isColumn(it) && matches(it, 1, 'TIMESTAMP'))
    .map(([name]) => text(name).toLowerCase());
  const isZoned = (token: Token): boolean =>
    /^(FROM_UNIXTIME|UNIX_TIMESTAMP)$/.test(token.key) ||
    timestamps.includes(text(token).toLowerCase());
  return elements.flatMap((element): ZoneDependent[] => {
    const has = (key: string): boolean => element.some((_, at) => matches(element, at, key, '('));
    if (!element.some(isZoned)) return [];
    if (isColumn(element)) return has('AS') ? [{ kind: 'column', name: text(element[0]) }] : [];
    const name = text(element.find(({ kind }) => kind === 'name'));
    if (has('CHECK')) return [{ kind: 'constraint', name }];
    return has('(') || has(',') ? [{ kind: 'index', name }] : [];
  });
}

/** For a table whose rows are loaded in UTC, which is not the server's time zone. */
export function zoneWarning(create: Statement): string | undefined {
  const computed = zoneDependents(create)
    .filter(({ kind }) => kind !== 'constraint')
    .map(({ kind, name }) => `the ${kind} ${quoteName(name)}`);
  if (computed.length === 0) return undefined;
  const table = quoteName(create.targets[0]?.name ?? '');
  return `Loading the dump computes ${computed.join(' and ')} of ${table} in UTC, and not in the server's time zone. After loading, run: ALTER TABLE ${table} FORCE, ALGORITHM=COPY`;
}

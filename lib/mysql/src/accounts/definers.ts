/** Dropping an account breaks the stored objects that it defines, so such an account is locked. */

import { nameList } from '@radondb/runtime';
import { quote } from '../client/quote.ts';
import type { WriteSession } from './observe.ts';
import type { AccountName, ObservedAccount, Plan, Statement } from './types.ts';

/** For each kind of object: its table, and the columns of its type, schema and name. */
const OBJECTS = [
  ['VIEWS', "'view'", 'TABLE_SCHEMA', 'TABLE_NAME'],
  ['ROUTINES', 'LOWER(ROUTINE_TYPE)', 'ROUTINE_SCHEMA', 'ROUTINE_NAME'],
  ['TRIGGERS', "'trigger'", 'TRIGGER_SCHEMA', 'TRIGGER_NAME'],
  ['EVENTS', "'event'", 'EVENT_SCHEMA', 'EVENT_NAME'],
] as const;

/**
 * Replaces DROP USER with a lock for each account that is a definer. The account keeps its
 * privileges, because its objects run with them.
 */
export async function keepDefiners(
  session: WriteSession,
  plan: Plan,
  observed: readonly ObservedAccount[],
): Promise<Plan> {
  const statements: Statement[] = [];
  const warnings: string[] = [];
  for (const statement of plan.statements) {
    const objects = statement.do === 'dropUser' ? await definedBy(session, statement.account) : [];
    if (statement.do !== 'dropUser' || objects.length === 0) {
      statements.push(statement);
      continue;
    }
    const { account } = statement;
    const { user, host } = account;
    const before = observed.find(({ name }) => name.user === user && name.host === host);
    if (before?.locked !== true || before.mark?.retained !== true)
      statements.push({ do: 'alterUser', account, locked: true, mark: { retained: true } });
    warnings.push(
      `'${user}'@'${host}' was locked instead of dropped, because it is the definer of ${nameList(objects)}`,
    );
  }
  return { ...plan, statements, warnings };
}

async function definedBy(
  session: WriteSession,
  { user, host }: AccountName,
): Promise<readonly string[]> {
  const objects: string[] = [];
  for (const [table, type, schema, name] of OBJECTS) {
    const rows = await session.rows(
      `SELECT ${type} AS type, ${schema} AS db, ${name} AS name FROM information_schema.${table}
       WHERE DEFINER = ${quote(`${user}@${host}`)} ORDER BY type, db, name`,
    );
    objects.push(...rows.map((row) => `${row['type']} ${row['db']}.${row['name']}`));
  }
  return objects;
}

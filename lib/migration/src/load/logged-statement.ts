/** Which tables a statement in the binlog may have changed. It errs toward more. Pure. */
import type { Named } from '@radondb/mysql/sql';

const LEADING_COMMENTS = /^(?:\s+|\/\*.*?\*\/|(?:#|--)[^\n]*\n)*/s;
const CHANGES_NO_ROWS =
  /^(?:begin|commit|rollback|savepoint|xa|grant|revoke|set|flush|analyze|optimize|(?:create|alter|drop|rename)\s+(?:user|role))\b/;
const DDL = /^(?:create|alter|drop|rename|truncate|repair)\b/;
/** Amazon RDS logs its heartbeat as a statement. System tables have no triggers. */
const ON_SYSTEM_TABLE = /^(?:insert\s+into|replace\s+into|update|delete\s+from)\s+`?mysql`?\./;
const WORD = /[\w$]+/g;
const NOT_ASCII = /[^\0-\x7f]/;

/**
 * `any`: it changes rows, and can reach every table through triggers, views and functions.
 *
 * @param statement a byte string in an unknown character set
 */
export function tablesChangedBy(
  statement: string,
  defaultSchema: string,
): 'none' | 'any' | ((table: Named) => boolean) {
  const text = statement.replaceAll(/\/\*!\d*/g, ' ').toLowerCase();
  const start = text.replace(LEADING_COMMENTS, '');
  if (CHANGES_NO_ROWS.test(start)) return 'none';
  if (!DDL.test(start) && !ON_SYSTEM_TABLE.test(start)) return 'any';
  // The second reading is for a version comment that runs into a name with leading digits.
  const words = new Set(`${text} ${statement.toLowerCase()}`.match(WORD));
  const isAscii = !NOT_ASCII.test(text);
  const occurs = (name: string): boolean =>
    NOT_ASCII.test(name)
      ? !isAscii
      : (name.toLowerCase().match(WORD) ?? []).every((word) => words.has(word));
  return ({ schema, name }) =>
    occurs(name) && (schema.toLowerCase() === defaultSchema.toLowerCase() || occurs(schema));
}

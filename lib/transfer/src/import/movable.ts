/** Recognizes the statements that have the same result in another session. Pure. */
import { endOfQuoted, isDoubleByte, matches, type Statement, unquote } from '@radondb/mysql/sql';
import { hasExpressions } from './generated-columns.ts';
import { assignedVariables } from './settings.ts';
import { onTrialTable } from './trial-table.ts';

/** The variables that another session takes over. */
export const CARRIED: readonly string[] =
  'sql_mode time_zone character_set_client collation_connection foreign_key_checks unique_checks sql_notes'.split(
    ' ',
  );
const ALSO_IN_DUMPS = /^(@|autocommit$|character_set_(results|connection)$|restrict_fk_on_)/;
const BEFORE_ROWS = /\s*(?:\([^()'"]*\)\s*)?VALUES\s*\(/iy;
/** No variable, comment or inner parenthesis. The repetitions are bounded, as in the splitter. */
const ROWS = /(?:[^'"`()@#/\\-]+|-(?!-)|\)\s*,\s*\(|'[^'\\]*(?:\\.[^'\\]*){0,200}'){0,200}/sy;

/** Whether the statement may leave something in its session that is not carried over. */
export function bindsSession(statement: Statement): boolean {
  const { verb, isTemporary } = statement;
  if (verb !== 'SET') return isTemporary || verb === 'CALL' || verb === 'EXECUTE';
  return !assignedVariables(statement).every(
    (it) => CARRIED.includes(it) || ALSO_IN_DUMPS.test(it),
  );
}

/** Whether it is a SET that does not depend on the rows before it. */
export function isPlainSet({ verb, sql }: Statement): boolean {
  return verb === 'SET' && !/\(|insert_id|identity/i.test(sql);
}

/** Whether it creates an empty table that computes nothing, or else fails. */
export function isPlainTable(statement: Statement): boolean {
  const { verb, kind, tokens, kindAt } = statement;
  if (verb !== 'CREATE' || kind !== 'TABLE' || matches(tokens, kindAt + 1, 'IF')) return false;
  return onTrialTable(statement) !== null && !hasExpressions(statement);
}

/** The tables that a definition refers to, in lower case and without their schemas. */
export function parentsOf({ tokens, dialect }: Statement): string[] {
  return tokens.flatMap(({ key }, at) => {
    const name = key === 'REFERENCES' && tokens[matches(tokens, at + 2, '.') ? at + 3 : at + 1];
    return name ? unquote(name, dialect).toLowerCase() : [];
  });
}

export function hasConstantRows({ sql, tokens, targets, dialect }: Statement): boolean {
  BEFORE_ROWS.lastIndex = tokens[targets[0]?.at ?? 0]?.end ?? 0;
  if (!BEFORE_ROWS.test(sql) || !dialect.backslashEscapes || isDoubleByte(dialect)) return false;
  for (let at = BEFORE_ROWS.lastIndex; at > 0;) {
    ROWS.lastIndex = at;
    ROWS.test(sql);
    if (ROWS.lastIndex > at) at = ROWS.lastIndex;
    else if (sql[at] === "'") at = endOfQuoted(sql, at, dialect);
    else return sql.slice(at).trimEnd() === ')';
  }
  return false;
}

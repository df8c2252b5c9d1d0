/** The SQL that copies user variables with their types, character sets and collations. */
import type { Answer, Column } from './protocol/commands.ts';
import { UnmovableError } from './protocol/obstacle.ts';

/** The limit for the values of one session, which the proxy holds in memory during a move. */
const MAX_BYTES = 64 * 1024;
const TYPES = { double: 5, integer: 8, decimal: 246 } as const;
const DECIMAL_DIGITS = 65;
/** The server shows no more decimal places than this, although a variable can have them. */
const SHOWN_SCALE = 30;
/** Printable ASCII except the backtick. performance_schema may truncate other names. */
const NAME = /^[ -_a-~]+$/;
const FIELDS = 4;

/** @param encoded in hexadecimal, as the agent reports them @throws UnmovableError */
export function quotedVariables(encoded: readonly string[] | null | undefined): string[] {
  const names = encoded?.map((it) => Buffer.from(it, 'hex').toString('latin1'));
  if (!names?.every((name) => NAME.test(name))) throw new UnmovableError('UserVariable');
  return names.map((name) => `@\`${name}\``);
}

/** It needs `character_set_results=NULL`, and returns no row if the values are too large. */
export function userVariablesSql(names: readonly string[]): string {
  const fields = names.map((it) => `${it},ISNULL(${it}),CHARSET(${it}),COLLATION(${it})`);
  const bytes = names.map((it) => `COALESCE(LENGTH(${it}),0)`).join('+');
  return `SELECT ${fields.join()} FROM DUAL WHERE ${bytes}<=${MAX_BYTES} LIMIT 1`;
}

/** @param answer to `userVariablesSql(names)` @throws UnmovableError */
export function userAssignments(names: readonly string[], answer: Answer): string[] {
  const [row] = answer.rows;
  if (row === undefined) throw new UnmovableError('StateTooLarge');
  return names.flatMap((name, index) => {
    const [value, isNull, charset, collation] = row.slice(FIELDS * index);
    const column = answer.columns[FIELDS * index];
    if (value === undefined || column === undefined) throw new UnmovableError('Unobservable');
    const literal =
      numberLiteral(column, String(value) || '0') ??
      `_${charset} X'${value.toString('hex')}' COLLATE \`${collation}\``;
    // A variable that is set to NULL keeps the type of its previous value.
    return [`SET ${name}=${literal}`, ...(String(isNull) === '1' ? [`SET ${name}=NULL`] : [])];
  });
}

export function sqlBytes(assignments: readonly string[]): number {
  return assignments.reduce((sum, sql) => sum + sql.length, 0);
}

function numberLiteral({ type, isUnsigned }: Column, text: string): string | null {
  if (type === TYPES.integer) return `CAST(${text} AS ${isUnsigned ? 'UNSIGNED' : 'SIGNED'})`;
  if (type === TYPES.double) return text.includes('e') ? text : `${text}e0`;
  if (type !== TYPES.decimal) return null;
  const [whole = '', fraction = ''] = text.replace('-', '').split('.');
  if (whole.length + fraction.length > DECIMAL_DIGITS || fraction.length >= SHOWN_SCALE)
    throw new UnmovableError('StateTooLarge');
  return text.includes('.') ? text : `CAST(${text} AS DECIMAL(${DECIMAL_DIGITS}))`;
}

/** The settings with which the target computes the expressions of a table's rows. Pure. */
import { quote, type Row } from '@radondb/mysql/client';
import { allOf, type Column, settingsOf } from '@radondb/mysql/rows';
import type { SourceTable } from './source-schema.ts';

export interface Computing {
  /** The source's, from `readComputingMode`. */
  readonly mode: string;
  /** The target's global values, which the check has compared with the source's. */
  readonly settings: Readonly<Record<string, string | null>>;
}

export const TARGET_SETTINGS = `SELECT ${[
  'time_zone',
  'lc_time_names',
  'block_encryption_mode',
  'default_week_format',
  'div_precision_increment',
].map((name) => `@@GLOBAL.${name} AS ${name}`)}`;

export function isZoned({ expressions }: SourceTable): boolean {
  return settingsOf(expressions).includes('time_zone');
}

/**
 * The optimizer hint for a statement that writes the table. A DELETE needs it too, because it finds
 * the entries of an index by computing them.
 *
 * @param keepsOddDates for rows of which `hasOddDate` is true
 */
export function hintFor(table: SourceTable, { mode, settings }: Computing, keepsOddDates = false) {
  if (allOf(table.expressions).length === 0) return '';
  const modes = keepsOddDates ? `${mode.replace('NO_ZERO_IN_DATE', '')},ALLOW_INVALID_DATES` : mode;
  const zone = isZoned(table) ? `SET_VAR(time_zone = ${quote(settings['time_zone'] ?? '')})` : '';
  return `/*+ SET_VAR(sql_mode = '${modes},NO_AUTO_VALUE_ON_ZERO') ${zone} */`;
}

/** What the rows of a table depend on, besides its definition. Empty without expressions. */
export function computedWith(table: SourceTable, computing: Computing): string {
  const values = settingsOf(table.expressions).map((name) => computing.settings[name]);
  return hintFor(table, computing) + values.join();
}

/** Whether a row has a date such as February 30 or day 0, which the mode would not store. */
export function hasOddDate(columns: readonly Column[], row: Row, { mode }: Computing): boolean {
  return columns.some(({ type }, at) => {
    const day = type.startsWith('date') ? row[at]?.toString('latin1', 0, 10) : undefined;
    if (day === undefined || day === '0000-00-00') return false;
    if (day.includes('-00')) return mode.includes('NO_ZERO_IN_DATE');
    return day === '0000-02-29' || new Date(day).getUTCDate() !== Number(day.slice(8));
  });
}

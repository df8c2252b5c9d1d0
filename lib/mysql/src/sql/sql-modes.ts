/** The SQL modes of MySQL 5.7 and MariaDB that later versions of MySQL reject. */
export const OBSOLETE_MODES: ReadonlySet<string> = new Set(
  `NO_AUTO_CREATE_USER NO_FIELD_OPTIONS NO_KEY_OPTIONS NO_TABLE_OPTIONS DB2 MAXDB MSSQL MYSQL323
  MYSQL40 ORACLE POSTGRESQL EMPTY_STRING_IS_NULL IGNORE_BAD_TABLE_OPTIONS SIMULTANEOUS_ASSIGNMENT
  TIME_ROUND_FRACTIONAL`.split(/\s+/),
);

export function withoutObsoleteModes(sqlMode: string): string {
  return sqlMode
    .split(',')
    .filter((mode) => !OBSOLETE_MODES.has(mode))
    .join(',');
}

/** The SQL modes that change the values of generated columns. */
const COMPUTING_MODES = [
  'ALLOW_INVALID_DATES',
  'NO_UNSIGNED_SUBTRACTION',
  'PAD_CHAR_TO_FULL_LENGTH',
  'TIME_TRUNCATE_FRACTIONAL',
];

const ifEnabled = (mode: string): string =>
  `IF(FIND_IN_SET('${mode}', @@GLOBAL.sql_mode), ',${mode}', '')`;

/** An SQL expression for the computing modes that the server has enabled, as ",MODE,MODE". */
export const SERVER_MODES: string = `CONCAT(${COMPUTING_MODES.map(ifEnabled).join(',')})`;

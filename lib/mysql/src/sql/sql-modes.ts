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

const COMPUTING_MODES = [
  'ALLOW_INVALID_DATES',
  'NO_UNSIGNED_SUBTRACTION',
  'PAD_CHAR_TO_FULL_LENGTH',
  'TIME_TRUNCATE_FRACTIONAL',
];

/** SQL for those of the server's modes that change generated columns, each after a comma. */
export const SERVER_MODES: string = `CONCAT(${COMPUTING_MODES.map((it) => `IF(FIND_IN_SET('${it}', @@GLOBAL.sql_mode), ',${it}', '')`)})`;

/** What to do about each error of MySQL that a dump is likely to cause. Pure. */
import type { SqlError } from '@radondb/mysql/client';

const DENIED =
  'Import has only the privileges of the application account. If the account may not create the database, declare it as a MysqlDatabase, or load the dump into another one with --database.';
const PACKET = 'Raise spec.mysql.config.max_allowed_packet.';
const READ_ONLY =
  'If spec.readOnly is set, remove it. Otherwise the primary is changing, so wait until the cluster is ready.';
const LONG_KEY =
  'Index a prefix of the column, or keep it unique with a key on a generated column that holds its hash.';
const CHECK = 'Remove the CHECK constraint, or enforce it with a trigger.';
const NEEDS_KEY =
  'Give the table a primary key, or turn off sql_generate_invisible_primary_key in spec.mysql.config during the import.';
export const KEY_REQUIRED =
  'Give the table a primary key, or set sql_generate_invisible_primary_key: "ON" in spec.mysql.config.';

/** By MySQL's error number. */
const ADVICE: Readonly<Record<number, string>> = {
  1044: DENIED,
  1064: 'This MySQL version does not have that syntax, or reserves a word that the statement uses as a name. Rewrite the statement, or quote the name.',
  1071: LONG_KEY,
  1075: 'InnoDB needs an index that starts with the AUTO_INCREMENT column, so add one. With sql_generate_invisible_primary_key, the table also needs a primary key.',
  1118: 'Change the longest VARCHAR columns to TEXT, and remove ROW_FORMAT=COMPACT if the table has it.',
  1123: 'MD5(), SHA() and SHA1() take only strings. Write CAST(n AS CHAR) for a number.',
  1142: DENIED,
  1153: PACKET,
  1170: LONG_KEY,
  1193: 'This MySQL version does not have the variable. Remove it from the statement.',
  1227: 'Import has only the privileges of the application account. Remove the statement from the file.',
  1273: 'Replace the collation in the file with one that SHOW COLLATION lists.',
  1286: 'Replace the engine with InnoDB.',
  1290: READ_ONLY,
  1301: PACKET,
  1836: READ_ONLY,
  3102: 'Make it an ordinary column, or compute the value in a view.',
  3750: 'Give the table a primary key.',
  3758: 'Index an ordinary column that holds the value.',
  3763: 'Make it an ordinary column, or compute the value in a view.',
  3770: 'Remove the default, or set the value in a trigger.',
  3813: 'Move the CHECK constraint from the column to the table.',
  3814: CHECK,
  3818: CHECK,
  4108: NEEDS_KEY,
  4109: NEEDS_KEY,
};

/** The server's message, and the remedy if one is known. */
export function withAdvice(error: SqlError): string {
  const { message, errno } = error;
  return `${message.replace(/\.$/, '')}${lenientAdvice(error)}. ${ADVICE[errno ?? 0] ?? ''}`.trimEnd();
}

export function lacking(name: string): string {
  const fix = /^(MD5|SHA1?)$/.test(name) ? ', or set spec.mysql.classicHashing: true' : '';
  return `MySQL has no function ${name}(). Rewrite the view without it${fix}.`;
}

/** A further sentence for a row size or an option that InnoDB refuses only in its strict mode. */
export function lenientAdvice({ message, errno }: SqlError): string {
  return errno === 1031 || errno === 1478 || (errno === 1118 && message.includes('(> '))
    ? '. To keep the table as it is, set innodb_strict_mode: "OFF" in spec.mysql.config'
    : '';
}

/** A full disk, a failed commit, a lock, missing privileges, and a server that is read-only. */
const GENERAL = [3, 1021, 1030, 1044, 1114, 1180, 1205, 1213, 1290, 1836];

/** Whether the error says nothing about the object of its statement. */
export function isGeneral({ errno }: SqlError): boolean {
  return errno === null || GENERAL.includes(errno);
}

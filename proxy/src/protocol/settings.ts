/**
 * Which statements a new session can be given again to be like the old one. Only assignments of literals to variables that do nothing but
 * last: no function, no user variable, nothing global, nothing that holds for one statement or one transaction.
 */

const VARIABLES = [
  'autocommit',
  'character_set_client',
  'character_set_connection',
  'character_set_results',
  'collation_connection',
  'foreign_key_checks',
  'group_concat_max_len',
  'innodb_lock_wait_timeout',
  'interactive_timeout',
  'lc_time_names',
  'lock_wait_timeout',
  'max_execution_time',
  'net_read_timeout',
  'net_write_timeout',
  'session_track_gtids',
  'sql_auto_is_null',
  'sql_mode',
  'sql_safe_updates',
  'time_zone',
  'unique_checks',
  'wait_timeout',
].join('|');
/** With a bare @@ before them they hold for the next transaction alone. */
const CHARACTERISTICS = 'transaction_isolation|transaction_read_only';

const LITERAL = String.raw`(?:'[^'\\]*'|"[^"\\]*"|[+-]?\d+|on|off|true|false|null|default|[a-z][a-z0-9_-]*)`;
const OF_SESSION = String.raw`(?:session\s+|local\s+|@@session\.|@@local\.)?`;
/** Not CHARACTER SET: it takes the collation from the schema of that moment. */
const ASSIGNMENT = String.raw`(?:(?:${OF_SESSION}(?:${VARIABLES}|${CHARACTERISTICS})|@@(?:${VARIABLES}))\s*:?=\s*${LITERAL}|names\s+${LITERAL}(?:\s+collate\s+${LITERAL})?)`;
const CHARACTERISTIC = String.raw`(?:isolation\s+level\s+(?:read\s+uncommitted|read\s+committed|repeatable\s+read|serializable)|read\s+write|read\s+only)`;

const LASTING = new RegExp(
  String.raw`^\s*set\s+(?:${ASSIGNMENT}(?:\s*,\s*${ASSIGNMENT})*|(?:session|local)\s+transaction\s+${CHARACTERISTIC}(?:\s*,\s*${CHARACTERISTIC})*)\s*;?\s*$`,
  'i',
);
const USE = /^\s*use\s+(?:`[^`]+`|[^\s;`]+)\s*;?\s*$/i;
const MAX_LENGTH = 1_024;

const ASCII = /^[\t\n\r -~]*$/;

/** What is not ASCII may mean something else in the next session's character set. */
export function isLastingSetting(text: string): boolean {
  return text.length <= MAX_LENGTH && ASCII.test(text) && LASTING.test(text);
}

export function isUse(text: string): boolean {
  return text.length <= MAX_LENGTH && USE.test(text);
}

/** White space and comments; each begins with what no other one does, so that no text takes long to read. */
const GAP = String.raw`(?:\s|\/\*(?:[^*]|\*(?!\/))*\*\/|--[^\n]*\n|#[^\n]*\n)+`;
const FOR_NEXT = new RegExp(
  String.raw`set${GAP}transaction${GAP}(?:isolation|read)\b|set\b.*@@\`?(?:${CHARACTERISTICS})\b`,
  'is',
);

/**
 * Makes the next transaction another one than those after it, wherever in the text: behind a comment, or behind a query's attributes. The server tells nobody.
 * What only looks like it keeps a session from moving, and does no other harm.
 */
export function isForNextTransaction(text: string): boolean {
  return FOR_NEXT.test(text);
}

const ASKS =
  /\b(?:found_rows|row_count)\s*\(|\bshow\s+(?:count\s*\(\s*\*\s*\)\s+)?(?:warnings|errors)\b|\bget\s.*\bdiagnostics\b|@@\S*(?:warning|error)_count\b/is;

/** Asks what the statement before it did. In a session that has just begun, the answer would be wrong. */
export function asksForLastStatement(text: string): boolean {
  return ASKS.test(text);
}

/** A temporary table, or a procedure that may make one. */
export function mayMakeTables(text: string): boolean {
  return /\bcreate\b[^;]*\btemporary\b|\bcall\b/i.test(text);
}

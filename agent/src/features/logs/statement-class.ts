/** Tells DDL and account changes from other statements by their first words. */

export type StatementClass = 'ddl' | 'account' | 'unclassified';

/** Most statements are recognized by this alone. */
const ORDINARY = /^(?:select|insert|update|delete|replace|begin|commit|rollback|show)\b/i;
/** Whitespace, a comment, the start or end of a versioned comment, a word, or anything else. */
const PIECE = /[\s\xa0]+|\/\*!\d{0,6}|\*\/|\/\*.*?(?:\*\/|$)|(?:#|--)[^\n]*|(\w+|.)/gs;
const ACCOUNT =
  /^(?:(?:CREATE|ALTER|DROP|RENAME) (?:USER|ROLE)|GRANT|REVOKE|SET (?:PASSWORD|DEFAULT))\b/;
const DDL = /^(?:CREATE|ALTER|DROP|RENAME|TRUNCATE|IMPORT|INSTALL|UNINSTALL)\b/;
const TEMPORARY = /^(?:CREATE|DROP) TEMPORARY$/;

export function isOrdinary(sql: string): boolean {
  return ORDINARY.test(sql);
}

/**
 * @param isCut `sql` is only the start of the statement
 * @returns null for a statement that is not audited
 */
export function classifyStatement(sql: string, isCut: boolean): StatementClass | null {
  const words: string[] = [];
  let versionedAt = -1;
  for (const { 0: piece, 1: word, index } of sql.matchAll(PIECE)) {
    if (piece.startsWith('/*!') && versionedAt < 0) versionedAt = index;
    if (word !== undefined && words.push(word.toUpperCase()) === 2) break;
  }
  if (words.length < 2 && isCut) return 'unclassified';
  const start = words.join(' ');
  if (ACCOUNT.test(start)) return 'account';
  if (DDL.test(start) && (versionedAt >= 0 || !TEMPORARY.test(start))) return 'ddl';
  if (versionedAt < 0) return null;
  // The server skips a comment for a later version, so any later word may begin the statement.
  return /\b(?:CREATE|ALTER|DROP|RENAME|TRUNCATE|GRANT|REVOKE|PASSWORD|ROLE)\b/i.test(sql)
    ? 'unclassified'
    : null;
}

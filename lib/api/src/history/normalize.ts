/** Removes the literal values from a statement that MySQL has no digest of. Pure. */
import { type Statement, statementOf, UNKNOWN_STATEMENT } from './period.ts';

/** A quoted name, a string, a comment, a word or a number. Each of them may be cut off. */
const TOKEN =
  /`[^`]*`?|'(?:[^'\\]|\\.?|'')*'?|"(?:[^"\\]|\\.?|"")*"?|\/\*.*?(?:\*\/|$)|(?:#|--(?![!-\uffff]))[^\n]*|(?<![\w$])\$\w*\$|\.?\d[\w.]*(?:(?<=e)[+-]\d+)?|[\w$\u0080-\uffff]+/gis;
/** The Performance Schema cuts a statement off at about this length. */
const CUT_BYTES = 1_020;
/** A word that makes one literal with the string after it. */
const INTRODUCER = /(?<![\w$])(?:[xbn]|_[a-z\d]+ ?)\?/gi;

/** @param raw a text with literal values, which is used if MySQL has no digest */
export function statementFrom(schema = '', digested = '', raw = ''): Statement {
  // MySQL 9.7 marks the digests of prepared statements.
  const text = digested.replace(/^EXECUTE (?!`)/, '') || normalizeStatement(raw);
  return text === '' ? UNKNOWN_STATEMENT : statementOf(schema, text);
}

/** A text that is incomplete ends with ` ...`. */
export function normalizeStatement(sql: string): string {
  let text = '';
  let from = 0;
  for (const { 0: token, index } of sql.matchAll(TOKEN)) {
    text += sql.slice(from, index);
    from = index + token.length;
    // Whether a backslash escapes a quote depends on the session's sql_mode, so the end of this
    // string is unknown. That of an executable comment depends on the strings in it.
    if (/^['"].*\\['"]|^\/\*[!+].*['"]|^\$\w*\$$/s.test(token)) return tidied(`${text}? ...`);
    text += replacementOf(token);
  }
  return tidied(text + sql.slice(from) + (utf8Length(sql) >= CUT_BYTES ? ' ...' : ''));
}

function utf8Length(text: string): number {
  const doubled = text.replaceAll(/[\u0080-\u07ff\ud800-\udfff]/g, '..');
  return doubled.replaceAll(/[\u0800-\uffff]/g, '...').length;
}

function replacementOf(token: string): string {
  if (/^(?:\/\*|#|--)/.test(token)) return ' ';
  return /^(?:['"]|\.?\d|(?:true|false)$)/i.test(token) ? '?' : token;
}

/** Makes the text independent of the values that a client has bound to its parameters. */
function tidied(text: string): string {
  return text
    .replaceAll(/\s+/g, ' ')
    .replaceAll(INTRODUCER, '?')
    .replaceAll(/(?<!\b(?:is|not) )\bnull\b/gi, '?')
    .replaceAll(/(?<=(?:[=<>,(*/+-]|\b(?:and|between|select|then|else)) ?)-\?/gi, '?')
    .replaceAll(/\( ?\?(?: ?, ?\?)* ?\)(?: ?, ?\( ?\?(?: ?, ?\?)* ?\))*/g, '(...)')
    .trim();
}

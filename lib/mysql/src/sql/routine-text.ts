/** Finds in SQL text what MySQL 9.7 no longer accepts. Pure. */
import { ACCEPTED_SQL, decode } from './lexis.ts';
import { toBytes } from './names.ts';
import { tokenize } from './tokens.ts';

const QUOTED_NAME = '`(?:[^`]|``)*`';
/** A name in these positions is followed by a parenthesis without being a function. */
const BEFORE_A_NAME = String.raw`\b(?:INTO|KEY|INDEX|TABLE|EXISTS|FUNCTION|PROCEDURE|CALL|REFERENCES)\s+`;
/**
 * The lookbehind excludes a longer name (`my_md5(`), a stored function (`db.md5(`, `db. md5(`) and
 * a variable (`@md5`). It also excludes a backtick (\x60), so that a match cannot evade these
 * checks by starting inside a quoted name.
 */
const HASH_CALL = new RegExp(
  String.raw`(?<![\p{L}\p{N}_$.@\x60]|\.\s|${BEFORE_A_NAME})\x60?(md5|sha1?)\x60?\s*\(`,
  'giu',
);
/**
 * Excludes the uses that remain valid: in a longer name (`library_id`), in a qualified name
 * (`db.library`, `library.books`), as a variable (`@library`), and the grouping syntax `CUBE (`.
 */
const RESERVED =
  /(?<![\p{L}\p{N}_$.@])(external|library|qualify|tablesample|cube(?!\s*\())(?![\p{L}\p{N}_$]|\.[\p{L}_$])/giu;

/** The calls of MD5(), SHA() and SHA1(), such as `['MD5()']`. */
export function removedFunctionsIn(text: string): readonly string[] {
  return wordsOf(text, HASH_CALL).map((name) => `${name}()`);
}

/** The words of `code` that are reserved since 9.7 and are not quoted. */
export function reservedWordsIn(code: string): readonly string[] {
  return wordsOf(code.replaceAll(new RegExp(QUOTED_NAME, 'g'), '``'), RESERVED);
}

/** Separates the code of a stored program from its string literals, and drops its comments. */
export function splitProgram(
  text: string,
  sqlMode: string,
): { readonly code: string; readonly strings: string } {
  const dialect = { ...ACCEPTED_SQL, backslashEscapes: !sqlMode.includes('NO_BACKSLASH_ESCAPES') };
  let [code, strings, end] = ['', '', 0];
  for (const token of tokenize(toBytes(text), dialect)) {
    if (token.kind === 'string') strings += `${token.text} `;
    else {
      code += token.start > end ? ` ${token.text}` : token.text;
      end = token.end;
    }
  }
  return { code: decode(code, dialect), strings: decode(strings, dialect) };
}

function wordsOf(text: string, pattern: RegExp): readonly string[] {
  return [...new Set([...text.matchAll(pattern)].map(([, word = '']) => word.toUpperCase()))];
}

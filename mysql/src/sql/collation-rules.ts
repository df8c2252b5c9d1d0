/** Rules that keep the source's collations. Pure. */
import type { Rewrite } from './changes.ts';
import type { Statement } from './statement.ts';
import { insert, matches, replace, type Token } from './tokens.ts';

const CONVERSIONS = new Set(['CAST', 'CONVERT', 'JSON_VALUE']);

/**
 * Before MySQL 8.0 and in MariaDB, `CHARSET=utf8mb4` alone means utf8mb4_general_ci. Here it would
 * mean utf8mb4_0900_ai_ci, which sorts differently and can make distinct keys collide.
 */
export function nameDefaultCollation({ tokens }: Statement): Rewrite[] {
  const rewrites: Rewrite[] = [];
  const calls: string[] = [];
  for (const [at, token] of tokens.entries()) {
    if (token.key === '(') calls[token.depth] = tokens[at - 1]?.key ?? '';
    if (token.text.replaceAll(/['"`]/g, '').toLowerCase() !== 'utf8mb4') continue;
    const before = matches(tokens, at - 1, '=') ? at - 2 : at - 1;
    const start = matches(tokens, before - 1, 'CHARACTER', 'SET') ? before - 1 : before;
    if (start === before && !matches(tokens, start, 'CHARSET')) continue;
    if (matches(tokens, start - 1, 'SET') || CONVERSIONS.has(calls[token.depth - 1] ?? ''))
      continue;
    if (hasCollation(tokens, at, 1) || hasCollation(tokens, at, -1)) continue;
    const edits = [insert(token.end, ' COLLATE utf8mb4_general_ci')];
    rewrites.push({ kind: 'keptCollation', detail: 'utf8mb4_general_ci', edits });
  }
  return rewrites;
}

/** Searches the column definition or option list around `from` in one direction. */
function hasCollation(tokens: readonly Token[], from: number, step: 1 | -1): boolean {
  const level = tokens[from]?.depth ?? 0;
  for (let at = from + step; ; at += step) {
    const token = tokens[at];
    if (token === undefined || token.depth < level) return false;
    if (token.depth > level) continue;
    if ([',', ';', 'BEGIN', 'RETURN'].includes(token.key)) return false;
    if (token.key === 'COLLATE' || token.key === 'BINARY') return true;
  }
}

const MARIADB_COLLATIONS: readonly (readonly [RegExp, string])[] = [
  [/^(?:utf8mb4_)?uca1400_(?:nopad_)?(ai_ci|as_ci|as_cs)$/, 'utf8mb4_0900_$1'],
  [/^(utf8|utf8mb3|ucs2|utf16|utf32)_uca1400_(?:nopad_)?ai_ci$/, '$1_unicode_520_ci'],
  [/^utf8mb4_nopad_bin$/, 'utf8mb4_0900_bin'],
  [/^(\w+?)_general1400_as_ci$/, '$1_general_ci'],
  [/^((?!\w*uca1400)\w+)_nopad(_ci|_bin)$/, '$1$2'],
];

/** Replaces collation names that only MariaDB has, after COLLATE or `collation_... =`. */
export function mapMariadbCollations({ tokens }: Statement): Rewrite[] {
  return tokens.flatMap((token, at): Rewrite[] => {
    const before = tokens[matches(tokens, at - 1, '=') ? at - 2 : at - 1]?.key ?? '';
    if (before !== 'COLLATE' && !before.startsWith('COLLATION_')) return [];
    const name = token.text.replaceAll(/['"`]/g, '').toLowerCase();
    const rule = MARIADB_COLLATIONS.find(([pattern]) => pattern.test(name));
    if (rule === undefined) return [];
    const mapped = name.replace(rule[0], rule[1]);
    const detail = `${name} as ${mapped}`;
    return [{ kind: 'mappedCollation', detail, edits: [replace(token, mapped)] }];
  });
}

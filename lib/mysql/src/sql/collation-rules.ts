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

/** MariaDB's names of the languages that have a collation among MySQL's `utf8mb4_*_0900_*`. */
const LANGUAGES: ReadonlyMap<string, string> = new Map(
  `croatian:hr czech:cs danish:da esperanto:eo estonian:et german2:de_pb hungarian:hu icelandic:is
  latvian:lv lithuanian:lt polish:pl roman:la romanian:ro slovak:sk slovenian:sl spanish:es
  spanish2:es_trad swedish:sv turkish:tr vietnamese:vi`
    .split(/\s+/)
    .map((pair) => pair.split(':') as [string, string]),
);
const UCA_1400 = /^(?:(\w+)_)?uca1400_(?:(?!nopad)([a-z\d]+)_)?(?:nopad_)?(a[is]_c[is])$/;
const OTHER_COLLATIONS: readonly (readonly [RegExp, string])[] = [
  [/^utf8mb4_nopad_bin$/, 'utf8mb4_0900_bin'],
  [/^(\w+?)_general1400_as_ci$/, '$1_general_ci'],
  [/^(\w+?)_thai_520_w2$/, '$1_unicode_520_ci'],
  [/^(\w+)_nopad(_ci|_bin)$/, '$1$2'],
];

/** Where MySQL lacks the same sensitivity, a stricter one keeps distinct keys distinct. */
function closestCollation(name: string): string | undefined {
  const [, charset = 'utf8mb4', language = '', sensitivity] = UCA_1400.exec(name) ?? [];
  if (sensitivity === undefined) {
    const rule = OTHER_COLLATIONS.find(([pattern]) => pattern.test(name));
    return rule && name.replace(rule[0], rule[1]);
  }
  if (charset !== 'utf8mb4')
    return `${charset}_${sensitivity === 'ai_ci' ? `${language || 'unicode_520'}_ci` : 'bin'}`;
  const code = sensitivity === 'as_ci' ? undefined : LANGUAGES.get(language);
  return `utf8mb4_${code ? `${code}_` : ''}0900_${sensitivity.replace('ai_cs', 'as_cs')}`;
}

/** Replaces collation names that only MariaDB has, after COLLATE or `collation_... =`. */
export function mapMariadbCollations({ tokens }: Statement): Rewrite[] {
  return tokens.flatMap((token, at): Rewrite[] => {
    const before = tokens[matches(tokens, at - 1, '=') ? at - 2 : at - 1]?.key ?? '';
    if (before !== 'COLLATE' && !before.startsWith('COLLATION_')) return [];
    const name = token.text.replaceAll(/['"`]/g, '').toLowerCase();
    const mapped = closestCollation(name);
    if (mapped === undefined) return [];
    const detail = `${name} as ${mapped}`;
    return [{ kind: 'mappedCollation', detail, edits: [replace(token, mapped)] }];
  });
}

import { canonicalCharsetName } from '../v1/character-sets.ts';
import { KNOWN_VARIABLES } from './known-variables.ts';
import { SQL_MODES } from './unworkable-values.ts';
import { wholeNumber } from './variable-value.ts';

const COMBINED_MODES: Readonly<Record<string, string>> = {
  ANSI: 'ANSI REAL_AS_FLOAT PIPES_AS_CONCAT ANSI_QUOTES IGNORE_SPACE ONLY_FULL_GROUP_BY',
  TRADITIONAL:
    'STRICT_TRANS_TABLES STRICT_ALL_TABLES NO_ZERO_IN_DATE NO_ZERO_DATE ERROR_FOR_DIVISION_BY_ZERO',
  // Members disable MyISAM and MEMORY. With this mode, statements that name them would fail there.
  NO_ENGINE_SUBSTITUTION: '',
};

/** One spelling for what my.cnf and SHOW VARIABLES write in different ways. */
export function canonicalValue(name: string, text: string): string {
  if (name === 'sql_mode') {
    const written = text.toUpperCase().split(',');
    const modes = written.flatMap((it) => (COMBINED_MODES[it] ?? it).split(' '));
    return SQL_MODES.filter((it) => modes.includes(it)).join(',');
  }
  if (/^(character_set|collation)_/.test(name)) return canonicalCharsetName(text.toLowerCase());
  const type = KNOWN_VARIABLES.get(name);
  if (type === 'boolean') return /^(ON|TRUE|1)$/i.test(text) ? 'ON' : 'OFF';
  return type === 'integer' ? String(wholeNumber(text) ?? text) : text;
}

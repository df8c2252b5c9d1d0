/** Rules that make the definition of a table, view or stored program acceptable here. Pure. */
import type { Rewrite } from './changes.ts';
import { InputError } from './input-error.ts';
import { endOfAccount, type Statement, tableElements } from './statement.ts';
import { closing, insert, matches, remove, replace, type Token, unquote } from './tokens.ts';

/** Without a DEFINER clause, the importing account becomes the definer. */
export function removeDefiner({ tokens, kindAt, dialect }: Statement): Rewrite[] {
  const at = tokens.findIndex((_, index) => matches(tokens, index, 'DEFINER', '='));
  if (at < 0 || at > kindAt) return [];
  const clause = tokens.slice(at, endOfAccount(tokens, at + 2));
  const account = clause.slice(2).map((token) => unquote(token, dialect));
  return [{ kind: 'definer', detail: account.join(''), edits: remove(clause) }];
}

const CONVERTED_ENGINES =
  /^(MyISAM|ISAM|MEMORY|HEAP|Aria|Maria|ARCHIVE|CSV|TokuDB|RocksDB|ndb\w*)$/i;
/** A dump has no rows for these, so an InnoDB table in their place would be silently empty. */
const ENGINES_WITHOUT_ROWS = /^(MRG_MyISAM|MERGE|FEDERATED|CONNECT|SPIDER)$/i;
const FOREIGN_OPTIONS =
  /^(PAGE_CHECKSUM|TRANSACTIONAL|PAGE_COMPRESSED|PAGE_COMPRESSION_LEVEL|TABLESPACE)$/i;

/** Converts engines and their options, also in tables that a stored program creates. */
export function convertTables({ tokens, dialect }: Statement): Rewrite[] {
  const text = (token: Token | undefined): string => (token ? unquote(token, dialect) : '');
  return optionOffsets(tokens).flatMap((at): Rewrite[] => {
    const option = tokens[at];
    const hasEquals = matches(tokens, at + 1, '=');
    const valueAt = at + (hasEquals ? 2 : 1);
    const value = tokens[valueAt];
    if (option === undefined || value === undefined) return [];
    if (option.key === 'ENGINE') return convertEngine(value, text(value));
    const isDirectory = option.key === 'DIRECTORY' && value.kind === 'string';
    const isForeign =
      (option.key === 'ROW_FORMAT' && ['FIXED', 'PAGE'].includes(value.key)) ||
      (option.key === 'TABLESPACE' && value.kind === 'name') ||
      (hasEquals && option.kind !== 'string' && FOREIGN_OPTIONS.test(text(option)));
    if (!isDirectory && !isForeign) return [];
    const clause = tokens.slice(isDirectory ? at - 1 : at, valueAt + 1);
    const detail = option.key === 'ROW_FORMAT' ? `ROW_FORMAT=${value.key}` : text(option);
    return [{ kind: 'tableOption', detail, edits: remove(clause) }];
  });
}

/** MySQL's option, then MariaDB's. */
const ENCRYPTION_OPTIONS = /^(ENCRYPTION|ENCRYPTED|ENCRYPTION_KEY_ID)$/i;

/** Removes the options that need a keyring from a database, a tablespace or a table. */
export function removeEncryption({ tokens, kind, dialect }: Statement): Rewrite[] {
  const offsets = kind === 'DATABASE' || kind === null ? [...tokens.keys()] : optionOffsets(tokens);
  return offsets.flatMap((at): Rewrite[] => {
    const hasEquals = matches(tokens, at + 1, '=');
    const end = at + (hasEquals ? 3 : 2);
    const [option, value] = [tokens[at], tokens[end - 1]];
    if (option === undefined || value === undefined || option.kind === 'string') return [];
    const detail = unquote(option, dialect).toUpperCase();
    if (!ENCRYPTION_OPTIONS.test(detail) || (!hasEquals && value.kind !== 'string')) return [];
    const isOn = detail !== 'ENCRYPTION_KEY_ID' && /^(Y|YES|ON|1)$/i.test(unquote(value, dialect));
    // ENCRYPTION='N' keeps the statement valid if it has no other option.
    if (detail === 'ENCRYPTION')
      return isOn ? [{ kind: 'encryption', edits: [replace(value, "'N'")] }] : [];
    const edits = remove(tokens.slice(at, end));
    return [{ kind: isOn ? 'encryption' : 'tableOption', detail, edits }];
  });
}

function convertEngine(token: Token, engine: string): Rewrite[] {
  if (ENGINES_WITHOUT_ROWS.test(engine))
    throw new InputError(
      `The ${engine} engine is not available, and a dump does not contain the rows of such a table. Replace the table with a view or an InnoDB table at the source, or leave it out with mysqldump --ignore-table.`,
    );
  if (!CONVERTED_ENGINES.test(engine)) return [];
  return [{ kind: 'engine', detail: engine, edits: [replace(token, 'InnoDB')] }];
}

/** The tokens of CREATE TABLE and ALTER TABLE that are outside columns, expressions and queries. */
function optionOffsets(tokens: readonly Token[]): number[] {
  const offsets: number[] = [];
  let deepest = -1;
  for (const [at, { key, depth }] of tokens.entries()) {
    const previous = tokens[at - 1]?.key ?? '';
    if (key === 'TABLE' && ['CREATE', 'TEMPORARY', 'ALTER'].includes(previous)) deepest = 0;
    else if (key === ';' || key === 'SELECT') deepest = -1;
    else if (key === 'PARTITION' && deepest === 0) deepest = 2;
    else if (depth <= deepest && !COLUMN_CLAUSES.has(previous)) offsets.push(at);
  }
  return offsets;
}

const COLUMN_CLAUSES = new Set(['ADD', 'COLUMN', 'CHANGE', 'MODIFY', 'TABLE']);
const LARGE_TYPE = /^((TINY|MEDIUM|LONG)?(TEXT|BLOB)|JSON)$/;
const CLOCK = /^(CURRENT_TIMESTAMP|NOW|LOCALTIME|LOCALTIMESTAMP)$/;

/** MySQL accepts `DEFAULT uuid()` and a default of a TEXT column only in parentheses. */
export function parenthesizeDefaults(statement: Statement): Rewrite[] {
  return tableElements(statement).flatMap((element): Rewrite[] => {
    const level = element[0]?.depth;
    const at = element.findIndex(({ key, depth }) => key === 'DEFAULT' && depth === level) + 1;
    const value = element[at];
    if (at === 0 || value === undefined) return [];
    const types = element.slice(1, at).map(({ key }) => key);
    const isCall = value.kind === 'word' && matches(element, at + 1, '(');
    const needsParentheses = isCall
      ? !CLOCK.test(value.key) || !types.some((key) => key === 'TIMESTAMP' || key === 'DATETIME')
      : value.kind === 'string' && types.some((key) => LARGE_TYPE.test(key));
    const last = isCall ? element[closing(element, at + 1)] : value;
    if (!needsParentheses || last === undefined) return [];
    return [{ kind: 'columnDefault', edits: [insert(value.start, '('), insert(last.end, ')')] }];
  });
}

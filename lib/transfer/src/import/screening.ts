/** Statements that import skips or refuses whatever schema they are in. Pure. */
import { type Change, InputError, type Statement, tokenize } from '@radondb/mysql/sql';

/** Matched against the first keywords. */
const SKIPPED: readonly (readonly [RegExp, Change['kind']])[] = [
  [/^(CHANGE (MASTER|REPLICATION)|(START|STOP) (SLAVE|REPLICA|ALL)|RESET|PURGE)\b/, 'replication'],
  [/^(FLUSH|(CREATE|ALTER|DROP) (TABLESPACE|LOGFILE))\b/, 'server'],
  [/^(GRANT|REVOKE|(CREATE|ALTER|DROP|RENAME) (USER|ROLE)|SET (PASSWORD|DEFAULT))\b/, 'accounts'],
  [/^LOCK TABLES?\b/, 'locks'],
];

/**
 * Why the statement is skipped, or null if it is not.
 *
 * @throws InputError for a statement whose rows would be lost by skipping it
 */
export function screen({ tokens, verb, kind, targets }: Statement): Change | null {
  if (verb === 'BINLOG')
    throw new InputError('The input is mysqlbinlog output. Import loads dumps, not binary logs.');
  if (verb === 'LOAD')
    throw new InputError(
      'LOAD DATA reads another file, which import does not do. Dump the rows as INSERT statements.',
    );
  const words = `${verb} ${tokens[1]?.key ?? ''}`;
  for (const [pattern, change] of SKIPPED) {
    const detail = pattern.exec(words)?.[0];
    if (detail !== undefined)
      return change === 'locks' ? { kind: change } : { kind: change, detail };
  }
  const isKeySwitch =
    verb === 'ALTER' &&
    kind === 'TABLE' &&
    tokens.length === (targets[0]?.at ?? 0) + 3 &&
    tokens.at(-1)?.key === 'KEYS';
  return isKeySwitch ? { kind: 'locks' } : null;
}

const NON_ASCII = /[\x80-\xff]/;
/** The UTF-8 bytes of a Latin letter, a dash or an emoji, as code pages 437 and 850 show them. */
const CONSOLE_MOJIBAKE = /├[^ -~─\s]|[ΓÔ]Ç[^ -~]|[≡\u00ad]ƒ[^ -~]/;

/**
 * Windows PowerShell's `>` decodes a program's output with the console's code page and saves the
 * result as UTF-16. ASCII survives that; other bytes may not.
 *
 * @throws InputError if the statement cannot have its original bytes
 */
export function assertSurvivedUtf16({ sql, dialect }: Statement): void {
  if (!NON_ASCII.test(sql)) return;
  const isDamaged =
    !dialect.charset.startsWith('utf8') ||
    CONSOLE_MOJIBAKE.test(Buffer.from(sql, 'latin1').toString()) ||
    (sql.includes('_binary') && hasNonAsciiBinary(sql, dialect));
  if (isDamaged)
    throw new InputError(
      'The file was saved as UTF-16, probably by ">" in PowerShell, and that has changed the non-ASCII data in this statement. Dump again with mysqldump --result-file=FILE.',
    );
}

function hasNonAsciiBinary(sql: string, dialect: Statement['dialect']): boolean {
  let previous = '';
  for (const { key, text } of tokenize(sql, dialect)) {
    if (previous === '_BINARY' && NON_ASCII.test(text)) return true;
    previous = key;
  }
  return false;
}

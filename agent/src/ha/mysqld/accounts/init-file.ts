/** An init file runs before any login, in spite of super_read_only, and outside the binary log. */
import { appendFile, rm } from 'node:fs/promises';
import { OWN_DEFAULTS } from '@radondb/mysql/client';

const OPTION = '--init-file=';

/**
 * Adds statements to a start of mysqld, which reads only one init file.
 * @param file where to write them, unless `args` already name an init file
 * @returns the arguments to use instead
 */
export async function withInitStatements(
  args: readonly string[],
  statements: readonly string[],
  file: string,
): Promise<readonly string[]> {
  const named = initFileOf(args);
  const lines = [OWN_DEFAULTS, 'SET SESSION sql_log_bin=0', ...statements].map((it) =>
    it.replaceAll('\n', ' '),
  );
  try {
    const flag = named === undefined ? 'w' : 'a';
    await appendFile(named ?? file, `\n${lines.join(';\n')};\n`, { flag, mode: 0o600 });
  } catch {
    // A full disk must not keep mysqld from starting. Existing accounts stay as they are.
    return args;
  }
  return named === undefined ? [...args, `${OPTION}${file}`] : args;
}

/** The file has passwords, which must not get into a snapshot of the volume. Never rejects. */
export async function removeInitFile(args: readonly string[]): Promise<void> {
  const file = initFileOf(args);
  if (file !== undefined) await rm(file).catch(() => {});
}

function initFileOf(args: readonly string[]): string | undefined {
  return args.findLast((arg) => arg.startsWith(OPTION))?.slice(OPTION.length);
}

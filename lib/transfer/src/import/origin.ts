/** What a dump says about its source and about its own completeness. */

import { InputError, type Statement } from '@radondb/mysql/sql';

/** Lets a foreign key refer to a non-unique key, as MySQL did before 8.4 and MariaDB does. */
export const ALLOW_ANY_PARENT_KEY = '/*!80400 SET restrict_fk_on_non_standard_key = 0 */';
/** The first and last lines of `radondb dump`. The last one is also mysqldump's. */
export const DUMP_HEADER = '-- RadonDB MySQL dump';
export const DUMP_TRAILER = '-- Dump completed';
/** Marks a dump whose CREATE DATABASE and USE follow `import --database`. */
export const SINGLE_DATABASE =
  '-- This dump has one database. "radondb import --database" renames it.';

export class Origin {
  /** The database that the header names. */
  database: string | null = null;
  isSingleDatabase = false;
  /** The source is MariaDB 10.3 or later. */
  hasSequences = false;
  isPhpMyAdmin = false;
  /** It was written by `radondb dump`. */
  isOwn = false;
  #isBeforeMysql8: boolean | null = null;
  #awaitsTrailer = false;
  #awaitsCommit = false;
  #hasStatements = false;

  /** Whether utf8mb4 without a collation meant utf8mb4_general_ci at the source. */
  get hasOldDefaultCollation(): boolean {
    return this.#isBeforeMysql8 === true;
  }

  /** A tool has written this part, so its transactions only group rows and may be committed early. */
  get isGenerated(): boolean {
    return this.#awaitsTrailer || this.isPhpMyAdmin;
  }

  readComment(bytes: string, line: number): void {
    const text = Buffer.from(bytes.trimEnd(), 'latin1').toString();
    if (/^(--|#).*\r(?!\r)/.test(text))
      throw new InputError(
        'Lines end with a carriage return alone, so this comment hides the statements after it. Convert the line endings to LF or CRLF.',
        line,
      );
    if (/^-- (MySQL|MariaDB) dump \d/.test(text) || text.startsWith(DUMP_HEADER)) {
      if (this.#awaitsTrailer) throw missingTrailer(line);
      this.#awaitsTrailer = true;
      this.isSingleDatabase = false;
      this.isOwn = text.startsWith(DUMP_HEADER);
    }
    if (text.startsWith(DUMP_TRAILER)) [this.#awaitsTrailer, this.isOwn] = [false, false];
    if (text === SINGLE_DATABASE) this.isSingleDatabase = true;
    this.database = /^-- Host: .* Database: (.+)$/.exec(text)?.[1] ?? this.database;
    const [, major, minor] = /^-- Server version:?\s+(\d+)\.(\d*)/.exec(text) ?? [];
    if (text === '-- phpMyAdmin SQL Dump') this.isPhpMyAdmin = true;
    if (major === undefined) return;
    const isMariadb = /MariaDB/i.test(text);
    this.hasSequences = isMariadb && Number(major) * 100 + Number(minor) >= 1003;
    this.#isBeforeMysql8 = Number(major) < 8 || isMariadb;
  }

  readStatement({ sql, verb, tokens }: Statement): void {
    this.#hasStatements = true;
    // Without a header: mysqldump 8.0 and later write these statements with /*!50503.
    if (/^\/\*!40101 SET (NAMES|character_set_client = utf8)/.test(sql))
      this.#isBeforeMysql8 ??= true;
    if (verb === 'BEGIN' || (verb === 'START' && tokens[1]?.key === 'TRANSACTION'))
      this.#awaitsCommit = true;
    if (verb === 'COMMIT' || verb === 'ROLLBACK') this.#awaitsCommit = false;
  }

  /** @throws InputError if the input has ended early */
  assertComplete(): void {
    if (this.#awaitsTrailer) throw missingTrailer(null);
    if (!this.#hasStatements) throw new InputError('The input contains no SQL statements.');
    if (this.#awaitsCommit)
      throw new InputError(
        'The input starts a transaction and ends without COMMIT, so it is probably truncated.',
      );
  }
}

function missingTrailer(line: number | null): InputError {
  return new InputError(
    `The dump is truncated: it ends without the line "${DUMP_TRAILER}". Dump again, or append that line if you shortened the file on purpose.`,
    line,
  );
}

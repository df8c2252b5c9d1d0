/** The files of MySQL's regression tests, and the part of their SQL that an administrator runs. */
import { globSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { debianPackages } from '../support/machine/cached-programs.ts';
import { withoutStoppers } from './exceptions.ts';
import { sqlOf } from './mysqltest.ts';

const SUITES = ['innodb', 'json', 'gcol', 'parts', 'gis', 'innodb_fts'];
/** Debug builds, crashes, fuzzing and security. */
const LEFT_OUT_NAME = /debug|dbug|crash|corrupt|fuzz|secur|auth|ssl|tls|overflow|encrypt|keyring/i;
const LEFT_OUT_TEXT =
  /have_debug|debug_sync|\bdebug\s*=|expect_crash|kill_(and_restart_)?mysqld|\bfuzz/i;
const LEFT_OUT_SQL = [
  /^set\b.*\bdebug(_sync)?\s*=/is,
  // Files.
  /\b(infile|outfile|dumpfile|load_file|datafile|soname|(data|index)\s+directory)\b/i,
  /\b(discard|import)\s+(partition\s.*)?tablespace\b/is,
  // Other hosts.
  /\b(federated|connection\s*=|(create|alter)\s+server)/i,
  /^(create|alter|drop|rename|grant|revoke|set)\b.*[\w'"`]@['"`]?(?!localhost|127\.0\.0\.1)\w/is,
  // The account of the workload must stay as it is.
  /^(alter|drop|rename)\s+user\b.*\b(current_user|user\s*\()|^set\s+password\s*(=|to)/is,
  /^(revoke|grant|set\s+(password|default))\b.*\bcurrent_user\b/is,
  /^set\b.*\b(wait|interactive|net_\w+)_timeout\b/is,
  // These only wait.
  /\b(sleep|benchmark|get_lock|\w+_pos_wait|wait_for_executed_gtid_set)\s*\(/i,
  // The recurring events of a test would keep changing the source.
  /^(create|alter)\b.{0,80}\bevent\b(?!.*\bdisable\b).*\b(every\s+\S+\s+(second|minute)|enable)/is,
];

export interface TestFile {
  /** Such as `innodb/instant_add_column_basic`. */
  readonly name: string;
  /** It stands in for the schema `test`. */
  readonly schema: string;
  statements(): string[];
}

/** Downloads the tests into the tool cache on first use. */
export async function testFiles(): Promise<{ files: TestFile[]; leftOut: number }> {
  const root = join(
    await debianPackages('sid', { 'mysql-testsuite': '9.7.4-2' }),
    'usr/lib/mysql-test',
  );
  const read = (path: string, from = '') => {
    for (const folder of [root, join(root, dirname(from))]) {
      try {
        return readFileSync(join(folder, path), 'latin1');
      } catch {}
    }
    return undefined;
  };
  const paths = globSync(['t/*.test', ...SUITES.map((it) => `suite/${it}/t/*.test`)], {
    cwd: root,
  });
  const files = paths
    .filter((path) => !LEFT_OUT_NAME.test(path) && !LEFT_OUT_TEXT.test(read(path)))
    .sort()
    .map((path, index): TestFile => {
      const name = `${path.startsWith('t/') ? 'main' : path.split('/')[1]}/${basename(path, '.test')}`;
      const schema = `r${index}_${name.replaceAll(/\W/g, '_').toLowerCase()}`.slice(0, 48);
      return { name, schema, statements: () => forAdministrator(sqlOf(path, read), schema) };
    });
  return { files, leftOut: paths.length - files.length };
}

/** A query is left out unless it can have an effect. */
function forAdministrator(statements: string[], schema: string): string[] {
  const functions = statements.flatMap(
    (it) => /^create\b.{0,60}\bfunction\s+(?:\w+\.)?(\w+)/is.exec(it)?.[1] ?? [],
  );
  const hasEffect = new RegExp(
    `:=|\\b(into|update|delete${functions.map((it) => `|${it}`).join('')})\\b`,
    'i',
  );
  return withoutStoppers(statements)
    .filter((it) => !/^[\s(]*(select|with|do)\b/i.test(it) || hasEffect.test(it))
    .filter((it) => !LEFT_OUT_SQL.some((pattern) => pattern.test(it)))
    .filter((it) => !/^(call\s+mtr\.|drop\s+(database|schema)\b.*\btest`?$)/is.test(it))
    .map((it) => it.replaceAll(/(?<![\w.@$])test(?=`?\.)|(?<=^use\s+`?)test\b/gi, schema));
}

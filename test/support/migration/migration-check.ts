/** `radondb migrate check` as a user runs it, and the lines that it tells the user to paste. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parse } from 'yaml';
import { runCli } from '../../../cli/test/run-cli.ts';
import { MIGRATOR } from './migration-source.ts';

/** @param mysql `spec.mysql` of a manifest for `--file`, which is written into `folder` */
export async function migrateCheck({ host, port, tls }, folder: string, mysql?: object) {
  const args = ['migrate', 'check', '--host', host, '--port', `${port}`, '--user', MIGRATOR.user];
  // MySQL 5.7.20 has no TLS 1.2.
  if (tls !== undefined) args.push('--tls', tls);
  if (mysql !== undefined) {
    const file = join(folder, 'checked.yaml');
    const cluster = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', spec: { mysql } };
    await writeFile(file, JSON.stringify({ ...cluster, metadata: { name: 'demo' } }));
    args.push('--file', file);
  }
  const { code, out, err } = await runCli(args, { MYSQL_PWD: MIGRATOR.password });
  assert.notEqual(out, '', err);
  const blocks = [...out.matchAll(/spec\.mysql\.config:\n((?: {4}.*\n)+)/g)];
  return {
    code,
    out,
    err,
    reasons: [...out.matchAll(/^((?:error|warning) \w+):/gm)].map(([, it]) => it).sort(),
    pasted: parse(blocks.map(([, lines]) => lines).join('')) ?? {},
  };
}

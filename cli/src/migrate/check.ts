/** `migrate check`: the check that the cluster runs before its copy, from this machine. */

import { formatBytes } from '@radondb/api';
import type { SourceCheck } from '@radondb/api/agent-protocol';
import type { SourceTlsMode } from '@radondb/api/v1';
import { printable } from '@radondb/mysql/sql';
import { count } from '@radondb/runtime';
import type { Context } from '../context.ts';
import { EXIT, ExitError, UsageError } from '../exit-codes.ts';
import { readManifestText } from '../manifest-file.ts';
import { formatted, type StatusFormat } from '../output/status-format.ts';
import { plannedCluster } from './planned-cluster.ts';
import { type SelectionOptions, selectionOf } from './selection-options.ts';

export interface CheckOptions extends SelectionOptions {
  readonly host: string;
  readonly port: string;
  readonly user: string;
  readonly passwordFile?: string;
  readonly tls: SourceTlsMode;
  readonly caFile?: string;
  readonly file?: string;
  readonly to?: '9.7' | '8.4';
  readonly output: StatusFormat;
}

export async function runCheck({ env, terminal }: Context, options: CheckOptions): Promise<void> {
  const { host, user, tls: mode, passwordFile, caFile } = options;
  const port = Number(options.port);
  if (!Number.isInteger(port) || port < 1 || port > 65_535)
    throw new UsageError(`--port must be 1 to 65535, not ${options.port}`);
  if (mode.startsWith('Verify') !== (caFile !== undefined))
    throw new UsageError('--ca-file and --tls VerifyCA or VerifyIdentity require each other');
  const schemas = selectionOf(options);
  const password =
    passwordFile === undefined
      ? env['MYSQL_PWD']
      : (await readManifestText(passwordFile)).replace(/\r?\n$/u, '');
  if (password === undefined)
    throw new UsageError('The password is missing: use --password-file, or set MYSQL_PWD');
  const ca = caFile === undefined ? undefined : await readManifestText(caFile);
  const target = await plannedCluster(options);
  const { checkSource } = await import('@radondb/migration/check');
  const source = { host, port, user, password, tls: { mode, ca } };
  const check = await checkSource(source, { ...target, ...(schemas && { schemas }) });
  terminal.out(formatted(options.output, check, () => checkLines(check)));
  if (options.file === undefined && check.findings.some(({ config }) => config))
    terminal.err(
      'The settings were compared with those of a cluster without spec.mysql.config. Add the lines to its manifest, and check again with --file.\n',
    );
  if (check.findings.some(({ severity }) => severity === 'error')) throw new ExitError(EXIT.failed);
}

export function checkLines({ version, tables, bytes, findings }: SourceCheck): readonly string[] {
  const errors = findings.filter(({ severity }) => severity === 'error').length;
  const size = `MySQL ${version}: ${count(tables, 'table')}, about ${formatBytes(bytes)}`;
  const lines = [
    ...(version === '' ? [] : [size, '']),
    ...findings.flatMap(({ severity, reason, message, fix }) => [
      `${severity} ${reason}: ${message}`,
      ...fix.split('\n').map((line) => `  ${line}`),
      '',
    ]),
    errors === 0
      ? `The source can be migrated (${count(findings.length, 'warning')}).`
      : `The source cannot be migrated yet: correct ${count(errors, 'error')}.`,
  ];
  return lines.map(printable);
}

/** Follows printed advice as a user does who pastes it into another terminal. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';

const BIN = join(import.meta.dirname, '../../../bin');

/** The first command in quotation marks, or from a colon to the end of its line. */
export function firstCommand(text: string): string {
  const [, quoted, rest] =
    /"((?:kubectl|radondb) [^"]*)"|: +((?:kubectl|radondb) .*)/.exec(text) ?? [];
  return quoted ?? rest ?? assert.fail(`No command in: ${text}`);
}

/**
 * Runs a line in a shell whose default data folder and Kubernetes context lead nowhere.
 * @param folder a temporary folder
 */
export async function paste(line: string, folder: string, more: NodeJS.ProcessEnv = {}) {
  const KUBECONFIG = join(folder, 'no-kubeconfig');
  writeFileSync(KUBECONFIG, 'apiVersion: v1\nkind: Config\ncurrent-context: nowhere\n');
  const env = {
    ...process.env,
    KUBECONFIG,
    KUBECACHEDIR: join(folder, 'kube-cache'),
    XDG_DATA_HOME: join(folder, 'no-data'),
    RADONDB_DATA: '',
    RADONDB_MYSQL_SOURCES: 'none',
    ...more,
    PATH: [BIN, more['PATH'], process.env['PATH']].filter(Boolean).join(delimiter),
  };
  return await new Promise<{ code: unknown; out: string; err: string }>((resolve) => {
    execFile('sh', ['-c', line], { env }, (error, out, err) =>
      resolve({ code: error?.code ?? (error ? -1 : 0), out, err }),
    );
  });
}

/**
 * The accounts that each member creates for itself when mysqld starts. An init file runs in spite
 * of super_read_only and outside the binary log, so this also works on a standby and after a restore.
 */
import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import { definerAccountStatements } from '@radondb/mysql/accounts';
import type { AgentCredentials } from '../config/agent-config.ts';
import { exporterAccountStatements } from '../config/exporter-account.ts';
import { applierAccountStatements } from './applier-account.ts';
import { binlogAccountStatements } from './binlog-account.ts';
import { protectionStatements } from './internal-accounts.ts';
import { probeAccountStatements } from './probe-account.ts';
import { DROP_UNDO_TABLES } from './undo-tables.ts';
import { verifyAccountStatements } from './verify-account.ts';

const INIT_FILE = '--init-file=';

/**
 * Adds the creation of the accounts to a start of mysqld, which reads only one init file.
 * @param folder where to write the init file, unless `args` already name one
 * @returns the arguments to use instead
 */
export async function withLocalAccounts(
  args: readonly string[],
  { agent, exporter, replication }: AgentCredentials,
  folder: string,
): Promise<readonly string[]> {
  const named = args.findLast((arg) => arg.startsWith(INIT_FILE))?.slice(INIT_FILE.length);
  const file = named ?? join(folder, 'accounts.sql');
  const statements = [
    'SET SESSION sql_log_bin=0, transaction_read_only=0',
    ...(exporter === undefined ? [] : exporterAccountStatements(exporter)),
    ...definerAccountStatements(agent.password),
    ...verifyAccountStatements(agent.password),
    ...probeAccountStatements(agent.password),
    ...binlogAccountStatements(agent.password),
    ...applierAccountStatements(agent.password),
    ...protectionStatements(replication.user),
    ...DROP_UNDO_TABLES,
  ];
  try {
    await appendFile(file, `\n${statements.join(';\n')};\n`, { mode: 0o600 });
  } catch {
    // A full disk must not keep mysqld from starting. Existing accounts stay as they are.
    return args;
  }
  return named === undefined ? [...args, `${INIT_FILE}${file}`] : args;
}

/**
 * The accounts that each member creates for itself when mysqld starts. An init file runs in spite
 * of super_read_only and outside the binary log, so this also works on a standby and after a restore.
 */
import { join } from 'node:path';
import { definerAccountStatements } from '@radondb/mysql/accounts';
import type { AgentCredentials } from '../../../config/agent-config.ts';
import { exporterAccountStatements } from '../../../config/exporter-account.ts';
import { withInitStatements } from './init-file.ts';
import { protectionStatements } from './internal-accounts.ts';
import { passwordResetStatements } from './password-reset.ts';
import { probeAccountStatements } from './probe-account.ts';

/**
 * Adds the creation of the accounts to a start of mysqld, which reads only one init file.
 * @param folder where to write the init file, unless `args` already name one
 * @returns the arguments to use instead
 */
export async function withLocalAccounts(
  args: readonly string[],
  credentials: AgentCredentials,
  folder: string,
  featureStatements: readonly string[],
): Promise<readonly string[]> {
  const { agent, exporter, replication } = credentials;
  const statements = [
    ...passwordResetStatements(credentials),
    ...(exporter === undefined ? [] : exporterAccountStatements(exporter)),
    ...definerAccountStatements(agent.password),
    ...probeAccountStatements(agent.password),
    ...featureStatements,
    ...protectionStatements(replication.user),
  ];
  return await withInitStatements(args, statements, join(folder, 'accounts.sql'));
}

import { runCutOver } from '@radondb/migration/accounts';
import { nameList } from '@radondb/runtime';
import type { Needs } from '../context.ts';

/** Each statement waits for its acknowledgements, like the barrier before it. */
const STATEMENT_MS = 20_000;

/**
 * On the first primary of a migrated cluster, before it opens (M3). The cutover cannot be undone,
 * so a statement that MySQL refuses is reported and does not keep the cluster closed.
 */
export async function importChangedAccounts(
  context: Needs<'cluster' | 'findings' | 'server'>,
  signal: AbortSignal,
): Promise<void> {
  const { cluster, server } = context;
  const use = { what: 'import accounts', deadlineMs: STATEMENT_MS, signal };
  const failures = await runCutOver(cluster.state.site?.cutOver?.accountStatements ?? [], (it) =>
    server.sql.write(use, (session) => session.execute(it)),
  );
  if (failures.length === 0) return;
  context.findings.report({
    type: 'AccountsMigrated',
    status: 'False',
    reason: 'AccountImportFailed',
    message: `These accounts had changed on the source and could not be updated at the cutover: ${nameList(failures)}. Declare each with a MysqlUser.`,
  });
}

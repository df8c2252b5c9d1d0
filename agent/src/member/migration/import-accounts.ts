import { MysqlStatementError } from '@radondb/mysql/client';
import { type MemberContext, report } from '../context.ts';

/** Each statement waits for its acknowledgements, like the barrier before it. */
const STATEMENT_MS = 20_000;

/**
 * On the first primary of a migrated cluster, before it opens (M3). The cutover cannot be undone,
 * so a statement that MySQL refuses is reported and does not keep the cluster closed.
 */
export async function importChangedAccounts(
  context: MemberContext,
  signal: AbortSignal,
): Promise<void> {
  const { cluster, server } = context;
  const use = { what: 'import accounts', deadlineMs: STATEMENT_MS, signal };
  for (const statement of cluster.state.site?.cutOver?.accountStatements ?? []) {
    try {
      await server.sql.write(use, (session) => session.execute(statement));
    } catch (error) {
      if (!(error instanceof MysqlStatementError)) throw error;
      report(context, {
        type: 'AccountsMigrated',
        status: 'False',
        reason: 'AccountImportFailed',
        message: `an account that had changed on the source could not be updated at the cutover (${error.message}). Declare it with a MysqlUser`,
      });
    }
  }
}

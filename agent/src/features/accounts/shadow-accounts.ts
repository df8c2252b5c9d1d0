/** Drops the accounts that could lock out an internal one. */
import { describeAccount } from '@radondb/mysql/accounts';
import { nameList, tickOrThrow } from '@radondb/runtime';
import { dropShadows, inspectAccounts } from '../../ha/mysqld/accounts/shadow-accounts.ts';
import type { BackgroundTask } from '../../tasks/task.ts';

const INTERVAL_MS = 1_000;
const QUERY_MS = 30_000;
const REPORTED_FOR_MS = 3_600_000;

export const shadowAccounts: BackgroundTask = {
  name: 'shadow-accounts',
  runsOn: 'primary',
  async run(signal, { credentials, sql, clock, log, setFindings }) {
    const use = { what: 'drop accounts with reserved names', deadlineMs: QUERY_MS, signal };
    const { user } = credentials.replication;
    let reportEndsMs = 0;
    for (;;) {
      await tickOrThrow(INTERVAL_MS, signal);
      if (clock.monotonicMs() > reportEndsMs) setFindings([]);
      const { shadows } = await sql.use(use, (session) => inspectAccounts(session, user));
      if (shadows.length === 0) continue;
      const accounts = shadows.map(describeAccount);
      log.warn({ accounts }, 'dropping accounts with reserved names');
      // If the replicas are locked out already, this waits, and `endLoginDeadlock` ends the epoch.
      await sql.use({ ...use, keep: false }, async (session) => {
        await session.execute("SET SESSION sql_log_bin=1, gtid_next='AUTOMATIC'");
        await session.execute(dropShadows(shadows, user));
      });
      const message = `Dropped ${nameList(accounts)} at ${new Date(clock.unixMs()).toISOString()}. An anonymous account, or one with a user name of the operator, can lock out replicas and backups.`;
      setFindings([{ type: 'AccountsDropped', status: 'True', reason: 'ReservedName', message }]);
      reportEndsMs = clock.monotonicMs() + REPORTED_FOR_MS;
    }
  },
};

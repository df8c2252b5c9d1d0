/** Reports the accounts of restored data that can log in, and that no MysqlUser has taken over. */
import { setTimeout as sleep } from 'node:timers/promises';
import { describeAccount, isUnclaimed, listAccounts } from '@radondb/mysql/accounts';
import { aborted, nameList } from '@radondb/runtime';
import type { BackgroundTask } from './task.ts';

const INTERVAL_MS = 5_000;
const QUERY_MS = 30_000;

export const unclaimedAccounts: BackgroundTask = {
  name: 'unclaimed-accounts',
  runsOn: 'primary',
  async run(signal, { sql, setFindings }) {
    const use = { what: 'find accounts without a MysqlUser', deadlineMs: QUERY_MS, signal };
    for (; ; await sleep(INTERVAL_MS, undefined, { signal })) {
      const unclaimed = (await sql.use(use, listAccounts)).filter(({ mark }) => isUnclaimed(mark));
      const names = unclaimed
        .filter(({ locked, mark }) => !locked && mark?.retained !== true)
        .map(({ name, mark }) => `${describeAccount(name)} (${mark?.owner})`);
      const finding = {
        type: 'AccountsUnclaimed',
        status: 'True',
        reason: 'MysqlUserMissing',
        message: `These restored accounts have no MysqlUser, and accept their passwords from the restored data: ${nameList(names)}. Create a MysqlUser for each in the namespace that is shown. To drop an account, then delete its MysqlUser.`,
      } as const;
      setFindings(names.length === 0 ? [] : [finding]);
      // Only a restore adds such accounts, and it restarts the agent.
      if (unclaimed.length === 0) return await aborted(signal);
    }
  },
};

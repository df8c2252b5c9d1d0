/** MysqlUser accounts, the application account, and the end of withdrawn access. */

import { refuseExpired } from '@radondb/mysql/accounts';
import type { Feature } from '../../feature.ts';
import { applicationPassword, reloadApplicationSecret } from './application-password.ts';
import { expiredAccounts } from './expired-accounts.ts';
import { accountHandlers } from './handlers.ts';
import { shadowAccounts } from './shadow-accounts.ts';
import { withdrawnSessions } from './withdrawn-sessions.ts';

export const accounts: Feature = {
  tasks: [
    withdrawnSessions(),
    ...expiredAccounts(),
    shadowAccounts,
    reloadApplicationSecret,
    applicationPassword,
  ],
  // An account can have expired while this member was down. A task repeats this check.
  async beforeClients({ sql, log }) {
    const rows = (query: string) => sql.rows('refuse expired accounts', query);
    await refuseExpired({ rows }, Date.now()).catch((error: unknown) =>
      log.warn({ error }, 'cannot check for expired accounts'),
    );
  },
  create: ({ context }) => ({ handlers: accountHandlers(context) }),
};

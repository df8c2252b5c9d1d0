/** The endpoints through which the controller manages MysqlUser and MysqlDatabase objects. */
import { Accounts, checkPassword, readMarkedAccounts } from '@radondb/mysql/accounts';
import { requireOpenPrimary, staysReadOnly } from '../../ha/member/roles.ts';
import { lackingGtids, policyGaps } from '../../ha/member/site/policy-gaps.ts';
import type { SiteContext } from '../../ha/member/site/state.ts';
import { unprotectedMembers } from '../../ha/member/site/unprotected.ts';
import { ownUsersOf } from '../../ha/mysqld/accounts/internal-accounts.ts';
import type { AgentHandlers } from '../../http/agent-api.ts';

export function accountHandlers(context: SiteContext): AgentHandlers {
  const { config, credentials, server, clock, log } = context;
  const accounts = new Accounts({
    write: (options, work) => server.sql.write(options, work),
    ownUsers: ownUsersOf(credentials),
    onSessionsEnded: (n) => context.disconnections.record('agent', 'AccessWithdrawn', n),
    isReadOnly: () => staysReadOnly(context),
    unprotected: () => unprotectedMembers(context),
    policyGaps: () => policyGaps(context),
    lacking: (gtids) => lackingGtids(context, gtids),
    inheritsCollation: config.inheritsCollation === true,
    get applicationUser() {
      return credentials.application.user;
    },
    ...{ clock, log },
  });
  return {
    accounts: async (request, { signal }) => {
      requireOpenPrimary(context);
      return await accounts.apply(request, signal);
    },
    markedAccounts: async (_request, { signal }) => {
      requireOpenPrimary(context);
      const use = { what: 'list the accounts', deadlineMs: 5_000, signal };
      return await server.sql.write(use, readMarkedAccounts);
    },
    checkPassword: (request, { signal }) =>
      server.sql.write({ what: 'compare a password', deadlineMs: 5_000, signal }, (session) =>
        checkPassword(session, request),
      ),
  };
}

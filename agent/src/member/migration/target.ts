/** This member's side of a migration, as the check, the copy and the comparison need it. */
import { readFile } from 'node:fs/promises';
import { wholeNumber } from '@radondb/api/my-cnf';
import type { ServerLogin } from '@radondb/mysql/client';
import { replicaAccounts } from '../../mysqld/replica-accounts.ts';
import { linkUser } from '../../site-ports.ts';
import type { MemberContext } from '../context.ts';

export function targetLogin({ config, credentials }: MemberContext): ServerLogin {
  return { ...config.listen.admin, ...credentials.agent, tls: { mode: 'Required' } };
}

export async function targetFacts({ config, credentials }: MemberContext, series: string) {
  const { agent, replication, application } = credentials;
  const myCnf = await readFile(config.mysqld.configFile, 'utf8');
  const folds = wholeNumber(/^lower_case_table_names = (.*)$/mu.exec(myCnf)?.[1] ?? '0');
  return {
    series,
    lowerCaseTableNames: Number(folds) === 0 ? 0 : 1,
    reservedUsers: [
      agent.user,
      application.user,
      replication.user,
      linkUser(replication),
      ...replicaAccounts(replication.user),
    ],
  } as const;
}

/** This member's side of a migration, as the check, the copy and the comparison need it. */

import { readFile } from 'node:fs/promises';
import type { ServerLogin } from '@radondb/mysql/client';
import type { Needs } from '../../ha/member/context.ts';
import { replicaAccounts } from '../../ha/mysqld/accounts/replica-accounts.ts';
import { linkUser } from '../../ha/site-ports.ts';
import { builtInCharacterSet } from './built-in-character-set.ts';
import type { MigrationContext } from './state.ts';

export function targetLogin({ config, credentials }: Needs<'config' | 'credentials'>): ServerLogin {
  return { ...config.listen.admin, ...credentials.agent, tls: { mode: 'Required' } };
}

export async function targetFacts(
  {
    config,
    credentials,
    migration,
  }: Pick<MigrationContext, 'config' | 'credentials' | 'migration'>,
  series: string,
) {
  const { agent, replication, application } = credentials;
  const myCnf = await readFile(config.mysqld.configFile, 'utf8');
  const lines = [...myCnf.matchAll(/^(\w+) = (.*)$/gmu)];
  return {
    series,
    classicHashing: config.classicHashing === true,
    schemas: migration.settings?.schemas,
    config: {
      character_set_server: await builtInCharacterSet(config),
      ...Object.fromEntries(lines.map(([, name = '', value = '']) => [name, value])),
    },
    // mysqld inherits the agent's environment.
    systemTimeZone: new Intl.DateTimeFormat().resolvedOptions().timeZone,
    reservedUsers: [
      agent.user,
      application.user,
      replication.user,
      linkUser(replication),
      ...replicaAccounts(replication.user),
    ],
  } as const;
}

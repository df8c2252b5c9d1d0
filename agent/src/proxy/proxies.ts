/** A member's two proxies: one to the primary, one to the replicas. */
import { readFile } from 'node:fs/promises';
import type { Disconnections, HostRestrictions, KnownAccounts, RouteTable } from '@radondb/proxy';
import { createProxy, type TcpProxy } from '@radondb/proxy';
import type { EventLog } from '@radondb/runtime';
import type { AgentConfig, AgentCredentials } from '../config/agent-config.ts';
import { mysqlTlsPaths } from '../mysqld/tls-paths.ts';

export type Proxies = Readonly<Record<'primary' | 'replicas', TcpProxy>>;

export async function startProxies(
  parts: {
    config: AgentConfig;
    credentials: AgentCredentials;
    log: EventLog;
    disconnections: Disconnections;
  },
  { routes, hosts }: { routes: RouteTable; hosts: HostRestrictions },
): Promise<Proxies> {
  const { config, credentials, log, disconnections } = parts;
  // The passwords of all other accounts are known by their hashes only.
  const accounts: KnownAccounts = {
    passwordOf: async (name) =>
      name === credentials.application.user ? credentials.application.password : null,
    authority: async () => await readFile(mysqlTlsPaths(config.tls).caFile, 'utf8'),
  };
  const { primaryProxy, replicasProxy } = config.listen;
  const shared = { routes, hosts, log, accounts, disconnections };
  const primary = createProxy({ ...shared, listen: primaryProxy, kind: 'primary' });
  const replicas = createProxy({ ...shared, listen: replicasProxy, kind: 'replicas' });
  await Promise.all([primary.start(), replicas.start()]);
  return { primary, replicas };
}

/**
 * TLS termination for `spec.routing.proxy`. In a local cluster, the two endpoints replace the proxy
 * Deployment.
 */
import { isDeepStrictEqual } from 'node:util';
import type { PeerClient, TlsMaterial } from '@radondb/agent-client';
import { MEMBER_PORTS, type MysqlCluster, primaryServiceName } from '@radondb/api';
import type { SessionFinder, Termination } from '@radondb/proxy';

export interface LocalTermination {
  /** The settings for a new connection, or null if TLS passes through to mysqld. */
  readonly current: () => Termination | null;
  /** It also works while TLS passes through. */
  readonly sessions: SessionFinder;
  /**
   * Null disables termination. Open sessions keep the last certificates, so that they can still
   * move to another member.
   */
  use(tls: TlsMaterial | null): void;
}

export function localTermination(
  { metadata }: MysqlCluster,
  client: PeerClient,
  addressOf: (member: string) => string,
): LocalTermination {
  let material: TlsMaterial;
  let isEnabled = false;
  const peer = (name: string) => ({ name, host: addressOf(name), apiPort: MEMBER_PORTS.api });
  const termination: Termination = {
    tls: () => material,
    serverName: `${primaryServiceName(metadata.name)}.${metadata.namespace ?? 'default'}.svc`,
    inspect: (member, ids) => client.inspectSessions(peer(member), { ids }),
    locate: (member, id) => client.locateSession(peer(member), { id }),
  };
  return {
    current: () => (isEnabled ? termination : null),
    sessions: termination,
    use: (tls) => {
      isEnabled = tls !== null;
      if (tls !== null && !isDeepStrictEqual(tls, material)) material = tls;
    },
  };
}

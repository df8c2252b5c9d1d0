/**
 * What a proxy needs of this package. It imports no schema, so that a member's proxy thread stays
 * small.
 */
export * from './host-pattern.ts';
export { TLS_FILES } from './tls.ts';

/**
 * The port on which a member connects the proxies of others to its mysqld from a neutral address.
 */
export const RELAY_PORT = 6448;

/** The `activeSite` of a cluster that is migrating. */
export const MIGRATION_SOURCE = 'the migration source';

export const MAX_INSPECTED_SESSIONS = 1_000;

/** Why an agent or a proxy closes client sessions. The keys are the `reason` label of a metric. */
export const DISCONNECTION_CAUSES = Object.freeze({
  Failover: 'another primary is being elected',
  Switchover: 'the primary is switching over',
  QuorumLost: 'the primary lost contact with the other members',
  Promotion: 'the replica is being promoted',
  Fenced: 'the member was fenced manually',
  Rebuild: 'the member is being rebuilt',
  Shutdown: 'the member is shutting down',
  MysqldExited: 'mysqld exited or was restarted',
  BlockedReplication: 'their locks blocked replication',
  AccessWithdrawn: 'their account was locked, was dropped or lost privileges',
  ReadOnly: 'they could still have written when the cluster became read-only',
  DiskFull: 'they were filling the disk, or kept writing when it was full',
  MemoryLimit: 'they were about to exhaust the memory of the member',
  ReplicaLagging: 'their replica exceeded spec.ha.maxLag',
  ReplicaAvailable: 'they were reading from the primary, and a replica is available again',
  ServerUnavailable: 'their server lost its role or stopped responding',
  ServerConnectionLost: 'the connection to their server failed',
  ClientUnreachable: 'their client stopped responding to TCP packets',
  HostRestriction: 'an account got a host restriction that excludes their address',
});

export type DisconnectionReason = keyof typeof DISCONNECTION_CAUSES;

/** Whether sessions are expected to close for this reason, so that it is no warning. */
export function isPlannedDisconnection(reason: string): boolean {
  const access = ['AccessWithdrawn', 'HostRestriction', 'ReadOnly'];
  const routing = ['Switchover', 'Shutdown', 'Fenced', 'Promotion', 'ReplicaAvailable'];
  return [...routing, ...access].includes(reason);
}

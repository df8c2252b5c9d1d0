/**
 * What an agent can read and do. Agents of different versions run in one cluster, so a new log
 * entry or format is used only when every member has reported the capability for it.
 */

/** Every agent has these, including one that reports no capabilities. This list never changes. */
const BASE_CAPABILITIES = ['cluster-log-v1'] as const;

/** What this version of the agent reports. Add a name for each new format; never remove one. */
export const CAPABILITIES = [
  ...BASE_CAPABILITIES,
  'cluster-log-v2',
  'migration-v1',
  'source-watch-v1',
  'logs-v1',
  'roles-v1',
  'load-v1',
  'verify-v1',
  'verify-site-v1',
  'upgrade-v1',
  'backup-format-v2',
  'account-sweep-v1',
  'protected-accounts-v1',
  'application-secret-v1',
  /** Accepts the next or the previous password of that Secret too. */
  'application-secret-v2',
  'host-restrictions-v1',
  'migration-schemas-v1',
  'migration-verify-load-v1',
  'binlog-endpoint-v1',
  'read-only-v1',
  'no-ops-v1',
  'blocking-sessions-v1',
  'read-fallback-v1',
  /** Answers a proxy outside the members, and lets its sessions leave before planned work. */
  'proxy-v1',
  'health-stream-v1',
  'classic-hashing-v1',
  /** Lets a standby site clone a replica. */
  'site-donor-v1',
  /** Ends the access of an account at the time of its policy. */
  'account-expiry-v1',
  /** Logs every statement of an account whose policy asks for it. */
  'account-audit-v1',
  /** Clones the primary for a rebuild that `isNumberingRepair`. */
  'numbering-repair-v1',
] as const;

export type Capability = (typeof CAPABILITIES)[number];

/** The first release that reports this is the oldest one that the operator supports. */
export const OLDEST_SUPPORTED: Capability = 'account-expiry-v1';

/**
 * The members that are not known to have a capability. It may be used when the result is empty.
 *
 * @param reportOf a member's latest report or health; a member without one counts as lacking
 */
export function membersLacking(
  capability: Capability,
  members: Iterable<string>,
  reportOf: (member: string) => { readonly capabilities?: readonly string[] } | null | undefined,
): readonly string[] {
  // A failover must not wait for a report from the member that failed.
  if (BASE_CAPABILITIES.some((base) => base === capability)) return [];
  return [...new Set(members)].filter(
    (name) => !reportOf(name)?.capabilities?.includes(capability),
  );
}

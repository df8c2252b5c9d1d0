import type { ConditionType } from './condition-types.ts';

/** The reasons are a stable API. Each comment begins with the conditions that use the reason. */
export const CONDITION_REASONS = Object.freeze({
  /** Ready: every member is up. */
  allMembersReady: 'AllMembersReady',
  /** Ready, Reconciling: some members are not up yet. */
  membersNotReady: 'MembersNotReady',
  /** Ready, Reconciling: the voters are not yet the declared members. */
  membershipChanging: 'MembershipChanging',
  /** Reconciling, Stalled: nothing to report. */
  upToDate: 'UpToDate',
  /** Stalled: no manual action is required. */
  progressing: 'Progressing',
  /** Stalled: the spec is invalid, and the last valid one stays in effect. */
  invalidSpec: 'InvalidSpec',
  /** Stalled, ConfigApplied: mysqld rejected the settings; the last good ones stay in use. */
  settingsRejected: 'SettingsRejected',
  /** Stalled, Ready, Redundant, Available: a member refuses the logins of clients or replicas. */
  loginsRefused: 'LoginsRefused',
  /** Stalled: a member has failed and cannot recover automatically. */
  memberFailed: 'MemberFailed',
  /** Stalled: no primary can be elected until the user acts. */
  electionBlocked: 'ElectionBlocked',
  /** Available: the primary accepts clients. */
  primaryOpen: 'PrimaryOpen',
  /** Available: this site is a standby, which serves reads and refuses writes. */
  standby: 'Standby',
  /** Ready, Reconciling: spec.sites names another active site than the members do. */
  siteSwitchPending: 'SiteSwitchPending',
  /** Available: no member has answered. */
  noMemberAnswers: 'NoMemberAnswers',
  /** Available: the first primary is not chosen yet. */
  starting: 'Starting',
  /** Available: fewer voters than a majority answer. */
  noQuorum: 'NoQuorum',
  /** Available: another primary is being chosen or promoted. */
  failoverInProgress: 'FailoverInProgress',
  /** Available: no commit can finish, for example because too few members acknowledge it. */
  commitsHang: 'CommitsHang',
  /** Available: the primary does not respond, and a failover would not help or is disabled. */
  primaryStalled: 'PrimaryStalled',
  diskSaturated: 'DiskSaturated',
  /** Available: the primary takes no writes because its disk is full. */
  diskFull: 'DiskFull',
  /** Available: the primary does not answer or has fenced itself. A failover should follow. */
  primaryNotServing: 'PrimaryNotServing',
  /** Redundant: enough voters to lose one. */
  canLoseOne: 'CanLoseOne',
  /** Redundant: a cluster of one or two voters cannot tolerate a loss. */
  tooFewMembers: 'TooFewMembers',
  /** Redundant: so many voters are unavailable that another loss would stop writes. */
  votersMissing: 'VotersMissing',
  /** Redundant: the volume of a voter hangs, fails or is read-only. */
  diskUnhealthy: 'DiskUnhealthy',
  /** ReplicationHealthy: all replicas follow. */
  allFollowing: 'AllFollowing',
  /** ReplicationHealthy: one member, nothing to replicate. */
  singleMember: 'SingleMember',
  /** ReplicationHealthy: some replica does not follow. */
  notFollowing: 'NotFollowing',
  /** ReplicationHealthy: some replica's replication threads have stopped with an error. */
  replicationError: 'ReplicationError',
  /** Ready, Redundant: a replica's applier has stopped at an error, so it cannot be promoted. */
  applierStopped: 'ApplierStopped',
  /** ReplicationHealthy: a replica is further behind the primary than spec.ha.maxLag. */
  replicaLagging: 'ReplicaLagging',
  /** ReplicationHealthy: some member has transactions that the cluster does not have. */
  errantTransactions: 'ErrantTransactions',
});

/** Whether the condition of this type is True. */
export function isTrue(
  cluster: {
    readonly status?: {
      readonly conditions?: readonly { readonly type: string; readonly status: string }[];
    };
  },
  type: ConditionType,
): boolean {
  return (
    cluster.status?.conditions?.some((it) => it.type === type && it.status === 'True') ?? false
  );
}

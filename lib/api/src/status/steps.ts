/** What `radondb explain` and the status page say for each step of a change of primary. */
const STEPS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    clientsLeft: 'proxies paused new statements and waited for running ones',
    shut: 'old primary disconnected its clients',
    quiet: 'old primary has no unacknowledged commits',
    readOnly: 'old primary enabled super_read_only',
    targetHasAll: 'new primary caught up',
    standbyHasAll: 'standby site caught up',
    stopped: 'cluster was stopped on request',
    electionBegun: 'first election started',
    earlierEpochs: 'earlier attempts to promote a member failed',
    revoked: 'new epoch started',
    fenced: 'member blocked client writes',
    receiverStopped: 'member stopped its replication receiver',
    durable: 'member saved its promise to disk',
    elected: 'quorum elected the new primary',
    drained: 'new primary applied its relay log',
    applierStopped: 'new primary stopped its replication applier',
    recorded: 'new primary saved its role to disk',
    semiSync: 'new primary configured semi-synchronous replication',
    binlogBegun: 'new primary rotated its binlog',
    prepared: 'new primary disabled super_read_only',
    barrier: 'new primary committed its first transaction',
    opened: 'new primary accepts clients',
    stable: 'writes are stable',
  }),
);

/** A step that only a newer agent knows keeps its name. */
export function describeStep(name: string): string {
  return STEPS.get(name) ?? name;
}

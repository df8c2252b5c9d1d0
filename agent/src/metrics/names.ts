/** What `ServerMetrics` reads from mysqld and its volume, beside MySQL's own variables. */
export const SERVER_METRICS = Object.freeze({
  mysqlUp: ['mysql_up', '1 if mysqld answered this scrape within 3 s.'],
  binlogFiles: ['mysql_binlog_files', 'Number of binlog files.'],
  binlogBytes: ['mysql_binlog_size_bytes', 'Total size of the binlog files.'],
  oldestTransaction: [
    'radondb_mysqld_oldest_transaction_seconds',
    'Age of the oldest open InnoDB transaction; 0 if there is none.',
  ],
  historyLength: [
    'radondb_mysqld_history_list_length',
    'Committed transactions whose undo logs InnoDB has not purged yet.',
  ],
  deadlocks: ['radondb_mysqld_deadlocks_total', 'InnoDB deadlocks since mysqld started.'],
  volumeCapacity: ['radondb_volume_capacity_bytes', 'Size of the file system that holds the data.'],
  volumeAvailable: [
    'radondb_volume_available_bytes',
    'Free space of the file system that holds the data.',
  ],
  volumeOnNodeDisk: [
    'radondb_volume_on_node_disk',
    'Whether the data shares a file system with the kubelet, which evicts pods before it is full.',
  ],
  certificateExpiry: [
    'radondb_certificate_expiry_timestamp_seconds',
    'Expiry time of the certificate that this member has from the CA of the operator.',
  ],
  linkCertificateExpiry: [
    'radondb_link_certificate_expiry_timestamp_seconds',
    'Expiry time of the certificate for the link to the other site.',
  ],
} satisfies Record<string, readonly [name: string, help: string]>);

/** Every metric of the agent: its name, and what it says. Units are Prometheus' base units. */
export const METRICS = Object.freeze({
  epoch: ['radondb_epoch', 'Current epoch in the cluster log of this member.'],
  promise: ['radondb_promised_epoch', 'Highest epoch that this member has promised.'],
  primary: ['radondb_primary', '1 on the primary, 0 elsewhere.'],
  open: ['radondb_open', '1 while the primary of the current epoch accepts clients.'],
  fenced: ['radondb_fenced', '1 while client connections to this member are blocked.'],
  amnesiac: [
    'radondb_amnesiac',
    '1 while this member may have lost transactions that it acknowledged.',
  ],
  errant: ['radondb_errant', '1 while this member has errant transactions.'],
  finding: [
    'radondb_finding',
    '1 while this member reports a problem, by condition type and reason.',
  ],
  commitsHang: [
    'radondb_commits_hang',
    '1 while no commit has been able to finish on this primary for 10 s.',
  ],
  commitLatency: [
    'radondb_commit_latency_seconds',
    'Estimated duration of a commit on this primary: two syncs, the flow control delay and the wait for acknowledgements.',
  ],
  syncLatency: [
    'radondb_disk_sync_latency_seconds',
    'Median duration of the last five test syncs on the volume of this member.',
  ],
  voters: ['radondb_voters', 'Members that vote and acknowledge.'],
  acknowledgementsRequired: [
    'radondb_acknowledgements_required',
    'Number of replica acknowledgements that a commit waits for.',
  ],
  raftTerm: ['radondb_raft_term', 'Raft term.'],
  raftCommit: ['radondb_raft_commit_index', 'Index of the last committed entry.'],
  raftApplied: ['radondb_raft_applied_index', 'Index of the last applied entry.'],
  raftLeader: ['radondb_raft_leader', '1 on the raft leader, 0 elsewhere.'],
  raftLeaderChanges: [
    'radondb_raft_leader_changes_total',
    'Changes of the raft leader that this member has seen.',
  ],
  fsync: ['radondb_raft_fsync_seconds', 'Quantiles of the time to sync the raft log to disk.'],
  failovers: ['radondb_failovers_total', 'Completed changes of primary, by kind.'],
  lastFailover: [
    'radondb_last_failover_seconds',
    'The write outage of the latest change of primary.',
  ],
  lease: [
    'radondb_lease_remaining_seconds',
    'Time until the primary fences itself unless it hears a raft leader.',
  ],
  unsafeCommits: [
    'radondb_semi_sync_unsafe_commits_total',
    'Commits that no replica acknowledged. Any increase means that acknowledged writes can be lost.',
  ],
  acknowledgements: [
    'radondb_semi_sync_acknowledged_commits_total',
    'Commits that were acknowledged by replicas.',
  ],
  lag: ['radondb_replica_lag_seconds', 'Replication lag behind the primary.'],
  excessLag: [
    'radondb_replica_excess_lag_seconds',
    'Replication lag of a delayed reader beyond its delay.',
  ],
  backlog: [
    'radondb_replica_backlog_transactions',
    'Transactions that this voter has received and not yet applied.',
  ],
  catchUp: [
    'radondb_replica_catch_up_seconds',
    'Estimated time for this voter to apply the transactions that it has received.',
  ],
  throttleDelay: [
    'radondb_flow_control_delay_seconds',
    'Delay that flow control adds to each group commit; 0 while writes are not throttled.',
  ],
  receiver: [
    'radondb_receiver_running',
    '1 while the replication receiver (I/O) thread is running.',
  ],
  applier: ['radondb_applier_running', '1 while the replication applier (SQL) thread is running.'],
  connections: ['radondb_mysqld_connections', 'Client connections to mysqld.'],
  mysqldUp: ['radondb_mysqld_up', '1 while mysqld answers its agent.'],
  mysqldRestarts: ['radondb_mysqld_restarts_total', 'Restarts of mysqld since the agent started.'],
  pauses: [
    'radondb_primary_pauses_total',
    'Times that the primary paused mysqld because its lease had expired.',
  ],
  kills: ['radondb_mysqld_kills_total', 'Times that the agent killed mysqld, by reason.'],
  repairs: ['radondb_repair_requests_total', 'Requests for a rewind or rebuild, by reason.'],
  sessionsClosed: [
    'radondb_sessions_closed_total',
    'Client sessions that the agent or its proxies closed, by reason.',
  ],
  proxyConnections: [
    'radondb_proxy_connections',
    'Client connections forwarded to a server, by proxy.',
  ],
  proxyWaiting: ['radondb_proxy_waiting', 'Client connections waiting for a server, by proxy.'],
  proxyAccepted: ['radondb_proxy_accepted_total', 'Client connections accepted, by proxy.'],
  proxyRefused: ['radondb_proxy_refused_total', 'Clients that were sent an error, by proxy.'],
  proxyCutOff: [
    'radondb_proxy_cut_off_total',
    'Clients disconnected because their server lost its role, by proxy.',
  ],
  proxyMoved: [
    'radondb_proxy_moved_total',
    'Sessions moved to the new primary in a switchover, by proxy.',
  ],
  taskFailures: [
    'radondb_task_failures_total',
    "Failures of the agent's background tasks, by task. A failed task is restarted.",
  ],
  eventLoop: [
    'radondb_event_loop_delay_seconds',
    "Quantiles of the delay of the agent's event loop.",
  ],
  rss: ['radondb_agent_resident_memory_bytes', "The agent's resident memory."],
  ...SERVER_METRICS,
} satisfies Record<string, readonly [name: string, help: string]>);

export type MetricKey = keyof typeof METRICS;

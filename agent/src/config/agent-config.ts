/** What an agent is told when it starts: one JSON file, written by the box locally and from a ConfigMap and the pod's own fields on Kubernetes. */

import type { BackupConfig } from '@radondb/api';
import type {
  AutoscaleSettings,
  BinlogRetention,
  ElectionSettings,
  HaSettings,
  SiteSettings,
  WantedMember,
} from '@radondb/api/agent-protocol';
import type { LogSettings } from '@radondb/api/logs';
import type { PauseLimits } from '../core/pause.ts';

/** A program and the arguments that always come first (a private root needs its own loader, see scripts). */
export interface CommandSpec {
  readonly file: string;
  readonly args: readonly string[];
}

export interface ListenAddress {
  readonly host: string;
  readonly port: number;
}

/** A member as its peers see it. Addresses are what a peer connects to. */
export interface PeerConfig extends WantedMember {
  /** Higher is preferred among equals when a primary is chosen. */
  readonly priority: number;
}

/** Times, all in milliseconds; see docs/design/failover.md for what each bounds. */
export interface HaTimes {
  readonly heartbeatMs: number;
  readonly electionTimeoutMinMs: number;
  readonly electionTimeoutMaxMs: number;
  readonly leaseMs: number;
  /** How long a primary without a lease stays paused. */
  readonly pause?: PauseLimits;
  /** How long a mysqld that is stopped may leave a question unanswered before it counts as hung; one that runs has three times as long. */
  readonly hungAfterMs: number;
  /** How long a small write outside the binlog may take: longer than the stalls that disks recover from. */
  readonly stalledAfterMs: number;
  readonly barrierDeadlineMs: number;
  readonly drainDeadlineMs: number;
}

export const HA_TIMES: HaTimes = Object.freeze({
  heartbeatMs: 100,
  electionTimeoutMinMs: 600,
  electionTimeoutMaxMs: 1_000,
  leaseMs: 400,
  hungAfterMs: 1_000,
  stalledAfterMs: 5_000,
  barrierDeadlineMs: 20_000,
  drainDeadlineMs: 10_000,
});

export interface AgentConfig {
  readonly clusterId: string;
  readonly clusterName: string;
  readonly member: string;
  readonly raftId: number;
  /** This member's durable folder: `raft/`, `agent/`, `mysql/`, `evidence/`, `logs/` are below it. */
  readonly directory: string;
  /** Whether a raft log that does not exist may be begun. False once the cluster has existed: an empty disk then joins as a new member. */
  readonly bootstrap: boolean;
  /** Everybody who is or may become a member, this one included; at the bootstrap the voters. Grows with the cluster log (directory.ts). */
  readonly peers: readonly PeerConfig[];
  /** Member → address, for members that are not there yet, where no DNS knows them. */
  readonly addresses?: Readonly<Record<string, string>>;
  readonly listen: {
    readonly raft: ListenAddress;
    readonly api: ListenAddress;
    readonly mysql: ListenAddress;
    /** MySQL's admin interface: loopback, the agent's own way in. */
    readonly admin: ListenAddress;
    readonly primaryProxy: ListenAddress;
    readonly replicasProxy: ListenAddress;
    /** Plain HTTP with /healthz, /readyz and /metrics, read-only. */
    readonly metrics: ListenAddress;
  };
  /** PEM files: the operator's CA, and this member's certificate and key. See also `mysqlTlsPaths`. */
  readonly tls: { readonly caFile: string; readonly certFile: string; readonly keyFile: string };
  /** mysqld rejects unencrypted logins. It changes while the agent runs. */
  readonly requireTls?: boolean | undefined;
  /** `spec.readOnly`, which the cluster log may not have yet. It changes while the agent runs. */
  readonly readOnly?: boolean | undefined;
  readonly mysqld: {
    readonly command: CommandSpec;
    /** Needed at every start of this installation, such as --lc-messages-dir. */
    readonly serverArgs: readonly string[];
    /** Path of the rendered my.cnf. */
    readonly configFile: string;
    readonly serverId: number;
    /** `setpriv` or null: then mysqld does not die with a SIGKILLed agent (PID 1 of a container needs none: the kernel ends the namespace). */
    readonly setpriv: string | null;
  };
  /** JSON file, mode 0600: `{agent, replication, application: {user, password, database}}`; passwords never stand on a command line. */
  readonly credentialsFile: string;
  /** Only in a pod: where the application's Secret is mounted. */
  readonly applicationFolder?: string;
  readonly failover: HaSettings['failover'];
  /** A replica that is further behind is not read from. @default no bound */
  readonly maxLagMs?: number;
  /** Absent: writes are never throttled. */
  readonly flowControl?: { readonly maxCatchUpMs: number } | undefined;
  /** Whether a MysqlDatabase without a collation is created with `collation_server`. */
  readonly inheritsCollation?: boolean;
  /** `spec.ha.warmReplicas`. It changes while the agent runs. */
  readonly warmReplicas?: boolean | undefined;
  /** `spec.binlog.endpoint`. It changes while the agent runs. */
  readonly binlogEndpoint?: boolean | undefined;
  readonly singleConsumerAccounts?: readonly string[] | undefined;
  /** Of the member's container. Absent if it has none, and in a local cluster. */
  readonly memoryLimitBytes?: number | undefined;
  /** Absent: the cluster has no `spec.backup`. The mounts are named by RADONDB_STORE_*_DIR. */
  readonly backup?: BackupConfig;
  /** `spec.sites`. It changes while the agent runs, so read it each time. */
  readonly sites?: SiteSettings | undefined;
  /** A cluster log that is begun now is that of a migration. */
  readonly migrates?: boolean;
  /** Absent in a pod that was created before the cluster had `spec.sites`. */
  readonly link?: LinkConfig;
  /** Absent: binlogs are never purged. */
  readonly binlogRetention?: BinlogRetention | undefined;
  /** It changes while the agent runs. Absent: the default log settings. */
  readonly logs?: LogSettings | undefined;
  /** Both change while the agent runs. */
  readonly election?: ElectionSettings | undefined;
  readonly autoscale?: AutoscaleSettings | undefined;
  readonly times: HaTimes;
}

export interface LinkConfig {
  readonly listen: ListenAddress;
  /** The mounted link Secret. Its files may be missing or appear later. */
  readonly folder: string;
  /** A JSON file of host name → address that stands in for cluster DNS in a local cluster. */
  readonly hostsFile?: string;
}

/** The content of `credentialsFile`. */
export interface AgentCredentials {
  readonly agent: { readonly user: string; readonly password: string };
  readonly replication: { readonly user: string; readonly password: string };
  /** Only in a pod with the mysqld_exporter sidecar. */
  readonly exporter?: { readonly user: string; readonly password: string };
  /** Replaced when its Secret changes, so read it for each use. */
  application: {
    readonly user: string;
    readonly password: string;
    readonly database: string | null;
  };
}

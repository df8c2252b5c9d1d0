/** The agent's configuration: a JSON file, or derived from a ConfigMap and the pod's fields. */

import type { BackupConfig } from '@radondb/api';
import type { HaSettings, SiteSettings, WantedMember } from '@radondb/api/agent-protocol';
import type { ComparedSettings } from '@radondb/api/my-cnf';
import type { NodeDisk } from './node-disk.ts';

/** A program and its leading arguments, such as a dynamic loader followed by mysqld. */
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
  /** Among equally suitable candidates for primary, the highest priority wins. */
  readonly priority: number;
}

/** The timeouts of the failover protocol. See docs/design/failover.md. */
export interface HaTimes {
  readonly heartbeatMs: number;
  readonly electionTimeoutMinMs: number;
  readonly electionTimeoutMaxMs: number;
  readonly leaseMs: number;
  /** How long a primary without a lease stays paused. */
  readonly pause?: { readonly keepMs: number; readonly killMs: number };
  /** A paused mysqld counts as hung after this long without a response. A running one gets 3x. */
  readonly hungAfterMs: number;
  /** The timeout of the liveness write. It must exceed transient disk stalls. */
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

/** They change while the agent runs, so read them each time. */
type LiveSettings = { readonly [Name in keyof HaSettings]?: HaSettings[Name] | undefined };

export interface AgentConfig extends LiveSettings {
  readonly clusterId: string;
  readonly clusterName: string;
  readonly member: string;
  readonly raftId: number;
  /** This member's durable folder: `raft/`, `agent/`, `mysql/`, `evidence/`, `logs/` are below it. */
  readonly directory: string;
  /** Whether a new raft log may be bootstrapped. If not, an empty disk joins as a new member. */
  readonly bootstrap: boolean;
  /** All known members, including this one. Initially the voters; the cluster log adds more. */
  readonly peers: readonly PeerConfig[];
  /** Addresses by member name, including future members, for clusters without DNS. */
  readonly addresses?: Readonly<Record<string, string>>;
  readonly listen: {
    readonly raft: ListenAddress;
    readonly api: ListenAddress;
    readonly mysql: ListenAddress;
    /** MySQL's admin interface, on loopback, which only the agent uses. */
    readonly admin: ListenAddress;
    readonly primaryProxy: ListenAddress;
    readonly replicasProxy: ListenAddress;
    /** Plain HTTP with /healthz, /readyz and /metrics, read-only. */
    readonly metrics: ListenAddress;
  };
  /** PEM files: the operator's CA, and this member's certificate and key. See also `mysqlTlsPaths`. */
  readonly tls: { readonly caFile: string; readonly certFile: string; readonly keyFile: string };
  readonly mysqld: {
    readonly command: CommandSpec;
    /** Needed at every start of this installation, such as --lc-messages-dir. */
    readonly serverArgs: readonly string[];
    /** Path of the rendered my.cnf. */
    readonly configFile: string;
    readonly serverId: number;
    /** The path of `setpriv`, which makes mysqld die with the agent. PID 1 does not need it. */
    readonly setpriv: string | null;
  };
  /** `AgentCredentials` as JSON with mode 0600, which keeps passwords off the command line. */
  readonly credentialsFile: string;
  /** Only in a pod: where the application's Secret is mounted. */
  readonly applicationFolder?: string;
  readonly failover: HaSettings['failover'];
  /** Whether a MysqlDatabase without a collation is created with `collation_server`. */
  readonly inheritsCollation?: boolean;
  /** The container's memory limit. Absent if it has none, and in a local cluster. */
  readonly memoryLimitBytes?: number | undefined;
  /** Absent unless the volume is on the disk of a Kubernetes node. */
  readonly nodeDisk?: NodeDisk;
  /** The share of that disk that the member leaves free. It changes while the agent runs. */
  readonly reservedPercent?: number | undefined;
  /** Absent: the cluster has no `spec.backup`. The mounts are named by RADONDB_STORE_*_DIR. */
  readonly backup?: BackupConfig;
  /** `spec.sites`. It changes while the agent runs, so read it each time. */
  readonly sites?: SiteSettings | undefined;
  /** What the sites compare of `spec.mysql.config`. It changes while the agent runs. */
  readonly comparedSettings?: ComparedSettings;
  /** A newly bootstrapped cluster starts as the target of a migration. */
  readonly migrates?: boolean;
  readonly classicHashing?: boolean;
  /** Absent in a pod that was created before the cluster had `spec.sites`. */
  readonly link?: LinkConfig;
  readonly times: HaTimes;
  /** Resolves when the settings that need no restart change, or when the signal aborts. */
  readonly nextChange?: (signal: AbortSignal) => Promise<void>;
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
    readonly nextPassword?: string;
    readonly previousPassword?: string;
  };
}

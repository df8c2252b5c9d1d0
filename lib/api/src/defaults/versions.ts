/**
 * Defaults that differ between releases. A cluster keeps the defaults that it was created with, so
 * an operator upgrade neither restarts it nor changes its behaviour. The controller records the
 * version in the cluster's ConfigMap and on its volume claims, never in the spec.
 *
 * To change a default, append a version. Never edit one that has been released.
 */

import { isOn, valueIn } from '../my-cnf/config-value.ts';
import type { Config } from '../my-cnf/dynamic-variables.ts';
import { readVariableName } from '../my-cnf/variable-name.ts';
import { wholeNumber } from '../my-cnf/variable-value.ts';
import { readQuantity } from '../quantity.ts';
import { DEFAULT_EXPORTER_IMAGE } from '../v1/monitoring.ts';

export interface VersionedDefaults {
  /** Server settings that apply unless `spec.mysql.config` has them. */
  readonly config: Config;
  /** The default of `innodb_native_foreign_keys` on 9.7. Without it, a REPLACE makes replicas diverge. */
  readonly nativeForeignKeys: boolean;
  /** The default of `binlog_row_event_max_size`, or 0. A replica scans a table without a key once for each event. */
  readonly rowEventBytes: number;
  /** my.cnf names utf8mb4, because some builds of MySQL, such as conda-forge's, default to utf8mb3. */
  readonly pinsCharacterSet: boolean;
  /** The default of `spec.mysql.classicHashing`. */
  readonly classicHashing: boolean;
  /** The default of `spec.ha.durability`. */
  readonly durability: 'standard' | 'strict';
  /** The default of `spec.ha.endBlockingSessions`. */
  readonly endBlockingSessions: 'all' | 'none';
  /** Whether flow control is on when the spec does not say. */
  readonly flowControl: boolean;
  /** The default of `spec.ha.readFallback`. */
  readonly readFallback: 'primary' | 'none';
  /** The default of `spec.ha.warmReplicas`. */
  readonly warmReplicas: boolean;
  /** The default of `spec.ha.waitForDDL`. */
  readonly waitForDDL: boolean;
  /** The default of `spec.ha.failover.immediateOnCrash`. */
  readonly immediateOnCrash: boolean;
  /** The default of `spec.ha.failover.onSlowDisk`. */
  readonly onSlowDisk: boolean;
  /** The default of `spec.ha.memoryGuard`. */
  readonly memoryGuard: boolean;
  /** Whether mysqld without a CPU limit sizes its threads for its CPU request, not for the node. */
  readonly threadsFollowRequest: boolean;
  /** The default of `spec.sites.staleReads`. */
  readonly staleReads: boolean;
  /** The default of `spec.sites.waitForPeer`. */
  readonly waitForPeer: boolean;
  /** Whether replicas are rebuilt when a new AUTO_INCREMENT column has other numbers on them. */
  readonly repairsNumbering: boolean;
  /** Whether a cluster without `spec.networkPolicy` has a policy that admits all clients. */
  readonly openNetworkPolicy: boolean;
  /** Whether pods stay out of meshes, avoid each other's nodes and follow their limits. */
  readonly platformDefaults: boolean;
  /** Whether the buffer pool leaves room for the archiver and the other worker processes. */
  readonly plansForWorkers: boolean;
  /** Whether a MysqlDatabase without a collation is created with `collation_server`. */
  readonly inheritsCollation: boolean;
  /** Whether a cluster without `spec.verify` compares its members weekly. */
  readonly verifiesWeekly: boolean;
  /** The default of `spec.pod.tcpKeepalive`. */
  readonly tcpKeepalive: boolean;
  /** The default of `spec.monitoring.exporter.image`. */
  readonly exporterImage: string;
  /** The limit of `evidence/`, as a percentage of `spec.storage.size`. 0 means no limit. */
  readonly maxEvidencePercent: number;
  /** The default of `spec.storage.nodeReservePercent`. */
  readonly nodeReservePercent: number;
  /** Whether proxy pods are replaced soon after a node loss, and wait for a load balancer. */
  readonly proxyTimings: boolean;
  /** The defaults of `spec.binlog`. */
  readonly binlog: { readonly maxAge: string; readonly maxVolumePercent: number };
}

const FIRST: VersionedDefaults = {
  config: {},
  nativeForeignKeys: false,
  rowEventBytes: 0,
  pinsCharacterSet: false,
  classicHashing: false,
  durability: 'standard',
  endBlockingSessions: 'none',
  flowControl: false,
  readFallback: 'none',
  warmReplicas: false,
  waitForDDL: false,
  immediateOnCrash: false,
  onSlowDisk: false,
  memoryGuard: false,
  threadsFollowRequest: false,
  staleReads: true,
  waitForPeer: false,
  repairsNumbering: false,
  openNetworkPolicy: true,
  platformDefaults: false,
  plansForWorkers: false,
  inheritsCollation: false,
  verifiesWeekly: false,
  tcpKeepalive: false,
  exporterImage: 'prom/mysqld-exporter:v0.18.0',
  maxEvidencePercent: 0,
  nodeReservePercent: 0,
  proxyTimings: false,
  binlog: { maxAge: '720h', maxVolumePercent: 100 },
};

const SECOND: VersionedDefaults = {
  ...FIRST,
  config: {
    // The check protects statement-based replication only, and binlog_format is always ROW.
    log_bin_trust_function_creators: 'ON',
    // MySQL's default without NO_ENGINE_SUBSTITUTION: a disabled engine is replaced by InnoDB.
    sql_mode:
      'ONLY_FULL_GROUP_BY,STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,ERROR_FOR_DIVISION_BY_ZERO',
  },
  flowControl: true,
  openNetworkPolicy: false,
  platformDefaults: true,
  binlog: { maxAge: '168h', maxVolumePercent: 25 },
};

const THIRD: VersionedDefaults = {
  ...SECOND,
  warmReplicas: true,
  staleReads: false,
  plansForWorkers: true,
};

const FOURTH: VersionedDefaults = {
  ...THIRD,
  immediateOnCrash: true,
  inheritsCollation: true,
  tcpKeepalive: true,
  exporterImage: DEFAULT_EXPORTER_IMAGE,
};

const FIFTH: VersionedDefaults = {
  ...FOURTH,
  maxEvidencePercent: 5,
  proxyTimings: true,
  waitForDDL: true,
  endBlockingSessions: 'all',
  readFallback: 'primary',
  nativeForeignKeys: true,
  pinsCharacterSet: true,
  durability: 'strict',
};

const SIXTH: VersionedDefaults = {
  ...FIFTH,
  onSlowDisk: true,
  memoryGuard: true,
  threadsFollowRequest: true,
  nodeReservePercent: 15,
};

const SEVENTH: VersionedDefaults = { ...SIXTH, classicHashing: true };

const EIGHTH: VersionedDefaults = {
  ...SEVENTH,
  verifiesWeekly: true,
  rowEventBytes: 1024 ** 2,
  waitForPeer: true,
  repairsNumbering: true,
};

const VERSIONS = [FIRST, SECOND, THIRD, FOURTH, FIFTH, SIXTH, SEVENTH, EIGHTH] as const;

/** The version of a cluster that has none recorded. */
export const FIRST_DEFAULTS_VERSION = 1;
/** The version of a cluster that is created now. */
export const LATEST_DEFAULTS_VERSION = VERSIONS.length;

/** A version that only a later release knows gets the latest known defaults. */
export function versionedDefaults(version: number): VersionedDefaults {
  return VERSIONS[Math.min(version, LATEST_DEFAULTS_VERSION) - 1] ?? FIRST;
}

/** `config` with the defaults of that version for the settings it does not have in any spelling. */
export function withDefaultConfig(
  config: Config,
  version: number,
  series: string,
  memoryLimit: string | number = '',
): Config {
  const { config: common, nativeForeignKeys, rowEventBytes } = versionedDefaults(version);
  // 8.4 has only native foreign keys, and their cascades fire no triggers.
  const isNative =
    nativeForeignKeys && series !== '8.4' && !isOn(config, 'enable_cascade_triggers');
  // mysqlbinlog prints an event in Base64, which must fit into a statement.
  const packetBytes = Number(wholeNumber(valueIn(config, 'max_allowed_packet') ?? '64M'));
  // Each running statement holds one event, and a member of 512Mi has only 50 MiB to spare.
  const isSmall = (readQuantity(String(memoryLimit)) ?? Number.POSITIVE_INFINITY) < 1024 ** 3;
  const eventBytes = Math.min(rowEventBytes / (isSmall ? 4 : 1), Math.floor(packetBytes / 4));
  const defaults = {
    ...common,
    ...(isNative && { innodb_native_foreign_keys: 'ON' }),
    ...(eventBytes > 0 && { binlog_row_event_max_size: eventBytes }),
  };
  const given = new Set(Object.keys(config).map((name) => readVariableName(name).modern));
  const missing = Object.entries(defaults).filter(([name]) => !given.has(name));
  return { ...Object.fromEntries(missing), ...config };
}

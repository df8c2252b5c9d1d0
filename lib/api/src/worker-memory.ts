/** The agent's worker processes that run beside mysqld for as long as a feature is enabled. */
import type { CompleteMysqlClusterSpec } from './defaults/mysql-cluster.ts';
import { versionedDefaults } from './defaults/versions.ts';
import { logSettingsOf } from './logs/settings.ts';
import { valueIn } from './my-cnf/config-value.ts';
import { spareMib } from './my-cnf/memory.ts';
import { wholeNumber } from './my-cnf/variable-value.ts';
import { readQuantity } from './quantity.ts';

const MIB = 1024 ** 2;
/** `mib` is the private memory of the process under load. The archiver's is with an S3 store. */
const WORKERS = {
  archiver: { mib: 90, field: 'spec.backup', name: 'the binlog archiver' },
  binlogEndpoint: { mib: 90, field: 'spec.binlog.endpoint', name: 'the binlog endpoint' },
  queryLogs: { mib: 60, field: 'spec.logs', name: 'the slow or audit log' },
} as const;
/** For more connections, or for one short-lived worker such as that of `verify`. */
const MIN_SPARE_MIB = 60;
const ADVICE_STEP_MIB = 256;

export type ResidentWorkers = Readonly<Record<keyof typeof WORKERS, boolean>>;

export interface MemoryShortage {
  /** The field that enables the first of the workers. */
  readonly field: string;
  /** It names the workers, and a limit that has room for them. */
  readonly problem: string;
}

/** What the buffer pool of a cluster with these defaults is reduced by. */
export function reservedMib(workers: ResidentWorkers, defaultsVersion: number): number {
  return versionedDefaults(defaultsVersion).plansForWorkers ? totalMib(workers) : 0;
}

/**
 * Whether a voter with a full buffer pool is in danger of being OOM-killed because of its workers.
 * @param started the spec that mysqld was sized for, if a worker has been enabled since its start
 */
export function memoryShortage(
  spec: CompleteMysqlClusterSpec,
  defaultsVersion: number,
  started: CompleteMysqlClusterSpec = spec,
): MemoryShortage | null {
  const workers = workersOf(spec);
  const enabled = enabledOf(workers);
  const limit = spec.mysql.resources.limits.memory;
  const limitMib = (readQuantity(String(limit)) ?? Number.POSITIVE_INFINITY) / MIB;
  const reserved = reservedMib(workersOf(started), defaultsVersion);
  const poolBytes = ownPoolBytes(spec);
  const spareAt = (mib: number): number => spareMib(mib * MIB, poolBytes, reserved);
  const isEnough = (mib: number): boolean => spareAt(mib) >= totalMib(workers) + MIN_SPARE_MIB;
  if (enabled[0] === undefined || !Number.isFinite(limitMib) || isEnough(limitMib)) return null;
  // Start the search at the pool size, so that a huge pool does not make it slow.
  const leastMib = Math.max(limitMib, (poolBytes ?? 0) / MIB);
  let advised = (Math.floor(leastMib / ADVICE_STEP_MIB) + 1) * ADVICE_STEP_MIB;
  for (let step = ADVICE_STEP_MIB; !isEnough(advised); advised += step)
    if (advised > 1024 * step) step *= 2;
  const names = enabled.map(({ name }) => name).join(' and ');
  const spare = Math.max(0, Math.round(spareAt(limitMib)));
  return {
    field: enabled[0].field,
    problem: `the memory limit of ${limit} leaves ${spare} MiB for client connections and for ${names} (about ${totalMib(workers)} MiB): raise it to ${advised}Mi`,
  };
}

function workersOf({ backup, binlog, logs, mysql }: CompleteMysqlClusterSpec): ResidentWorkers {
  const { slow = false, audit = false } = logSettingsOf(mysql.config, logs) ?? {};
  return {
    archiver: backup !== undefined && backup.archive?.enabled !== false,
    binlogEndpoint: binlog?.endpoint === true,
    queryLogs: slow || audit,
  };
}

function enabledOf(workers: ResidentWorkers) {
  return (Object.keys(WORKERS) as (keyof ResidentWorkers)[])
    .filter((name) => workers[name])
    .map((name) => WORKERS[name]);
}

function totalMib(workers: ResidentWorkers): number {
  return enabledOf(workers).reduce((sum, { mib }) => sum + mib, 0);
}

function ownPoolBytes({ mysql: { config } }: CompleteMysqlClusterSpec): number | null {
  const bytes = Number(wholeNumber(valueIn(config, 'innodb_buffer_pool_size') ?? ''));
  return bytes > 0 && Number.isSafeInteger(bytes) ? bytes : null;
}

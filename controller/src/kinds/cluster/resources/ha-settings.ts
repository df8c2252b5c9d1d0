/**
 * Computes the settings that agents apply without a restart. They must also reach a cluster that
 * has no primary, where a rollout would wait. Pure.
 */
import {
  binlogRetentionOf,
  type CompleteMysqlClusterSpec,
  parseDurationMs,
  readQuantity,
  versionedDefaults,
} from '@radondb/api';
import { type HaSettings, haSettingsIn } from '@radondb/api/agent-protocol';
import { logSettingsOf } from '@radondb/api/logs';

type Off = false | 0 | null | undefined;

/** A new setting does not compile until it has a value. Two depend on the members, and are added later. */
type Values = {
  readonly [Name in Exclude<keyof HaSettings, 'election' | 'autoscale'>]: HaSettings[Name] | Off;
};

export function haSettingsOf(spec: CompleteMysqlClusterSpec, defaultsVersion: number): HaSettings {
  const defaults = versionedDefaults(defaultsVersion);
  const { ha, storage, binlog } = spec;
  const unlessNone = <Value>(value: Value | 'none'): Value | false => value !== 'none' && value;
  const values = {
    failover: {
      enabled: ha.failover.enabled,
      delayMs: parseDurationMs(ha.failover.delay),
      ...((ha.failover.immediateOnCrash ?? defaults.immediateOnCrash) && {
        immediateOnCrash: true,
      }),
      ...((ha.failover.onSlowDisk ?? defaults.onSlowDisk) && { onSlowDisk: true }),
    },
    maxLagMs: parseDurationMs(ha.maxLag),
    flowControl: (ha.flowControl?.enabled ?? defaults.flowControl) && {
      maxCatchUpMs: parseDurationMs(ha.flowControl?.maxCatchUp ?? '1s'),
    },
    readFallback: unlessNone(ha.readFallback ?? defaults.readFallback),
    warmReplicas: ha.warmReplicas ?? defaults.warmReplicas,
    waitForDDL: ha.waitForDDL ?? defaults.waitForDDL,
    memoryGuard: ha.memoryGuard ?? defaults.memoryGuard,
    noHistory: spec.monitoring?.history === false,
    logs: logSettingsOf(spec.mysql.config, spec.logs),
    requireTls: spec.tls?.mode === 'required',
    readOnly: spec.readOnly,
    binlogRetention: binlogRetentionOf(spec, defaultsVersion),
    maxEvidenceBytes: Math.floor(
      ((readQuantity(storage.size) ?? 0) * defaults.maxEvidencePercent) / 100,
    ),
    nodeReservePercent: storage.nodeReservePercent ?? defaults.nodeReservePercent,
    endBlockingSessions: unlessNone(ha.endBlockingSessions ?? defaults.endBlockingSessions),
    binlogEndpoint: binlog?.endpoint,
    singleConsumerAccounts: binlog?.singleConsumerAccounts,
  } satisfies Values;
  return { ...haSettingsIn(values), failover: values.failover, maxLagMs: values.maxLagMs };
}

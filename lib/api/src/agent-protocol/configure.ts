import { Type } from 'typebox';
import { logSettingsSchema } from '../logs/settings.ts';
import { configSchema } from '../v1/values.ts';
import { binlogRetentionSchema } from './binlog-retention.ts';
import { count, flag, type Infer, text } from './parts.ts';
import { parserOf } from './protocol-error.ts';
import { autoscaleSettingsSchema, electionSettingsSchema } from './roles.ts';

/** Who serves reads when all replicas lag. */
export type ReadFallback = 'primary' | 'replica';

/**
 * The cluster-wide settings that agents apply without a restart. This is their only list. The
 * ConfigMap, the revisions and the agent's live configuration follow from it.
 */
export const haSettingsSchema = Type.Object({
  failover: Type.Object({
    enabled: flag,
    delayMs: count,
    /** Absent: the delay also applies when mysqld has exited. */
    immediateOnCrash: Type.Optional(flag),
    /** Absent: a primary with a slow disk keeps its role. */
    onSlowDisk: Type.Optional(flag),
  }),
  /** A replica with more lag serves no reads. */
  maxLagMs: count,
  /** Absent: writes are never throttled. */
  flowControl: Type.Optional(Type.Object({ maxCatchUpMs: count })),
  /** Absent: `none`. */
  readFallback: Type.Optional(Type.Enum(['primary', 'replica'])),
  /** Absent: replicas do not warm their buffer pools. */
  warmReplicas: Type.Optional(flag),
  /** Absent: a switchover or a shutdown may interrupt DDL. */
  waitForDDL: Type.Optional(flag),
  /** Absent: no session is closed for its memory use. */
  memoryGuard: Type.Optional(flag),
  /** Absent: the load history is recorded. */
  noHistory: Type.Optional(flag),
  /** Absent: the default log settings. */
  logs: Type.Optional(logSettingsSchema),
  /** Absent: clients may connect without TLS. */
  requireTls: Type.Optional(flag),
  /** A primary that opens stays read-only, even if the cluster log does not say so yet. */
  readOnly: Type.Optional(flag),
  /** Absent: binlogs are never purged. */
  binlogRetention: Type.Optional(binlogRetentionSchema),
  /** The size limit of `evidence/`. Absent: nothing is removed from it. */
  maxEvidenceBytes: Type.Optional(count),
  /** Absent: a volume on the disk of its node is used until it is full. */
  nodeReservePercent: Type.Optional(count),
  /** Absent: sessions that block an applier are closed only for a change of primary. */
  endBlockingSessions: Type.Optional(Type.Enum(['all', 'voters'])),
  /** Absent: the primary does not serve its binlog to consumers. */
  binlogEndpoint: Type.Optional(flag),
  singleConsumerAccounts: Type.Optional(Type.Array(Type.String())),
  /** Absent: the cluster has no `spec.primary`. */
  election: Type.Optional(electionSettingsSchema),
  /** Absent: the readers are not scaled by load. */
  autoscale: Type.Optional(autoscaleSettingsSchema),
});
export type HaSettings = Infer<typeof haSettingsSchema>;

export const HA_SETTING_NAMES = Object.keys(haSettingsSchema.properties) as (keyof HaSettings)[];

/** The settings among the fields of `source`. One that is off is absent, and so in no digest. */
export function haSettingsIn(
  source: { readonly [Name in keyof HaSettings]?: unknown },
): Partial<HaSettings> {
  return Object.fromEntries(
    HA_SETTING_NAMES.filter((name) => source[name]).map((name) => [name, source[name]]),
  );
}

/** `POST /v1/configure`: all settings that an agent and its mysqld apply without a restart. */
const configureRequestSchema = Type.Object({
  /** The member reports it as `configRevision` once it has applied the settings. */
  revision: text,
  /** The dynamic variables of `spec.mysql.config`. */
  config: configSchema,
  /** It replaces the two fields above. Programs of 0.6.0 have only some variables in those. */
  online: Type.Optional(Type.Object({ revision: text, config: configSchema })),
  /** Absent: the current settings stay in effect. */
  ha: Type.Optional(haSettingsSchema),
});
export type ConfigureRequest = Infer<typeof configureRequestSchema>;

export const parseConfigureRequest = parserOf('ConfigureRequest', configureRequestSchema);

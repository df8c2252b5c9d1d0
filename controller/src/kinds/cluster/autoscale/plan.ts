/**
 * Reader autoscaling. A decision is first stored in the status, and the next reconcile carries it
 * out as if `spec.readers.replicas` had that value. Pure.
 */
import { type CompleteMysqlCluster, parseDurationMs, readerNames } from '@radondb/api';
import type { AutoscaleSettings } from '@radondb/api/agent-protocol';
import type { ClusterView } from '@radondb/api/status';
import { AUTOSCALE_DEFAULTS, type Autoscale } from '@radondb/api/v1';
import type { PodFacts } from '../facts/pods.ts';
import { storedStatus } from '../facts/stored-status.ts';
import type { FeaturePlan } from '../feature.ts';
import type { Observation } from '../observation.ts';
import { readConfig } from '../persisted-state.ts';
import { decideReaders, type Policy } from './decide.ts';
import { describeScaling } from './describe.ts';
import { measure } from './measure.ts';

/** The cluster with the number of readers that has been decided. The stored spec is not changed. */
export function withAutoscaledReaders(
  observation: Observation,
  cluster: CompleteMysqlCluster,
): CompleteMysqlCluster {
  const { spec } = cluster;
  if (spec.readers.autoscale === undefined) return cluster;
  const { min, max } = policyOf(spec.readers.autoscale, spec.replicas);
  const replicas =
    storedStatus(observation).autoscale?.readers ??
    // Readers that exist are never removed without a drain.
    Math.max(
      readConfig(observation)?.readers?.members.length ?? 0,
      Math.min(max, Math.max(min, spec.readers.replicas)),
    );
  return { ...cluster, spec: { ...spec, readers: { ...spec.readers, replicas } } };
}

/** What the agents are told. @param cluster from `withAutoscaledReaders` */
export function autoscaleSettings(
  observation: Observation,
  cluster: CompleteMysqlCluster,
): AutoscaleSettings | undefined {
  const { autoscale, replicas } = cluster.spec.readers;
  if (autoscale === undefined) return undefined;
  const isDraining = storedStatus(observation).autoscale?.drainingSince !== undefined;
  return { draining: isDraining ? readerNames(cluster, replicas).slice(-1) : [] };
}

export function planAutoscale(input: {
  readonly observation: Observation;
  /** From `withAutoscaledReaders`. */
  readonly cluster: CompleteMysqlCluster;
  readonly view: ClusterView;
  readonly pods: readonly PodFacts[];
  /** Members are being restarted, which distorts the load. */
  readonly isRestarting: boolean;
}): FeaturePlan {
  const { observation, cluster, view, pods } = input;
  const { autoscale, replicas: readers } = cluster.spec.readers;
  if (autoscale === undefined) return {};
  const { name } = cluster.metadata;
  const policy = policyOf(autoscale, cluster.spec.replicas);
  const measured =
    view.open && !input.isRestarting
      ? measure({ name, view, pods, readers, target: autoscale.target })
      : null;
  const before = storedStatus(observation).autoscale ?? { readers };
  const decision = decideReaders(before, measured, { policy, nowMs: observation.nowMs });
  return {
    fields: { autoscale: decision.state },
    ...describeScaling({ observation, view, before, measured, decision, policy }),
  };
}

function policyOf(autoscale: Autoscale, voters: number): Policy {
  const spec = { ...AUTOSCALE_DEFAULTS, ...autoscale };
  return {
    // A single voter has no replica whose load could be measured.
    min: Math.max(spec.minReplicas, voters === 1 ? 1 : 0),
    max: spec.maxReplicas,
    scaleOutDelayMs: parseDurationMs(spec.scaleOutDelay),
    scaleInDelayMs: parseDurationMs(spec.scaleInDelay),
    drainTimeoutMs: parseDurationMs(spec.drainTimeout),
  };
}

/** Combines all features, so that the rest of the agent knows none of them by name. */
import type { MemberHealth, MemberReport } from '@radondb/api';
import type { Feature, FeatureInstance, FeatureParts } from './feature.ts';
import * as features from './features.ts';
import type { StartHooks } from './ha/ports.ts';
import type { AgentHandlers } from './http/agent-api.ts';
import type { BackgroundTask } from './tasks/task.ts';

export const FEATURES: readonly Feature[] = Object.values(features);

export const START_HOOKS: StartHooks = {
  initStatements: (credentials) => FEATURES.flatMap((it) => it.initStatements?.(credentials) ?? []),
  async beforeClients(started) {
    for (const feature of FEATURES) await feature.beforeClients?.(started);
  },
};

export class RunningFeatures implements Required<FeatureInstance> {
  readonly handlers: AgentHandlers;
  readonly tasks: readonly BackgroundTask[];
  readonly #instances: readonly FeatureInstance[];

  constructor(parts: FeatureParts) {
    this.#instances = FEATURES.flatMap((it) => it.create?.(parts) ?? []);
    this.handlers = Object.assign({}, ...this.#instances.map((it) => it.handlers));
    this.tasks = [...FEATURES, ...this.#instances].flatMap((it) => it.tasks ?? []);
  }

  report(): Partial<MemberReport> {
    const reports = this.#instances.map((it) => it.report?.());
    return Object.assign({}, ...reports, { findings: reports.flatMap((it) => it?.findings ?? []) });
  }

  async amendStatus(report: MemberReport): Promise<MemberReport> {
    let amended = report;
    for (const it of this.#instances) amended = (await it.amendStatus?.(amended)) ?? amended;
    return amended;
  }

  health(): Partial<MemberHealth> {
    return Object.assign({}, ...this.#instances.map((it) => it.health?.()));
  }

  updateMetrics(report: MemberReport): void {
    for (const it of this.#instances) it.updateMetrics?.(report);
  }

  async copyFromSource(signal: AbortSignal): Promise<void> {
    const migration = this.#instances.find((it) => it.copyFromSource !== undefined);
    if (!migration?.copyFromSource) throw new Error('this agent cannot copy a migration source');
    await migration.copyFromSource(signal);
  }

  async stop(closed: Promise<void>): Promise<void> {
    await Promise.all(this.#instances.map(async (it) => await it.stop?.(closed)));
  }
}

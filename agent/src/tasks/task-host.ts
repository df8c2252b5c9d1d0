/** Gives each run of a background task its context, and collects the findings of all tasks. */
import type { Finding } from '@radondb/api';
import { Sessions, type SessionTarget } from '@radondb/mysql/client';
import type { Task, TaskStatus } from '@radondb/runtime';
import { Counter, Gauge, type Registry } from 'prom-client';
import type { BackgroundTask, TaskContext, TaskMetric, TaskReport } from './task.ts';

export interface TaskHostParts
  extends Pick<
    TaskContext,
    'config' | 'credentials' | 'server' | 'clock' | 'log' | 'view' | 'peers' | 'disconnections'
  > {
  readonly mysqld: SessionTarget;
  readonly registry: Registry;
}

/** An error message becomes part of a condition, and Kubernetes limits the size of those. */
const ERROR_LENGTH = 300;

export class TaskHost {
  readonly #parts: TaskHostParts;
  readonly #findings = new Map<string, readonly Finding[]>();
  readonly #reports = new Map<string, TaskReport>();

  constructor(parts: TaskHostParts) {
    this.#parts = parts;
  }

  supervised(task: BackgroundTask): Task {
    const { name, runsOn } = task;
    return { name, runsOn, critical: false, run: async (signal) => await this.#run(task, signal) };
  }

  /** What the tasks report, and one finding for the tasks that are failing. */
  findings(statuses: readonly TaskStatus[]): readonly Finding[] {
    const reported = [...this.#findings.values()].flat();
    const errors = statuses.flatMap(({ name, error }) =>
      error === null ? [] : [`${name} (${error.slice(0, ERROR_LENGTH)})`],
    );
    if (errors.length === 0) return reported;
    const message = `The agent is retrying background tasks that failed: ${errors.join(', ')}`;
    return [...reported, { type: 'TaskFailing', status: 'True', reason: 'TaskFailed', message }];
  }

  reported(): TaskReport {
    return Object.assign({}, ...this.#reports.values());
  }

  async #run(task: BackgroundTask, signal: AbortSignal): Promise<void> {
    const { mysqld, registry, ...shared } = this.#parts;
    const sql = new Sessions(mysqld);
    const gauges = new Set<string>();
    // An aborted `sql.use` returns before its callback does, which may then still report.
    let hasEnded = false;
    const optionsOf = (metric: TaskMetric) => {
      if (!task.metrics?.includes(metric))
        throw new Error(`${metric.name} is not listed in the metrics of the task`);
      return { ...metric, registers: [registry] };
    };
    const removeGauges = (): void => {
      for (const name of gauges) registry.removeSingleMetric(name);
      gauges.clear();
    };
    // The connections bypass offline_mode, so they must not outlive the role, whatever `run` does.
    const disconnect = (): void => sql.close();
    signal.addEventListener('abort', disconnect, { once: true });
    try {
      await task.run(signal, {
        ...shared,
        sql,
        setFindings: (findings) => {
          if (!hasEnded) this.#findings.set(task.name, findings);
        },
        setReport: (fields) => {
          if (!hasEnded) this.#reports.set(task.name, fields);
        },
        reported: () => this.reported(),
        gauge: (metric) => {
          if (hasEnded) return new Gauge({ ...metric, registers: [] });
          const known = gauges.has(metric.name) ? registry.getSingleMetric(metric.name) : null;
          const gauge = known instanceof Gauge ? known : new Gauge(optionsOf(metric));
          gauges.add(metric.name);
          return gauge;
        },
        removeGauges,
        counter: (metric) => {
          const known = registry.getSingleMetric(metric.name);
          return known instanceof Counter ? known : new Counter(optionsOf(metric));
        },
      });
    } finally {
      hasEnded = true;
      signal.removeEventListener('abort', disconnect);
      disconnect();
      this.#findings.delete(task.name);
      this.#reports.delete(task.name);
      removeGauges();
    }
  }
}

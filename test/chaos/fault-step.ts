import { longestMs, outages } from '@radondb/mysql/checker';
import { totalAboveMs } from '../checker/measures.ts';
import { type Aftermath, AftermathReader, NOTHING } from './aftermath.ts';
import { type Comeback, watchComeback } from './comeback.ts';
import type { PlannedFault } from './fault-plan.ts';
import type { FaultRecord } from './fault-record.ts';
import { type Healed, type HealOptions, waitForHealing, whatIsMissing } from './heal.ts';
import { inject } from './inject.ts';
import type { Injection } from './injection.ts';
import type { ClusterView } from './ports.ts';
import type { RunOptions, RunPorts } from './runner.ts';
import { difference, type Tally } from './tally.ts';
import { nowMs } from './wait.ts';
import type { Workload } from './workload.ts';

const OUTAGE_FROM_MS = 100;
/** After the status says that every member is back. */
const COMEBACK_DEADLINE_MS = 5_000;

export interface FaultStepOptions {
  readonly fault: PlannedFault;
  readonly workload: Workload;
  readonly ports: RunPorts;
  readonly options: RunOptions;
  /** Of the workload. */
  readonly startedAtMs: number;
}

export interface FaultStepResult {
  readonly record: FaultRecord;
  readonly healed: Healed;
  /** As it was just before the fault. */
  readonly epochBefore: number;
}

/** One fault, from a whole cluster to a whole cluster. */
export class FaultStep {
  readonly #options: FaultStepOptions;

  constructor(options: FaultStepOptions) {
    this.#options = options;
  }

  async run(): Promise<FaultStepResult> {
    const { workload } = this.#options;
    const before = await this.#wholeBefore();
    const tallyBefore = workload.tally();
    if (!before.healed) {
      const injection = notInjected(`was not begun, the cluster ${before.why}`);
      const nothing = { comeback: null, aftermath: NOTHING };
      const record = this.#record({
        ...{ injection, before: before.view, healed: before, tallyBefore, ...nothing },
      });
      return { record, healed: before, epochBefore: before.view?.epoch ?? 0 };
    }
    const reader = await this.#beginAftermath(before.view);
    const injection = await this.#inject(before.view);
    reader.end();
    const returning = new AbortController();
    const comingBack = this.#watchFormerPrimary(injection, before.view, returning.signal);
    const healed = await waitForHealing(this.#healing(injection));
    const isAway = healed.healed && healed.view.primary !== before.view.primary;
    const giveUp = setTimeout(() => returning.abort(), isAway ? COMEBACK_DEADLINE_MS : 0);
    const comeback = await comingBack;
    clearTimeout(giveUp);
    const aftermath = await reader.read(injection);
    const record = this.#record({
      ...{ injection, before: before.view, healed, tallyBefore, comeback, aftermath },
    });
    return { record, healed, epochBefore: before.view.epoch };
  }

  /** The cluster may have changed since the last fault, by itself: then it is given time as after a fault. */
  async #wholeBefore(): Promise<Healed> {
    const healing = this.#healing(notInjected(''));
    const view = await healing.cluster.view().catch(() => null);
    if (view !== null && whatIsMissing(view, healing) === null) return { healed: true, view };
    return await waitForHealing(healing);
  }

  async #beginAftermath(view: ClusterView): Promise<AftermathReader> {
    const { fault, workload, ports } = this.#options;
    const { cluster, signal } = ports;
    return await AftermathReader.begin({ fault, cluster, workload, view, signal });
  }

  async #inject(view: ClusterView): Promise<Injection> {
    const { fault, workload, ports } = this.#options;
    const { cluster, signal } = ports;
    try {
      return await inject(fault, { cluster, prober: workload.prober, signal, view });
    } catch (error) {
      const message = error instanceof Error ? error.message : String(error);
      return notInjected(`could not be injected: ${message}`);
    }
  }

  async #watchFormerPrimary(
    { killedAtMs, endedAtMs }: Injection,
    view: ClusterView,
    signal: AbortSignal,
  ): Promise<Comeback | null> {
    const { workload, ports } = this.#options;
    const { cluster, database } = ports;
    const member = view.members.find(({ name }) => name === view.primary);
    if (member === undefined) return null;
    return await watchComeback({
      ...{ cluster, database, member, signal, prober: workload.prober },
      sinceMs: killedAtMs ?? endedAtMs,
    });
  }

  #healing(injection: Injection): HealOptions {
    const { workload, ports, options } = this.#options;
    return {
      cluster: ports.cluster,
      prober: workload.prober,
      killed: injection.killed,
      members: options.members,
      sinceMs: injection.endedAtMs,
      deadlineMs: options.healDeadlineMs,
      everyMs: options.lookEveryMs,
      signal: ports.signal,
    };
  }

  #record(what: {
    readonly injection: Injection;
    readonly before: ClusterView | null;
    readonly healed: Healed;
    readonly tallyBefore: Tally;
    readonly comeback: Comeback | null;
    readonly aftermath: Aftermath;
  }): FaultRecord {
    const { injection, before, healed, aftermath } = what;
    const { fault, workload, startedAtMs } = this.#options;
    const untilMs = nowMs();
    const gaps = outages(workload.prober.okAtMs, injection.startedAtMs, untilMs);
    const spent = difference(workload.tally(), what.tallyBefore);
    const unhealed = healed.healed ? null : `did not heal: ${healed.why}`;
    return {
      index: fault.index,
      kind: fault.kind,
      atMs: injection.startedAtMs - startedAtMs,
      from: before?.primary ?? null,
      to: healed.view?.primary ?? null,
      epochs: (healed.view?.epoch ?? 0) - (before?.epoch ?? 0),
      unavailableMs: workload.prober.hasAnswered(injection.endedAtMs) ? longestMs(gaps) : null,
      unavailableTotalMs: totalAboveMs(gaps, OUTAGE_FROM_MS),
      healedAfterMs: healed.healed ? untilMs - injection.endedAtMs : null,
      comeback: what.comeback,
      oldSide: aftermath.oldSide,
      clientErrors: spent.failed + spent.unknown + spent.refused,
      unknown: spent.unknown,
      note: `${injection.note}${aftermath.note}`,
      failure:
        injection.failure ??
        unhealed ??
        unexpected(injection, before, healed.view) ??
        aftermath.failure,
    };
  }
}

/** A failover that the fault must not cause, or one that it must. */
function unexpected(
  { failover }: Injection,
  before: ClusterView | null,
  after: ClusterView | null,
): string | null {
  const isSame = before?.epoch === after?.epoch;
  if (failover === 'must' && isSame) return 'needed a failover, and there was none';
  return failover === 'must not' && !isSame ? 'caused a failover that it need not cause' : null;
}

function notInjected(failure: string): Injection {
  const atMs = nowMs();
  return { startedAtMs: atMs, endedAtMs: atMs, killed: [], failure, note: '' };
}

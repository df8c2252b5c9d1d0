/** Runs upgrade checks in the background, because one can take minutes on a large schema. */
import { setTimeout as sleep } from 'node:timers/promises';
import type {
  UpgradeCheck,
  UpgradeCheckAnswer,
  UpgradeCheckRequest,
  UpgradeFinding,
} from '@radondb/api/agent-protocol';
import type { Session } from '@radondb/mysql/client';
import type { Clock } from '@radondb/runtime';
import { openTables } from './open-tables.ts';
import { precheck } from './precheck.ts';

const WAIT_MS = 1_000;
/** A result is reused for this long, and for at least ten times as long as the check took. */
const VALID_MS = 10_000;
const MAX_FINDINGS = 5_000;

export class UpgradeCheckError extends Error {
  override readonly name = 'UpgradeCheckError';
  readonly code = 'REFUSED';
}

export interface UpgradeChecksDeps {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly classicHashing?: boolean | undefined;
  /** The series of the running mysqld; undefined while it is down. */
  series(): string | undefined;
  withSession<T>(work: (session: Session) => Promise<T>): Promise<T>;
}

interface Run {
  readonly done: Promise<void>;
  /** Undefined while it runs. */
  result?: { readonly outcome: UpgradeCheck | Error; readonly validUntilMs: number };
}

export class UpgradeChecks {
  readonly #deps: UpgradeChecksDeps;
  /** A member has one mysqld program and one target, so it only ever runs one kind of check. */
  #run: Run | null = null;

  constructor(deps: UpgradeChecksDeps) {
    this.#deps = deps;
  }

  /** @throws UpgradeCheckError */
  async check({ to, fresh = false }: UpgradeCheckRequest): Promise<UpgradeCheckAnswer> {
    const work = this.#workFor(to);
    const last = this.#run?.result;
    const isOutdated = last && (fresh || this.#deps.clock.monotonicMs() > last.validUntilMs);
    if (this.#run === null || isOutdated === true) this.#run = this.#start(work);
    const run = this.#run;
    if (run.result === undefined) await Promise.race([run.done, sleep(WAIT_MS, 0, { ref: false })]);
    const outcome = run.result?.outcome ?? null;
    if (!(outcome instanceof Error)) return { check: outcome };
    throw new UpgradeCheckError(`the check did not complete: ${outcome.message}`);
  }

  #workFor(to: string): typeof precheck {
    const series = this.#deps.series();
    if (series === undefined) throw new UpgradeCheckError('mysqld is not running');
    if (series === to) return openTables;
    if (series === '8.4' && to === '9.7') return precheck;
    throw new UpgradeCheckError(`there is no supported upgrade from MySQL ${series} to ${to}`);
  }

  #start(work: typeof precheck): Run {
    const { clock, classicHashing } = this.#deps;
    const beganMs = clock.monotonicMs();
    const finish = (outcome: UpgradeCheck | Error): void => {
      const nowMs = clock.monotonicMs();
      const pauseMs = outcome instanceof Error ? 0 : 10 * (nowMs - beganMs);
      run.result = { outcome, validUntilMs: nowMs + Math.max(VALID_MS, pauseMs) };
    };
    const run: Run = {
      done: this.#deps
        .withSession((it) => work(it, classicHashing))
        .then(limited)
        .then(finish, finish),
    };
    return run;
  }
}

function limited(all: readonly UpgradeFinding[]): UpgradeCheck {
  const sorted = all.toSorted((a, b) => a.severity.localeCompare(b.severity));
  const findings = sorted.slice(0, MAX_FINDINGS);
  return { findings, omitted: all.length - findings.length };
}

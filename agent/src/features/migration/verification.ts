/** Decides when the lead compares its rows with the source's, and what the result means (M4). */

import { isDeepStrictEqual } from 'node:util';
import { equalGtids, type GtidSet } from '@radondb/api';
import type { MigrationProblem, MigrationSettings } from '@radondb/api/agent-protocol';
import { DEFAULT_MIGRATION_VERIFY_LOAD_PERCENT, type MigrationVerification } from '@radondb/api/v1';
import { messageOf } from '@radondb/runtime';
import {
  type Compared,
  isComparisonValid,
  isCurrent,
  type SourceFacts,
} from '../../ha/core/migration.ts';
import { readDefinitionsStamp } from './source/definitions-stamp.ts';
import { PROPOSE_MS, type VerifyContext, type VerifyRequest, verify } from './verify.ts';

/** A comparison waits for the applier, so it starts only when the lag is at most this. */
const WITHIN_SECONDS = 10;
const RETRY_MS = { first: 5_000, max: 600_000 };
const STAMP_EVERY_MS = 30_000;

/** A comparison is stopped, and continued, when any of this changes. */
type RunOptions = Pick<VerifyRequest, 'source' | 'schemas' | 'verifyRequest' | 'load'> & {
  /** The application is down, and a cutover waits for the result. */
  readonly isUrgent: boolean;
};

interface Run {
  readonly options: RunOptions;
  readonly begun: Compared;
  readonly stop: AbortController;
  readonly done: Promise<void>;
}

/** The wait after a comparison that has failed or is incomplete. */
interface Pause {
  readonly options: RunOptions;
  readonly delayMs: number;
  readonly untilMs: number;
  readonly failure: MigrationProblem | null;
}

export class Verification {
  readonly #context: VerifyContext;
  readonly #epoch: number;
  #run: Run | null = null;
  #pause: Pause | null = null;
  #stamp: { readonly value: string; readonly at: GtidSet; readonly atMs: number } | null = null;

  constructor(context: VerifyContext, epoch: number) {
    this.#context = context;
    this.#epoch = epoch;
  }

  /** Starts or stops a comparison if that is due. Only `equal` allows a cutover. */
  async advance(
    settings: MigrationSettings,
    source: SourceFacts,
    signal: AbortSignal,
  ): Promise<MigrationProblem | 'pending' | 'equal'> {
    const options = optionsOf(settings, source);
    const run = this.#run;
    if (run !== null) {
      const isValid = isComparisonValid(run.begun, options.verifyRequest, source);
      if (!isValid || !isDeepStrictEqual(options, run.options)) await this.stop();
    }
    const definitions = await this.#definitions(options, source, signal);
    const { verified } = this.#context.cluster.state.site ?? {};
    const isValid = isCurrent(verified, options.verifyRequest, source);
    const result = isValid && verified.definitions === definitions ? verified.result : null;
    if (this.#run === null && result?.equal) return 'equal';
    if (this.#run === null && result !== null && !result.incomplete) return differing(result);
    if (this.#run === null && this.#isDue(options))
      this.#start({ options, source, definitions }, signal);
    const failure = this.#run === null ? this.#pause?.failure : null;
    return failure ?? (result?.incomplete ? incomplete(result) : 'pending');
  }

  async stop(): Promise<void> {
    this.#run?.stop.abort();
    await this.#run?.done;
  }

  /**
   * Discards the result if the source has lost transactions or omitted changes from its binlog. Its
   * GTID set can look correct again later, while this cluster lacks some of its rows.
   */
  async drop(signal: AbortSignal): Promise<void> {
    await this.stop();
    const { cluster } = this.#context;
    const { verified, compared } = cluster.state.site ?? {};
    if (verified === undefined && compared === undefined) return;
    const site = { kind: 'verified', epoch: this.#epoch } as const;
    await cluster.propose({ kind: 'site', site }, { timeoutMs: PROPOSE_MS, signal });
  }

  /** Undefined without a selection, because all DDL is then applied or stops the applier. */
  async #definitions(options: RunOptions, { executed }: SourceFacts, signal: AbortSignal) {
    if (options.schemas === undefined) return undefined;
    const atMs = this.#context.clock.monotonicMs();
    const known = this.#stamp;
    const isRecent = known !== null && !options.isUrgent && atMs - known.atMs < STAMP_EVERY_MS;
    if (known !== null && (isRecent || equalGtids(known.at, executed))) return known.value;
    const value = await readDefinitionsStamp(options.source, options.schemas, signal);
    this.#stamp = { value, at: executed, atMs };
    return value;
  }

  #isDue(options: RunOptions): boolean {
    const { clock, migration } = this.#context;
    const { lagSeconds = Number.POSITIVE_INFINITY } = migration.activity;
    if (!isDeepStrictEqual(options, this.#pause?.options)) this.#pause = null;
    return lagSeconds <= WITHIN_SECONDS && clock.monotonicMs() >= (this.#pause?.untilMs ?? 0);
  }

  #start(
    now: { options: RunOptions; source: SourceFacts; definitions: string | undefined },
    signal: AbortSignal,
  ): void {
    const { options, source, definitions } = now;
    const { cluster, clock, migration } = this.#context;
    const { compared } = cluster.state.site ?? {};
    const begun =
      compared !== undefined && isComparisonValid(compared, options.verifyRequest, source)
        ? compared
        : { request: options.verifyRequest, sourceStartedAt: source.startedAt, tables: {} };
    const stop = new AbortController();
    const delayMs = Math.min((this.#pause?.delayMs ?? 0) * 2 || RETRY_MS.first, RETRY_MS.max);
    const pause = (failure: MigrationProblem | null): void => {
      this.#pause = { options, delayMs, untilMs: clock.monotonicMs() + delayMs, failure };
    };
    const request = { ...options, epoch: this.#epoch, begun, definitions, stop: stop.signal };
    const done = verify(this.#context, request, signal)
      .then(
        () => {
          this.#pause = null;
          if (cluster.state.site?.verified?.result.incomplete) pause(null);
        },
        (error: unknown) => {
          const message = `The comparison failed and continues after ${delayMs / 1_000} s: ${messageOf(error)}`;
          if (!stop.signal.aborted) pause({ reason: 'VerificationFailed', message });
        },
      )
      .then(() => {
        this.#run = null;
        migration.changed.ring();
      });
    this.#run = { options, begun, stop, done };
  }
}

function optionsOf(settings: MigrationSettings, { readOnly }: SourceFacts): RunOptions {
  const { source, schemas, verifyRequest, cutOver } = settings;
  const { verifyLoadPercent = DEFAULT_MIGRATION_VERIFY_LOAD_PERCENT } = settings;
  const isUrgent = cutOver && readOnly;
  return { source, schemas, verifyRequest, isUrgent, load: isUrgent ? 1 : verifyLoadPercent / 100 };
}

function differing({ differences: [first] }: MigrationVerification): MigrationProblem {
  const message = `The copy differs from the source, first in ${first}. See radondb migrate status. Correct the cause, then run radondb migrate verify; if rows are wrong, create the cluster again. A new copy computes the same generated columns again, so for a table with such columns, first follow radondb migrate check, or make the stored ones ordinary columns on the source.`;
  return { reason: 'RowsDiffer', message };
}

function incomplete({ differences: [first] }: MigrationVerification): MigrationProblem {
  const message = `No difference was found, but ${first}. Only such tables are compared again. If their rows keep changing, run radondb migrate cutover: it compares them once the source is read-only.`;
  return { reason: 'ComparisonIncomplete', message };
}

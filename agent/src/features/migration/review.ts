/** Rechecks the source's settings and accounts, which can change at any time until the cutover. */

import { isDeepStrictEqual } from 'node:util';
import type { MigrationProblem, MigrationSettings, SourceCheck } from '@radondb/api/agent-protocol';
import { MAX_LISTED } from '@radondb/api/v1';
import { readAccountsWithoutLogin } from '@radondb/migration/accounts';
import { checkSettings } from '@radondb/migration/check';
import type { MigrationInput } from '@radondb/migration/worker';
import { messageOf } from '@radondb/runtime';
import { startWorker } from '../../workers/start-worker.ts';
import { describeFinding, problemOfCheck } from './source/problems.ts';
import type { SourceReader } from './source/source-reader.ts';
import type { MigrationContext } from './state.ts';
import { targetFacts } from './target.ts';

const EVERY_MS = 2_000;

export interface ReviewRequest {
  readonly settings: MigrationSettings;
  readonly reader: SourceReader;
  /** A cutover may follow, so an earlier result does not count. */
  readonly isFinal: boolean;
}

type Context = Pick<MigrationContext, 'clock' | 'config' | 'credentials' | 'log' | 'migration'>;

export class SourceReview {
  readonly #context: Context;
  #dueMs = 0;
  #problem: MigrationProblem | null = null;
  /** The result for which the warnings were last renewed. */
  #warned: unknown = null;
  #isChecking = false;

  constructor(context: Context) {
    this.#context = context;
  }

  async check(
    { settings, reader, isFinal }: ReviewRequest,
    signal: AbortSignal,
  ): Promise<MigrationProblem | null> {
    const { clock, migration } = this.#context;
    if (!isFinal && clock.monotonicMs() < this.#dueMs) return this.#problem;
    const target = await targetFacts(this.#context, settings.series);
    const { user } = settings.source;
    const findings = await reader.use((source) => checkSettings(source, target), signal);
    const lost = await reader.use(
      (source) => readAccountsWithoutLogin(source, target, user),
      signal,
    );
    const more = lost.length - MAX_LISTED;
    const listed = more > 0 ? [...lost.slice(0, MAX_LISTED), `${more} more`] : lost;
    migration.activityReporter()({ accountsWithoutLogin: listed });
    this.#problem = problemOfCheck(findings);
    this.#dueMs = clock.monotonicMs() + EVERY_MS;
    const input: MigrationInput = { kind: 'check', source: settings.source, target };
    if (!isFinal) this.#renewWarnings(input, { findings, lost }, signal);
    return this.#problem;
  }

  /** The whole check reads every definition, so it is repeated only after a change. */
  #renewWarnings(input: MigrationInput, result: unknown, signal: AbortSignal): void {
    if (this.#isChecking || isDeepStrictEqual(result, this.#warned)) return;
    const { log, migration } = this.#context;
    const reportActivity = migration.activityReporter();
    this.#warned = result;
    this.#isChecking = true;
    void startWorker<SourceCheck>('migration', input, { signal })
      .done.then(({ version, findings }) => {
        const warnings = findings.filter(({ severity }) => severity === 'warning');
        // Without a version, the source could not be read.
        if (version === '') this.#warned = null;
        else reportActivity({ warnings: warnings.slice(0, MAX_LISTED).map(describeFinding) });
      })
      .catch((error: unknown) => {
        if (!signal.aborted) log.warn({ error: messageOf(error) }, 'cannot check the source again');
      })
      .finally(() => (this.#isChecking = false));
  }
}

/** Compares the lead's rows with the source's, and records the outcome in the cluster log (M4). */
import type { Comparison, MigrationSettings } from '@radondb/api/agent-protocol';
import type { CompareMessage, MigrationInput } from '@radondb/migration/worker';
import { anySignal, Turn } from '@radondb/runtime';
import type { Compared, Verified } from '../../ha/core/migration.ts';
import { startWorker } from '../../workers/start-worker.ts';
import { differencesOf, progressOf } from './source/problems.ts';
import type { MigrationContext } from './state.ts';
import { targetLogin } from './target.ts';

export const PROPOSE_MS = 10_000;
const SAVE_EVERY_MS = 5_000;

export interface VerifyRequest extends Pick<MigrationSettings, 'source' | 'verifyRequest'> {
  readonly epoch: number;
  readonly schemas: MigrationSettings['schemas'];
  readonly load: number;
  /** The progress to resume. It includes the source's start time, so that a restart is noticed. */
  readonly begun: Compared;
  readonly definitions: string | undefined;
  /** Ends the comparison, and keeps its progress. */
  readonly stop: AbortSignal;
}

export type VerifyContext = Pick<
  MigrationContext,
  'clock' | 'cluster' | 'config' | 'credentials' | 'log' | 'migration'
>;

export async function verify(
  context: VerifyContext,
  request: VerifyRequest,
  signal: AbortSignal,
): Promise<void> {
  const { cluster, clock, log, migration } = context;
  const reportActivity = migration.activityReporter();
  const { epoch, source, schemas, load, begun, definitions } = request;
  let unsaved: Record<string, number> = {};
  const saving = new Turn();
  const save = (result?: Verified): Promise<unknown> => {
    const propose = async (): Promise<void> => {
      const tables = unsaved;
      unsaved = {};
      if (result === undefined && Object.keys(tables).length === 0) return;
      const verified = result ?? cluster.state.site?.verified;
      const site = { kind: 'verified', epoch, verified, compared: { ...begun, tables } } as const;
      await cluster.propose({ kind: 'site', site }, { timeoutMs: PROPOSE_MS, signal });
    };
    const saved = saving.take(propose);
    // If progress cannot be saved, those tables are only compared again.
    return result === undefined ? saved.catch(() => {}) : saved;
  };
  const onMessage = (message: CompareMessage): void => {
    if ('equal' in message) Object.assign(unsaved, message.equal);
    else reportActivity({ progress: progressOf(message) });
  };
  const work = { source, target: targetLogin(context), schemas, load, alreadyEqual: begun.tables };
  const input: MigrationInput = { kind: 'compare', ...work };
  const timer = setInterval(() => void save(), SAVE_EVERY_MS);
  reportActivity({ isVerifying: true });
  try {
    const options = { signal: anySignal(signal, request.stop), onMessage };
    const compared = await startWorker<Comparison, CompareMessage>('migration', input, options)
      .done;
    const result = {
      request: request.verifyRequest,
      equal: compared.verdict === 'equal',
      ...(compared.verdict === 'incomplete' && { incomplete: true }),
      at: new Date(clock.unixMs()).toISOString(),
      tables: compared.tables,
      rows: Math.round(compared.rows),
      differences: differencesOf(compared),
    };
    const { equal, incomplete, rows } = result;
    log.info({ equal, incomplete, rows }, 'compared the rows with the source');
    await save({ result, sourceStartedAt: begun.sourceStartedAt, definitions });
  } finally {
    clearInterval(timer);
    await save();
    reportActivity({ isVerifying: undefined, progress: undefined });
  }
}

/** Compares the lead's rows with the source's, and records the result in the cluster log (M4). */
import type { Comparison, MigrationSettings, TableProgress } from '@radondb/api/agent-protocol';
import type { MigrationInput } from '@radondb/migration/worker';
import { differencesOf, progressOf } from '../../migration/problems.ts';
import { startWorker } from '../../workers/start-worker.ts';
import type { MemberContext } from '../context.ts';
import { targetLogin } from './target.ts';

const PROPOSE_MS = 10_000;

export interface VerifyRequest {
  readonly epoch: number;
  readonly settings: MigrationSettings;
  /** Read before the comparison, so that a restart during it is noticed as well. */
  readonly sourceStartedAt: number;
}

export async function verify(
  context: MemberContext,
  { epoch, settings, sourceStartedAt }: VerifyRequest,
  signal: AbortSignal,
): Promise<void> {
  const { cluster, memory, clock, log } = context;
  const { activity } = memory.migration;
  const { source, verifyRequest } = settings;
  const input: MigrationInput = { kind: 'compare', source, target: targetLogin(context) };
  const onMessage = (progress: TableProgress): void => {
    activity.progress = progressOf(progress);
  };
  activity.isVerifying = true;
  try {
    const options = { signal, onMessage };
    const compared = await startWorker<Comparison, TableProgress>('migration', input, options).done;
    const result = {
      request: verifyRequest,
      equal: compared.verdict === 'equal',
      at: new Date(clock.unixMs()).toISOString(),
      tables: compared.tables,
      rows: Math.round(compared.rows),
      differences: differencesOf(compared),
    };
    log.info({ equal: result.equal, rows: result.rows }, 'compared the rows with the source');
    const site = { kind: 'verified', epoch, verified: { result, sourceStartedAt } } as const;
    await cluster.propose({ kind: 'site', site }, { timeoutMs: PROPOSE_MS, signal });
  } finally {
    activity.isVerifying = undefined;
    activity.progress = undefined;
  }
}

/**
 * For a source that has lost transactions or omitted changes from its binlog. Its GTID set can look
 * right again later, while this cluster lacks some of its rows.
 */
export async function dropVerification(
  { cluster }: MemberContext,
  epoch: number,
  signal: AbortSignal,
): Promise<void> {
  if (cluster.state.site?.verified === undefined) return;
  const site = { kind: 'verified', epoch } as const;
  await cluster.propose({ kind: 'site', site }, { timeoutMs: PROPOSE_MS, signal });
}

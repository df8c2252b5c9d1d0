/** A lead without data checks the source and copies it. It tries again until its epoch ends. */
import { type GtidSet, isEmptyGtids, parseGtidSet } from '@radondb/api';
import type {
  CopyProgress,
  MigrationProblem,
  MigrationSettings,
  SourceCheck,
} from '@radondb/api/agent-protocol';
import { MAX_LISTED, selectionKey } from '@radondb/api/v1';
import { applierAccounts, importAccounts } from '@radondb/migration/accounts';
import { DROP_CHECKPOINTS } from '@radondb/migration/checkpoints';
import type { MigrationInput } from '@radondb/migration/worker';
import { messageOf } from '@radondb/runtime';
import type { MysqldSql } from '../../ha/ports.ts';
import { startWorker } from '../../workers/start-worker.ts';
import { describeFinding, problemOfCheck, progressOf } from './source/problems.ts';
import { SourceReader } from './source/source-reader.ts';
import type { MigrationContext } from './state.ts';
import { targetFacts, targetLogin } from './target.ts';

const CHECK_AGAIN_MS = 10_000;
/** Retries back off unless the copy advances, to spare the source. A spec change ends the wait. */
const COPY_AGAIN_MS = { first: 10_000, max: 3_600_000 };
const ACCOUNTS_MS = 600_000;
const MAX_NOTES = 5;

type CopyMessage = CopyProgress | { readonly note: string };

const NO_GTID: MigrationProblem = {
  reason: 'SourceHasNoGtid',
  message:
    'The source has not executed any transaction with a GTID yet. Commit one there, for example with CREATE DATABASE migration_start; DROP DATABASE migration_start.',
};

export async function copyFromSource(
  context: MigrationContext,
  signal: AbortSignal,
): Promise<void> {
  const { file, supervisor, repair, replicaState, migration } = context;
  await supervisor.kill('DataReplacement');
  replicaState.stopServing();
  try {
    await keepCopying(context, signal);
  } finally {
    migration.reset();
  }
  await supervisor.checkForData();
  await file.update({ hadData: true, stoppedAndSynced: true, unsound: null });
  repair.withdraw();
  supervisor.forgetStartFailure();
}

async function keepCopying(
  context: Pick<
    MigrationContext,
    'config' | 'credentials' | 'log' | 'migration' | 'repair' | 'server'
  >,
  signal: AbortSignal,
): Promise<void> {
  const { server, log, migration } = context;
  let delayMs = COPY_AGAIN_MS.first;
  let furthest = 0;
  let logged: string | undefined;
  for (;;) {
    signal.throwIfAborted();
    migration.changed.clear();
    const { settings } = migration;
    let waitMs = CHECK_AGAIN_MS;
    try {
      if (settings !== null && (await passesCheck(context, settings, signal))) {
        log.info({ host: settings.source.host }, 'copying the data of the migration source');
        const loader = {
          scope: selectionKey(settings.schemas),
          copy: () => copy(context, settings, signal),
          finish: (sql: MysqldSql) => finish(context, { settings, sql }, signal),
        };
        return await server.load(loader, signal);
      }
      const { problem } = migration;
      if (problem && problem.message !== logged) log.warn(problem, 'the migration is blocked');
      logged = problem?.message;
    } catch (error) {
      signal.throwIfAborted();
      const percent = migration.activity.progress?.percent ?? 0;
      if (percent > furthest) delayMs = COPY_AGAIN_MS.first;
      furthest = Math.max(furthest, percent);
      waitMs = delayMs;
      delayMs = Math.min(delayMs * 2, COPY_AGAIN_MS.max);
      const message = `The copy was interrupted and continues after ${waitMs / 1_000} s: ${messageOf(error)}`;
      migration.recordProblem({ reason: 'CopyFailed', message });
      log.warn({ error: messageOf(error) }, 'cannot copy the migration source; retrying');
    }
    await migration.changed.wait(waitMs, signal);
  }
}

async function passesCheck(
  context: Pick<MigrationContext, 'config' | 'credentials' | 'migration'>,
  settings: MigrationSettings,
  signal: AbortSignal,
): Promise<boolean> {
  const { migration } = context;
  const { source } = settings;
  const input: MigrationInput = {
    kind: 'check',
    source,
    target: await targetFacts(context, settings.series),
  };
  const { findings } = await startWorker<SourceCheck>('migration', input, { signal }).done;
  const warnings = findings.filter(({ severity }) => severity === 'warning');
  migration.activityReporter()({ warnings: warnings.slice(0, MAX_LISTED).map(describeFinding) });
  migration.recordProblem(problemOfCheck(findings));
  if (migration.problem !== null) return false;
  // A member without any GTID counts as having no data.
  const reader = new SourceReader(source);
  const { executed } = await reader.facts(signal).finally(() => reader.close());
  migration.recordProblem(isEmptyGtids(executed) ? NO_GTID : null);
  return migration.problem === null;
}

async function copy(
  context: Pick<MigrationContext, 'config' | 'credentials' | 'log' | 'migration' | 'repair'>,
  settings: MigrationSettings,
  signal: AbortSignal,
): Promise<GtidSet> {
  const { log, repair, migration } = context;
  const reportActivity = migration.activityReporter();
  const { source, schemas, maxBytesPerSecond } = settings;
  const checked = migration.activity.warnings ?? [];
  const notes = new Set<string>();
  const onMessage = (message: CopyMessage): void => {
    if ('note' in message) {
      log.warn({ cause: message.note }, 'the copy repeats part of its work');
      notes.add(`CopyRepeated: ${message.note}`);
      reportActivity({
        warnings: [...[...notes].slice(-MAX_NOTES), ...checked].slice(0, MAX_LISTED),
      });
      return;
    }
    reportActivity({ progress: progressOf(message), waitingFor: message.waitingFor });
    repair.recordProgress(`${Math.floor(message.percent)}% copied`);
  };
  const limit = maxBytesPerSecond && { maxBytesPerSecond };
  const input: MigrationInput = {
    kind: 'copy',
    source,
    schemas,
    target: targetLogin(context),
    ...limit,
  };
  const options = { signal, onMessage };
  const copied = await startWorker<{ gtids: string }, CopyMessage>('migration', input, options)
    .done;
  return parseGtidSet(copied.gtids);
}

async function finish(
  context: Pick<MigrationContext, 'config' | 'credentials' | 'migration'>,
  { settings, sql }: { readonly settings: MigrationSettings; readonly sql: MysqldSql },
  signal: AbortSignal,
): Promise<void> {
  const { credentials } = context;
  const { source } = settings;
  const drop = { what: 'drop the checkpoints of the copy', deadlineMs: ACCOUNTS_MS, signal };
  await sql.write(drop, (session) => session.execute(DROP_CHECKPOINTS));
  const reader = new SourceReader(source);
  const facts = await targetFacts(context, settings.series);
  const accounts = await reader.accounts(facts, signal).finally(() => reader.close());
  const use = { what: 'import accounts', deadlineMs: ACCOUNTS_MS, signal };
  const all = [...accounts, ...applierAccounts(settings.schemas)];
  await sql.write(use, (session) => importAccounts(session, all, settings.namespace));
  // Allows reads before the cutover. Its database is created later, or the comparison would fail.
  await sql.ensureApplicationAccount({ ...credentials.application, database: null });
}

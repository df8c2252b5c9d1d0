/**
 * `spec.bootstrap.migrate`: the members do the work, and the controller keeps them informed. Pure.
 */

import type { CompleteMysqlCluster, MemberReport } from '@radondb/api';
import type { MigrationProblem, MigrationReport } from '@radondb/api/agent-protocol';
import { describeMigrationProgress, latestReport } from '@radondb/api/status';
import { isMigrationOver, type MigrationStatus } from '@radondb/api/v1';
import { type Action, EVENT_REASONS } from '../actions.ts';
import { openPrimary } from '../facts/open-primary.ts';
import { lacksRestart, type Revisions } from '../facts/revisions.ts';
import { storedStatus } from '../facts/stored-status.ts';
import type { FeaturePlan } from '../feature.ts';
import type { Observation } from '../observation.ts';
import { withoutCutOver } from './settings.ts';

const CUTTING_OVER_MS = 100;

const SOURCE_MISSING: MigrationProblem = {
  reason: 'SourceMissing',
  message:
    'The volumes hold an unfinished migration, but spec.bootstrap.migrate is missing. Create the MysqlCluster again with that field.',
};

/**
 * @param cluster null while the spec is invalid or paused: the members then keep their settings
 * @param revisions of the server settings that the spec asks for
 */
export function planMigration(
  observation: Observation,
  cluster: CompleteMysqlCluster | null,
  revisions?: Revisions,
): FeaturePlan {
  const before = storedStatus(observation).migration;
  const reported = isMigrationOver(before) ? before : statusOf(observation, before);
  if (reported === undefined) return {};
  const awaited = awaitedRestarts(observation, revisions);
  const status = withAwaited(reported, awaited);
  const fields = { migration: status };
  if (cluster === null) return { fields };
  const events = eventsOf(before, status);
  const { migration: settings, reports } = observation;
  if (status.phase === 'Completed') {
    const { actions = [], conditions = [] } = planWatch(observation);
    return { fields, actions: [...actions, ...events], conditions };
  }
  if (settings === undefined || 'reason' in settings || isMigrationOver(status))
    return { fields, actions: events };
  const isHeld = awaited.length > 0;
  const { revision, cutOver } = isHeld ? withoutCutOver(settings) : settings;
  const members = [...reports]
    .filter(([, report]) => report?.migration && report.migration.revision !== revision)
    .map(([name]) => name);
  const send = { do: 'set-migration', members, ...(isHeld && { isHeld }) } as const;
  const waits = [...reports.values()].some((it) => it?.migration?.activity?.waitingFor);
  const isDue = cutOver && status.phase === 'Following' && !waits && !status.reason;
  return {
    fields,
    actions: members.length === 0 ? events : [send, ...events],
    ...((status.phase === 'CuttingOver' || isDue) && { busyRequeueMs: CUTTING_OVER_MS }),
  };
}

/** The members whose restart a requested cutover waits for. The accounts depend on the settings. */
function awaitedRestarts(
  { migration, reports }: Observation,
  wanted: Revisions | undefined,
): string[] {
  if (migration === undefined || 'reason' in migration || !migration.cutOver) return [];
  return [...reports]
    .filter(([, report]) => wanted !== undefined && lacksRestart(report, wanted))
    .map(([name]) => name);
}

function withAwaited(status: MigrationStatus, awaited: readonly string[]): MigrationStatus {
  if (awaited.length === 0 || status.phase !== 'Following' || status.reason) return status;
  const message = `The cutover is waiting: ${awaited.join(', ')} must first restart with the new settings. See the condition PendingRestart.`;
  return { ...status, message };
}

/** The primary watches the source while the spec names it. Any member can become the primary. */
function planWatch(observation: Observation): FeaturePlan {
  const { migration: settings, reports } = observation;
  if (settings !== undefined && 'reason' in settings) {
    const message = `Cannot watch the source of the migration. ${settings.message} If the source is retired, remove spec.bootstrap and spec.migration.`;
    const { reason } = settings;
    return { conditions: [{ type: 'SourceWatched', status: 'False', reason, message }] };
  }
  const wanted = settings?.revision ?? null;
  const members = [...reports]
    .filter(([, it]) => it?.migration?.stage === 'completed' && it.migration.revision !== wanted)
    .map(([name]) => name);
  return members.length === 0 ? {} : { actions: [{ do: 'set-migration', members }] };
}

/** No member has data yet, so a restart endangers nothing. */
export function awaitsCopy({ reports }: Observation): boolean {
  const all = [...reports.values()];
  return all.length > 0 && all.every((it) => it?.migration && it.disk?.hasData === false);
}

function statusOf(
  observation: Observation,
  before: MigrationStatus | undefined,
): MigrationStatus | undefined {
  const { migration: settings, reports } = observation;
  const latest = currentReport(observation);
  const ofMembers = latest?.migration;
  const kept = listsOf(before);
  const own = settings !== undefined && 'reason' in settings ? settings : undefined;
  if (latest === undefined || ofMembers === undefined)
    return settings === undefined ? before : { ...kept, ...withoutReport(observation, before) };
  const { verification, completed } = ofMembers;
  const known = { ...kept, ...(verification && { verification }) };
  if (completed !== undefined) {
    const message = 'The cluster has taken over from the source.';
    return { phase: 'Completed', message, ...known, ...listsOf(ofMembers), completed };
  }
  if (ofMembers.stage === 'cutting-over')
    return { phase: 'CuttingOver', message: 'Electing the first primary.', ...known };
  const named = reports.get(latest.log.primary ?? '') ?? undefined;
  const lead = named?.log.epoch === latest.log.epoch ? named : undefined;
  const finding = lead?.findings.find(({ type }) => type === 'MigrationBlocked');
  const problem = settings === undefined ? SOURCE_MISSING : (own ?? finding);
  const {
    isVerifying: _verifying,
    waitingFor: _waiting,
    ...figures
  } = lead?.migration?.activity ?? {};
  return {
    ...known,
    ...describe(ofMembers, lead?.migration?.activity),
    ...(lead && { lead: lead.member }),
    ...figures,
    ...(problem && { reason: problem.reason, message: problem.message }),
  };
}

type Lists = Pick<MigrationStatus, 'warnings' | 'accountsWithoutLogin'>;

/** They stay in the status while no lead reports them. */
function listsOf({ warnings, accountsWithoutLogin }: Lists = {}): Lists {
  return { ...(warnings && { warnings }), ...(accountsWithoutLogin && { accountsWithoutLogin }) };
}

function withoutReport(
  observation: Observation,
  before: MigrationStatus | undefined,
): MigrationStatus {
  if (openPrimary(observation) !== null)
    return { phase: 'Skipped', message: 'Nothing was copied: the volumes already had data.' };
  const { migration: settings } = observation;
  const own = settings !== undefined && 'reason' in settings && settings;
  return {
    phase: before?.phase ?? 'Starting',
    message: 'Waiting for the members to start.',
    ...own,
  };
}

/** A member that is behind what the status has already shown must not turn it back. */
function currentReport(observation: Observation): MemberReport | undefined {
  const { epoch = 0 } = storedStatus(observation);
  const latest = latestReport(observation.reports.values());
  return latest && latest.log.epoch >= epoch ? latest : undefined;
}

function describe(
  { stage, verification }: MigrationReport,
  activity: MigrationReport['activity'] = {},
): Pick<MigrationStatus, 'phase' | 'message'> {
  const { progress, waitingFor, isVerifying, lagTransactions } = activity;
  const done = progress === undefined ? '' : `: ${describeMigrationProgress(progress)}`;
  if (stage === 'copying') {
    const waiting = waitingFor === undefined ? '' : ` Waiting: ${waitingFor}.`;
    return progress === undefined
      ? { phase: 'Starting', message: 'Checking the source and preparing a server for the copy.' }
      : { phase: 'Copying', message: `Copying the source${done}.${waiting}` };
  }
  if (isVerifying) return { phase: 'Verifying', message: `Comparing all rows${done}.` };
  const following = (message: string) => ({ phase: 'Following', message }) as const;
  if (lagTransactions === undefined) return following('Connecting to the source.');
  if (waitingFor !== undefined) return following(`The cutover is waiting: ${waitingFor}.`);
  if (activity.lagSeconds === undefined) return following('Catching up with the source.');
  return verification?.equal === true
    ? following('Replicating from the source. The rows are verified, and the cluster can cut over.')
    : following('Catching up with the source. The rows are compared next.');
}

function eventsOf(before: MigrationStatus | undefined, now: MigrationStatus): readonly Action[] {
  const { migrationProgress, migrationBlocked, accountsNotMigrated } = EVENT_REASONS;
  const action = 'Migrate';
  if (now.reason !== undefined) {
    const note = now.message.slice(0, 1_000);
    const event = { type: 'Warning', reason: migrationBlocked, action, note } as const;
    return now.reason === before?.reason ? [] : [{ do: 'event', event }];
  }
  const event = { type: 'Normal', reason: migrationProgress, action, note: now.message } as const;
  if (now.phase === before?.phase) return [];
  const lost = now.phase === 'Completed' ? (now.accountsWithoutLogin ?? []) : [];
  const note = `These accounts of the source cannot log in unless a MysqlUser declares them: ${lost.join(', ')}`;
  const loss = { type: 'Warning', reason: accountsNotMigrated, action } as const;
  const events = [event, ...(lost.length === 0 ? [] : [{ ...loss, note: note.slice(0, 1_000) }])];
  return events.map((it) => ({ do: 'event', event: it }));
}

/** Why no volume may be replaced now, although the members may be healthy. Pure. */

import { storedStatus } from '../facts/stored-status.ts';
import type { PersistedState } from '../persisted-state.ts';
import type { RolloutStep } from '../rollout/next-step.ts';
import type { StorageState } from './state.ts';

const ENDED_RESTORE = /^(Confirmed|Undone|Failed)$/;
const HARMLESS_OPERATIONS: readonly string[] = ['verify', 'maintenance', 'rotate-ca'];
/** A clone has no binary logs, so the old volumes may hold the only ones that these still need. */
const NEED_BINLOGS: readonly string[] = ['Archiving', 'StandbyCurrent'];

export function replacementObstacle(
  { observation, view, log }: StorageState,
  { rollout, persisted }: { readonly rollout: RolloutStep; readonly persisted: PersistedState },
): string | null {
  const { operations = [], conditions = [], upgrade } = storedStatus(observation);
  const reports = [...view.members.values()].filter((report) => report !== null);
  if (rollout.kind !== 'done') return 'members are being restarted';
  if (upgrade?.members !== undefined) return 'MySQL is being upgraded';
  if (persisted.migrates === true) return 'the migration has not cut over yet';
  const running = operations.find(
    ({ state, operation }) => state === 'Running' && !HARMLESS_OPERATIONS.includes(operation),
  );
  if (running !== undefined) return `the operation ${running.operation} is running`;
  const restore = observation.restores?.find((it) => !ENDED_RESTORE.test(it.status?.phase ?? ''));
  if (restore !== undefined) return `the Restore ${restore.metadata.name} has not ended`;
  const holder = reports.find((report) => report.restore?.hasUndo === true);
  if (holder !== undefined) return `${holder.member} holds the undo copy of a restore`;
  const fenced = reports.find(({ fencedByHand }) => fencedByHand === true);
  if (fenced !== undefined) return `${fenced.member} is fenced`;
  const behind = conditions.find((it) => NEED_BINLOGS.includes(it.type) && it.status !== 'True');
  if (behind !== undefined)
    return `the binary logs may still be needed (see the condition ${behind.type})`;
  if (view.members.get(log?.primary ?? '')?.volume?.dataBytes === undefined)
    return 'the primary has not reported the size of its data';
  return null;
}

/** Why a clone of the primary may lack rows that an old volume has. */
export function whyClonesMayLackRows({ observation, view }: StorageState): string | null {
  const emptied = [...view.members.values()].find((report) =>
    report?.findings.some(({ type }) => type === 'TablesEmptied'),
  );
  if (emptied)
    return `a clone has left tables that are not InnoDB empty on ${emptied.member} (see the condition TablesEmptied)`;
  const { differences = [] } = storedStatus(observation).verify ?? {};
  return differences.length === 0
    ? null
    : 'the members have different rows (see the condition DataConsistent)';
}

/**
 * The checks before the pod template gets the new image (U1 and U2 in docs/design/upgrade.md).
 * Pure.
 */
import { timeInName } from '@radondb/api/v1';
import { isUsable, type StoredBackup, taskOf } from '../../stored-backups.ts';
import { openPrimary } from '../facts/open-primary.ts';
import { unsupportedMembers } from '../facts/unsupported.ts';
import { checkOf, describeFindings, lastCheckOf, type UpgradeContext } from './context.ts';
import type { Step } from './types.ts';

type Waiting = Omit<Step, 'template'>;

/** Null when the first member may be upgraded. */
export function prepare(context: UpgradeContext): Step | null {
  const waiting = waitingFor(context);
  return waiting && { ...waiting, template: context.status.from };
}

function waitingFor(context: UpgradeContext): Waiting | null {
  const { observation, status, view, members } = context;
  const primary = openPrimary(observation)?.member;
  if (unsupportedMembers(observation).length > 0)
    return { phase: 'Blocked', message: 'Restart the members first, to update their agents.' };
  const begun = status.backup === undefined ? {} : { backup: status.backup };
  if (primary === undefined)
    return { phase: 'Checking', message: 'Waiting for a primary.', ...begun };
  const check = lastCheckOf(context, primary);
  if (check.kind === 'failed') {
    const list = `radondb upgrade check ${observation.cluster.metadata.name} --to ${status.to}`;
    const message = `The precheck failed. ${describeFindings(check.findings)} The upgrade continues when all findings are fixed; "${list}" lists them.`;
    return { phase: 'Blocked', message, findings: check.findings };
  }
  // A restart for another change of the spec would cost a second switchover.
  const checking: Waiting = {
    phase: 'Checking',
    message: `Running the precheck.${check.kind === 'pending' ? check.note : ''}`,
    restartable: [],
    ...begun,
  };
  const isChecked = checkOf(observation, primary).kind === 'passed';
  if (!isChecked && status.phase === 'Checking' && status.backup === undefined) return checking;
  const waiting = forStandby(context) ?? forWindow(context) ?? forBackup(context);
  if (waiting !== null) return waiting;
  const down = members.filter((name) => !view.ready.includes(name));
  if (down.length > 0) {
    const message = `Waiting for ${down.join(', ')} to become ready.`;
    return { ...checking, message, restartable: down };
  }
  return isChecked ? null : checking;
}

/** A standby of the older series could stop at the first write of a newer primary. */
function forStandby({ observation, spec, status }: UpgradeContext): Waiting | null {
  const primary = openPrimary(observation);
  if (spec.sites === undefined || primary?.site?.role === 'standby') return null;
  const peer = primary?.link?.peer;
  if (peer?.series === status.to) return null;
  const state = peer ? `does not run MySQL ${status.to} yet` : 'does not answer';
  const message = `The standby site ${spec.sites.peer.name} ${state}. Upgrade it first.`;
  return { phase: 'WaitingForStandby', message };
}

/** A backup that has outlasted one window counts for the next. */
function forWindow({ isWindowOpen, status: { backup } }: UpgradeContext): Waiting | null {
  if (isWindowOpen) return null;
  const message = 'Waiting for the maintenance window.';
  return { phase: 'WaitingForWindow', message, ...(backup !== undefined && { backup }) };
}

function forBackup({ observation, spec, status, view }: UpgradeContext): Waiting | null {
  const isStandby = view.site?.role === 'standby';
  if (spec.backup === undefined || spec.upgrade?.backup === false || isStandby) return null;
  const { name } = observation.cluster.metadata;
  const backup = status.backup ?? `${name}-upgrade-${timeInName(new Date(observation.nowMs))}`;
  const found = observation.upgrade?.backup as StoredBackup | undefined;
  if (found === undefined || taskOf(found) !== null) {
    const message = `Waiting for the Backup ${backup}.`;
    return { phase: 'BackingUp', message, backup, restartable: [] };
  }
  if (isUsable(found)) return null;
  const message = `The Backup ${backup} failed. Fix the cause that its status names and delete it to try again, or set spec.upgrade.backup to false.`;
  return { phase: 'Blocked', message, backup };
}

/**
 * A clone works only within one MySQL series, and all pods share a template. So the template gets
 * the series that a member needs until that member has restarted with it. A crash recovery is
 * handled in the same way. See U5 and U7 in docs/design/upgrade.md. Pure.
 */
import { seriesDiffer } from '@radondb/api';
import type { UpgradeStatus } from '@radondb/api/v1';
import { openPrimary } from '../facts/open-primary.ts';
import { hasStartedWith } from '../facts/revisions.ts';
import { readConfig } from '../persisted-state.ts';
import type { UpgradeContext } from './context.ts';
import { seriesOfMember } from './facts.ts';

export function planCloning(context: UpgradeContext): Pick<UpgradeStatus, 'cloning' | 'cloned'> {
  const { observation, status, members } = context;
  const { cloning } = status;
  // A member that leaves and is added again is a new member, which needs its first clone.
  const cloned = status.cloned?.filter((name) => members.includes(name));
  const unchanged = cloned && { cloned };
  if (cloning === undefined) return { ...unchanged, ...nextCloning(context) };
  const { member, version } = cloning;
  const report = observation.reports.get(member) ?? null;
  const isRestarted = seriesOfMember(report) === version;
  const config = readConfig(observation);
  if (isRestarted && config !== null && hasStartedWith(report, config)) {
    // Only a clone on the old series is recorded, because a second one stops the upgrade.
    const isCrashRecovery = report?.findings.some((it) => it.type === 'UncleanShutdown');
    return version === status.from && !isCrashRecovery
      ? { cloned: [...new Set([...(cloned ?? []), member])] }
      : { ...unchanged };
  }
  const isStillNeeded =
    members.includes(member) &&
    (report === null || isRestarted || report.needsSeries === version) &&
    !seriesDiffer(seriesOfMember(openPrimary(observation)), version);
  return { ...unchanged, ...(isStillNeeded && { cloning }) };
}

/** The first member that needs a restart with the other series, and may have one. */
function nextCloning(context: UpgradeContext): Pick<UpgradeStatus, 'cloning'> {
  const { observation, status, members, view } = context;
  for (const member of members) {
    const {
      needsSeries: version,
      needsRecovery,
      findings = [],
    } = observation.reports.get(member) ?? {};
    if (version === undefined || ![status.from, status.to].includes(version)) continue;
    // If the upgrade itself is the cause, another clone would only repeat the failure.
    const hasFailed =
      status.cloned?.includes(member) === true ||
      findings.some(({ reason }) => reason === 'MysqldDoesNotStart');
    if (version === status.to || needsRecovery || !hasFailed || !view.open)
      return { cloning: { member, version } };
  }
  return {};
}

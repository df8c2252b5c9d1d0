/** What an upgrade in progress needs beyond the usual observation. */

import type { MemberClient, MemberTarget } from '@radondb/agent-client';
import type { UpgradeCheck } from '@radondb/api/agent-protocol';
import type { KubeObject, ObjectName, Resource } from '@radondb/kube';
import { BACKUPS } from '@radondb/kube/resources';
import { openPrimary } from '../facts/open-primary.ts';
import { storedStatus } from '../facts/stored-status.ts';
import type { Observation } from '../observation.ts';
import { seriesOfMember } from './facts.ts';
import type { UpgradeObservation } from './types.ts';

/** An agent answers after one second, even if its check is still running. */
const ANSWER_WITHIN_MS = 3_000;
/** In these phases no step waits for the precheck. */
const WITHOUT_PRECHECK = ['WaitingForWindow', 'UpgradingReplicas', 'Held', 'Finishing'];

export interface ObserveUpgradeDeps {
  readonly read: (resource: Resource, name: ObjectName) => KubeObject | undefined;
  readonly members: Partial<Pick<MemberClient, 'upgradeCheck'>>;
  readonly targetOf: (member: string) => MemberTarget | null;
}

export async function observeUpgrade(
  { read, members, targetOf }: ObserveUpgradeDeps,
  seen: Observation,
  signal: AbortSignal,
): Promise<{ readonly upgrade?: UpgradeObservation }> {
  const { upgrade } = storedStatus(seen);
  if (upgrade === undefined || upgrade.phase === 'RollingBack') return {};
  const { to, phase } = upgrade;
  const primary = WITHOUT_PRECHECK.includes(phase) ? null : openPrimary(seen);
  const checks = new Map<string, UpgradeCheck | Error>();
  const asking = [...seen.reports].map(async ([member, report]) => {
    const isVerified = upgrade.members?.some(({ name, verified }) => name === member && verified);
    const isDue = seriesOfMember(report) === to ? !isVerified : report === primary;
    const target = targetOf(member);
    if (!isDue || !report?.mysql || target === null) return;
    const options = { signal, timeoutMs: ANSWER_WITHIN_MS };
    const check = await members.upgradeCheck?.(target, { to }, options).then(
      (answer) => answer.check,
      (error: Error) => error,
    );
    if (check) checks.set(member, check);
  });
  await Promise.all(asking);
  signal.throwIfAborted();
  const namespace = seen.cluster.metadata.namespace ?? 'default';
  const backup = upgrade.backup && read(BACKUPS, { namespace, name: upgrade.backup });
  return { upgrade: { checks, ...(backup && { backup }) } };
}

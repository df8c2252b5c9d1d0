/** Chooses the next step of a rolling restart. Pure. */
import type { MemberReport } from '@radondb/api';
import { type ClusterView, refusesLogins, rejectionOf } from '@radondb/api/status';
import type { PodFacts } from '../facts/pods.ts';
import { hasReceivedAll, isCatchingUp } from './catching-up.ts';
import { lockedOutPrimary, whyLoginsHold } from './logins.ts';

export type RolloutStep =
  | { readonly kind: 'done' }
  /** `isHeld`: no member is restarting, and none will until the user releases the hold. */
  | {
      readonly kind: 'wait';
      readonly why: string;
      readonly isHeld?: true;
      /** The members that are stopped next, after they have flushed their buffer pools. */
      readonly flushing?: readonly string[];
    }
  | { readonly kind: 'delete'; readonly pod: PodFacts }
  | { readonly kind: 'switchover'; readonly from: string; readonly to?: string };

export interface RolloutInput {
  readonly members: readonly string[];
  readonly pods: readonly PodFacts[];
  readonly view: ClusterView;
  /** The cluster has never taken writes: there is nothing to protect yet. */
  readonly isNew: boolean;
  /** The StatefulSet controller has seen the template: a pod deleted now comes back with it. */
  readonly isTemplateSeen: boolean;
}

/**
 * Restarts the replicas one at a time, highest ordinal first, and only while every other member is
 * ready and has caught up. A switchover follows, and then the former primary restarts. A member
 * that is already out of service restarts without waiting, because that may repair it.
 */
export function nextRolloutStep(input: RolloutInput): RolloutStep {
  return afterRecoveryOrClone(voterStep(input), input.view);
}

function voterStep(input: RolloutInput): RolloutStep {
  const { members, pods, view, isNew, isTemplateSeen } = input;
  const outdated = pods.filter((pod) => pod.restart !== undefined).toReversed();
  if (outdated.length === 0) return { kind: 'done' };
  if (!isTemplateSeen) return wait('the StatefulSet controller has not seen the new template yet');
  const away = members.filter((name) =>
    pods.every((pod) => pod.name !== name || pod.isTerminating),
  );
  if (away.length > 0) return wait(`pod ${away.join(', ')} is not back yet`);
  const primary = view.log?.primary ?? null;
  // Restarting a member that is out of service costs no availability.
  const outOfService = outdated.find((pod) => isOutOfService(pod, { ...input, primary }));
  if (outOfService !== undefined) return { kind: 'delete', pod: outOfService };
  if (isNew) return restartFirst(outdated);
  if (!view.open) return wait('no primary is available');
  const lockedOut = lockedOutPrimary(pods, view);
  if (lockedOut !== null) {
    const hasTarget = view.readyVoters.some((name) => !refusesLogins(view, name));
    return hasTarget ? { kind: 'switchover', from: lockedOut.name } : restartFirst([lockedOut]);
  }
  const refuses = ({ name }: PodFacts): number => Number(refusesLogins(view, name));
  const replicas = outdated
    .filter((pod) => pod.name !== primary)
    .toSorted((a, b) => refuses(b) - refuses(a));
  const down = members.filter((name) => !view.ready.includes(name));
  const behind = members.filter((name) => isCatchingUp(view, name));
  const unhealthy = [...down, ...behind];
  if (unhealthy.length > 0) {
    // A restart may repair an unready or lagging replica. Two replicas that only apply slowly must
    // not wait for each other, because the remaining one still acknowledges commits.
    const acknowledging = replicas
      .map(({ name }) => name)
      .filter((name) => hasReceivedAll(view, name));
    const next = replicas.find(
      ({ name }) =>
        unhealthy.includes(name) &&
        unhealthy.every((other) => other === name || acknowledging.includes(other)),
    );
    if (next === undefined) return wait(describeUnready(down, behind));
    const held = whyLoginsHold(pods, view);
    return held === null ? { kind: 'delete', pod: next } : wait(held);
  }
  const rejected = waitIfRejected(input);
  if (rejected !== null) return rejected;
  const [replica] = replicas;
  if (replica !== undefined) return { kind: 'delete', pod: replica };
  if (primary !== null && members.length > 1) return { kind: 'switchover', from: primary };
  return restartFirst(outdated);
}

/**
 * Readers restart independently of the voters, because no write depends on them. They restart one
 * at a time, so that the others keep serving reads.
 */
export function nextReaderStep(input: Omit<RolloutInput, 'isNew'>): RolloutStep {
  const { members, pods, view, isTemplateSeen } = input;
  const outdated = pods.filter((pod) => pod.restart !== undefined).toReversed();
  const outOfService = outdated.find(
    (pod) => !pod.isRunning || view.members.get(pod.name)?.state === 'failed',
  );
  const next =
    outOfService ?? outdated.find(({ name }) => refusesLogins(view, name)) ?? outdated[0];
  if (next === undefined) return { kind: 'done' };
  if (!isTemplateSeen) return wait('the StatefulSet controller has not seen the new template yet');
  const down = members.filter((name) => name !== next.name && !view.ready.includes(name));
  if (outOfService === undefined && down.length > 0) return wait(describeUnready(down, []));
  const rejected = outOfService === undefined ? waitIfRejected(input) : null;
  if (rejected !== null) return rejected;
  return next.isTerminating
    ? wait(`pod ${next.name} is not back yet`)
    : afterRecoveryOrClone({ kind: 'delete', pod: next }, view);
}

/**
 * A restart would discard the progress of a crash recovery, or of a clone to or from the member.
 */
function afterRecoveryOrClone(step: RolloutStep, view: ClusterView): RolloutStep {
  if (step.kind !== 'delete' || !step.pod.isRunning) return step;
  const own = view.members.get(step.pod.name);
  if (own?.working && own.mysql === null && own.state !== 'cloning')
    return wait(`${step.pod.name} is still starting mysqld`);
  // A complete copy may be waiting for the primary that only this restart can bring back.
  if (!view.open) return step;
  if (own?.link?.isDonor) return wait(`the standby site is cloning ${step.pod.name}`);
  for (const [name, report] of view.members) {
    const donor = report?.state === 'cloning' ? report.donor : undefined;
    if (donor !== undefined && [name, donor].includes(step.pod.name))
      return wait(`${name} is cloning ${donor}`);
  }
  return step;
}

/** Restarting more members would only repeat the failure, until no pod is left in the Services. */
function waitIfRejected({ pods, view }: Omit<RolloutInput, 'isNew'>): RolloutStep | null {
  const settled = pods.filter((pod) => pod.restart === undefined);
  const unready = settled.find((it) => it.isExporterDown === true);
  if (unready !== undefined)
    return wait(`the exporter of ${unready.name} is not running: check spec.monitoring.exporter`);
  const broken = settled.find((it) => it.downSidecar !== undefined);
  if (broken !== undefined)
    return wait(`the sidecar ${broken.downSidecar} of ${broken.name} is not running`);
  const pod = settled.find((it) => rejectionOf(view.members.get(it.name)) !== null);
  if (pod !== undefined) return wait(`MySQL rejected the settings on ${pod.name}`);
  const why = whyLoginsHold(pods, view);
  return why === null ? null : wait(why);
}

function isOutOfService(
  pod: PodFacts,
  { view, members, primary }: RolloutInput & { readonly primary: string | null },
): boolean {
  const alone = members.length === 1;
  const report: MemberReport | null = view.members.get(pod.name) ?? null;
  if (pod.isRunning) {
    // It may be the only one with every write, and cannot open until replicas can log in to it.
    if (!view.open && report?.logins?.replicas === 'refused') return true;
    // While there is a primary, the normal order applies. Without one, a voter that has only
    // refused its epoch or failed to clone is still needed for the election.
    return report?.state === 'failed' && (alone || (!view.open && !startsMysqld(report)));
  }
  return alone || pod.name !== primary || !view.open;
}

/** If mysqld cannot start, only another configuration or image helps. */
function startsMysqld({ findings }: MemberReport): boolean {
  return findings.every(({ reason }) => reason !== 'MysqldDoesNotStart');
}

/** The text omits the lag, because every change of a condition causes a status write. */
function describeUnready(down: readonly string[], behind: readonly string[]): string {
  const clause = (names: readonly string[], one: string, many: string): readonly string[] =>
    names.length === 0 ? [] : [`${names.join(', ')} ${names.length === 1 ? one : many}`];
  return [
    ...clause(down, 'is not ready yet', 'are not ready yet'),
    ...clause(
      behind,
      'has not caught up with the primary yet',
      'have not caught up with the primary yet',
    ),
  ].join('; ');
}

/** For conditions and the messages of operations. Empty if no restart is due. */
export function describeStep(step: RolloutStep | null): string {
  if (step?.kind === 'wait') return `The next restart is waiting: ${step.why}.`;
  if (step?.kind === 'delete') return `Now: ${step.pod.name}.`;
  return step?.kind === 'switchover' ? `Switching over from ${step.from} first.` : '';
}

function restartFirst(pods: readonly PodFacts[]): RolloutStep {
  const [pod] = pods;
  return pod === undefined ? { kind: 'done' } : { kind: 'delete', pod };
}

function wait(why: string): RolloutStep {
  return { kind: 'wait', why };
}

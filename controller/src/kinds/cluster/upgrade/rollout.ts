/**
 * Restricts the rolling restart while the MySQL image changes, so that a bad image stops as few
 * members as possible. See docs/design/upgrade.md. Pure.
 */
import { isReaderName } from '@radondb/api';
import type { UpgradeStatus } from '@radondb/api/v1';
import type { PodFacts } from '../facts/pods.ts';
import { namesOf } from '../persisted-state.ts';
import type { RolloutStep } from '../rollout/next-step.ts';
import { planRollout, viewOf } from '../rollout/plan.ts';
import { podImage } from './facts.ts';
import type { UpgradePlan } from './plan.ts';

type RolloutOptions = Parameters<typeof planRollout>[0];

interface Limit {
  /** The members that may restart now. */
  readonly restartable: readonly string[];
  /** The step to report when only other members still need a restart. */
  readonly wait: Extract<RolloutStep, { kind: 'wait' }>;
}

export function planGuardedRollout(options: RolloutOptions, upgrade: UpgradePlan): RolloutStep {
  const { status } = upgrade;
  if (options.model.running === 0) return planRollout(options);
  if (status?.cloning !== undefined) return restartForClone(options, status.cloning.member);
  const limit = status === undefined ? newImageLimit(options) : upgradeLimit(status, upgrade);
  return limit === null ? planRollout(options) : planWithinLimit(options, limit);
}

/** Plans the rollout as if the members outside the limit needed no restart. */
function planWithinLimit(options: RolloutOptions, { restartable, wait }: Limit): RolloutStep {
  const isDeferred = (pod: PodFacts): boolean =>
    pod.restart !== undefined && !restartable.includes(pod.name);
  const pods = options.pods.map((pod) => (isDeferred(pod) ? { ...pod, restart: undefined } : pod));
  const step = planRollout({ ...options, pods });
  return step.kind === 'done' && options.pods.some(isDeferred) ? wait : step;
}

/**
 * Restarts a member with the MySQL series that it needs for a clone or a crash recovery. It is out
 * of service until then, so the other members need not be ready.
 */
function restartForClone({ pods, objects }: RolloutOptions, member: string): RolloutStep {
  const pod = pods.find(({ name }) => name === member);
  const needsRestart = pod?.restart !== undefined && !pod.isTerminating;
  const template = isReaderName(objects.cluster, member) ? objects.readers : objects.voters;
  if (needsRestart && template?.isTemplateSeen === true) return { kind: 'delete', pod };
  return { kind: 'wait', why: `${member} is being restarted for a clone or a crash recovery` };
}

/** During an upgrade to another series, its current phase decides which members may restart. */
function upgradeLimit({ to, phase }: UpgradeStatus, { restartable }: UpgradePlan): Limit | null {
  if (restartable === undefined) return null;
  const why = `the upgrade to MySQL ${to} is in the phase ${phase}`;
  return { restartable, wait: { kind: 'wait', why, ...(phase === 'Held' && { isHeld: true }) } };
}

/**
 * The limit for a new image of the same series. Readers and voters restart independently, so a bad
 * image would stop one of each. The first member that gets the image is therefore a canary: no
 * ready member restarts until a member is ready with that image.
 */
function newImageLimit(options: RolloutOptions): Limit | null {
  const view = viewOf(options.observation, options.persisted);
  const readers = view.log?.readers?.map(({ name }) => name) ?? [];
  if (readers.length === 0 || !view.open) return null;

  const isImageProven = view.ready.some((name) => imageStateOf(options, name) === 'current');
  if (isImageProven) return null;

  const { members } = namesOf(options.persisted);
  const joined = [...readers, ...(view.log?.voters ?? [])].filter((it) => members.includes(it));
  const canary = joined.find((name) => imageStateOf(options, name) !== 'outdated');
  if (canary === undefined) return null;

  const unready = members.filter((name) => !view.ready.includes(name));
  const why = `${canary}, the first member with the new image, is not ready yet`;
  return { restartable: unready, wait: { kind: 'wait', why } };
}

/** `recreating`: the pod is missing or terminating, and its replacement gets the new image. */
function imageStateOf(
  { observation, pods, model }: RolloutOptions,
  member: string,
): 'current' | 'recreating' | 'outdated' {
  if (podImage(observation, member) === model.mysql.image) return 'current';
  const pod = pods.find(({ name }) => name === member);
  if (pod === undefined) return 'recreating';
  // An admission webhook can rewrite image names, so a pod with no restart due counts as current.
  if (pod.restart === undefined) return 'current';
  return pod.isTerminating ? 'recreating' : 'outdated';
}

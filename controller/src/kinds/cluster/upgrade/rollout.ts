/** Limits the rolling restart to the members that a change of image may reach now. Pure. */
import { isReaderName } from '@radondb/api';
import { namesOf } from '../kept.ts';
import { isCurrent, planRollout, viewOf } from '../plan-rollout.ts';
import type { RolloutStep } from '../rollout.ts';
import { podImage } from './facts.ts';
import type { UpgradePlan } from './plan.ts';

type RolloutOptions = Parameters<typeof planRollout>[0];

interface Limit {
  readonly restartable: readonly string[];
  readonly why: string;
}

export function planGuardedRollout(options: RolloutOptions, upgrade: UpgradePlan): RolloutStep {
  const { objects } = options;
  const { status, restartable, outdated = [] } = upgrade;
  if (options.model.running === 0) return planRollout(options);
  if (status?.cloning !== undefined) return restartForClone(options, status.cloning.member);
  const why = `the upgrade to MySQL ${status?.to} is in the phase ${status?.phase}`;
  const limit =
    status === undefined ? untilImageWorks(options) : restartable && { restartable, why };
  const pods = options.pods.map((it) =>
    outdated.includes(it.name) ? { ...it, revision: '' } : it,
  );
  if (!limit) return planRollout({ ...options, pods });
  const held = pods.filter((it) => !limit.restartable.includes(it.name) && !isCurrent(it, objects));
  // The rollout leaves alone a pod that seems to be current.
  const shown = pods.map((pod) =>
    held.includes(pod) ? { ...pod, revision: templateOf(options, pod.name)?.revision ?? '' } : pod,
  );
  const step = planRollout({ ...options, pods: shown });
  return step.kind === 'done' && held.length > 0 ? { kind: 'wait', why: limit.why } : step;
}

/** The member does nothing for the cluster until then, so the others need not be ready. */
function restartForClone(options: RolloutOptions, member: string): RolloutStep {
  const pod = options.pods.find(({ name }) => name === member);
  const isDue = pod !== undefined && !pod.isTerminating && !isCurrent(pod, options.objects);
  if (isDue && templateOf(options, member)?.isTemplateSeen === true) return { kind: 'delete', pod };
  return { kind: 'wait', why: `${member} is being restarted for a clone` };
}

/**
 * Readers and voters are restarted independently, so a bad image would stop one of each. No working
 * member gets another image until the first member that got it is ready.
 */
function untilImageWorks({
  observation,
  kept,
  objects,
  pods,
  model,
}: RolloutOptions): Limit | null {
  const view = viewOf(observation, kept);
  const readers = view.log?.readers?.map(({ name }) => name) ?? [];
  if (readers.length === 0 || !view.open) return null;
  const { members } = namesOf(kept);
  const joined = [...readers, ...(view.log?.voters ?? [])].filter((it) => members.includes(it));
  const hasImage = (name: string): boolean =>
    podImage(observation, name) === model.mysql.image ||
    pods.some((pod) => pod.name === name && isCurrent(pod, objects));
  if (view.ready.some(hasImage)) return null;
  const first = joined.find(
    (name) => hasImage(name) || !pods.some((pod) => pod.name === name && !pod.isTerminating),
  );
  if (first === undefined) return null;
  const restartable = members.filter((name) => !view.ready.includes(name));
  return { restartable, why: `${first}, the first member with the new image, is not ready yet` };
}

function templateOf({ objects }: RolloutOptions, member: string) {
  return isReaderName(objects.cluster, member) ? objects.readers : objects.voters;
}

/** Why a member needs a restart. Pure. */
import { isReaderName } from '@radondb/api';
import type { PodFacts, Restart } from '../facts/pods.ts';
import { isAskedToRestart, isRequested } from '../facts/requests.ts';
import { lacksRestart, type Revisions } from '../facts/revisions.ts';
import { awaitsRolloutRestart } from '../facts/rollout-restart.ts';
import { unsupportedMembers } from '../facts/unsupported.ts';
import type { ObjectsPlan } from '../objects/plan.ts';
import type { Observation } from '../observation.ts';
import {
  AGENT_ANNOTATION,
  matchesTemplate,
  STATIC_REVISION_ANNOTATION,
} from '../resources/pod-template.ts';

/** The event of a restart names the first cause that does not have to wait. */
export function restartsOf(
  pod: PodFacts,
  observation: Observation,
  wanted: {
    readonly objects: ObjectsPlan;
    readonly revisions: Revisions;
    /** Members whose file system is resized only when it is mounted again. */
    readonly remounts: readonly string[];
    readonly autoUpdates: boolean;
  },
): readonly Restart[] {
  const isChanged = !isCurrent(pod, wanted.objects);
  // A new pod can have mounted a ConfigMap that is older than itself.
  const isStale = lacksRestart(observation.reports.get(pod.name), wanted.revisions);
  const isAsked =
    isAskedToRestart(observation, pod.uid) ||
    awaitsRolloutRestart(observation, pod.name) ||
    (isChanged && isRequested(observation, 'restart'));
  const requested = isAsked && { cause: 'on request', waitsForWindow: false };
  const update = wanted.autoUpdates &&
    pod.annotations[AGENT_ANNOTATION] !== observation.operator.agentImage && {
      cause: 'to update its agent',
      waitsForWindow: true,
    };
  if (!hasKnownRevisions(pod, observation)) return [requested, update].filter((it) => it !== false);
  return [
    requested,
    wanted.remounts.includes(pod.name) && {
      cause: 'to resize its file system',
      waitsForWindow: false,
    },
    isChanged && { cause: 'because its configuration or image has changed', waitsForWindow: true },
    isStale && {
      cause: 'because it started with an outdated ConfigMap',
      waitsForWindow: true,
    },
    update,
  ].filter((it) => it !== false);
}

/**
 * An unsupported release computed its revisions differently, so a difference does not prove that
 * the user has changed anything. The pod of a silent member is recognized by its annotations.
 */
function hasKnownRevisions({ name, annotations }: PodFacts, observation: Observation): boolean {
  if (unsupportedMembers(observation).length > 0) return false;
  return Boolean(observation.reports.get(name) ?? annotations[STATIC_REVISION_ANNOTATION]);
}

/** The pod was created from the current template, or from one that differs in nothing that it runs. */
export function isCurrent(pod: PodFacts, { voters, readers, cluster }: ObjectsPlan): boolean {
  const template = isReaderName(cluster, pod.name) ? readers : voters;
  if (template === null) return false;
  return (
    matchesTemplate(pod.annotations, template.annotations) ||
    template.isEquivalent(pod.annotations, pod.lacksImage !== true)
  );
}

/** What an observation says about MySQL series and images. Pure. */
import {
  isReaderName,
  type MemberReport,
  newestSeries,
  readersSetName,
  recordOf,
  seriesOf,
  statefulSetName,
} from '@radondb/api';
import { objectKey } from '@radondb/kube/clusters';
import { openPrimary } from '../facts/open-primary.ts';
import { containerOf, mysqlAmong } from '../facts/pods.ts';
import { storedStatus } from '../facts/stored-status.ts';
import { nonTerminatingNames, type Observation } from '../observation.ts';
import type { PersistedState } from '../persisted-state.ts';
import { type Annotations, matchesTemplate } from '../resources/pod-template.ts';
import { isUnstarted } from './retained.ts';

type Objects = Pick<Observation, 'objects' | 'cluster'>;

/** The reasons of a waiting container that need the user's action. */
const CANNOT_START = /^((Err)?Image|InvalidImageName|CrashLoop|(Create|Run)Container)/;

export function seriesOfMember(report: MemberReport | null | undefined): string | undefined {
  return report?.series ?? seriesOf(report?.mysql?.version);
}

/** `status.mysqlVersion`. It never falls, and is undefined until a primary has opened. */
export function reachedSeries(
  observation: Observation,
  persisted: PersistedState | null,
): string | undefined {
  const { mysqlVersion, epoch } = storedStatus(observation);
  // The status may name the series of retained volumes that have been deleted since.
  if (
    isUnstarted(observation) &&
    nonTerminatingNames(observation, 'PersistentVolumeClaim').length === 0
  )
    return undefined;
  const logged = [...observation.reports.values()].map((report) => report?.log.series);
  const seen = newestSeries([mysqlVersion, ...logged, seriesOfMember(openPrimary(observation))]);
  const hasRun =
    epoch !== undefined && persisted?.bootstrap === false && persisted.isRestoring !== true;
  return (
    seen ??
    (hasRun && observation.reports.size === 0 ? (persisted.version ?? undefined) : undefined)
  );
}

export function podImage({ objects }: Objects, member: string): string | undefined {
  return imageIn(objects.get(objectKey('Pod', member)));
}

/** The image in the voters' pod template. */
export function templateImage(seen: Objects): string | undefined {
  return imageIn(templateOf(seen, statefulSetName(seen.cluster.metadata.name)));
}

/**
 * Whether the member's pod was made from a template that has this image now. The pod's own image is
 * not compared, because an admission webhook may have rewritten it.
 */
export function isMadeWith(seen: Objects, member: string, image: string): boolean {
  const { name } = seen.cluster.metadata;
  const set = isReaderName(name, member) ? readersSetName(name) : statefulSetName(name);
  const template = templateOf(seen, set);
  const pod = seen.objects.get(objectKey('Pod', member));
  return (
    imageIn(template) === image && matchesTemplate(annotationsOf(pod), annotationsOf(template))
  );
}

/** The kubelet's reason, if the member's container cannot start. */
export function whyNoContainer({ objects }: Objects, member: string): string | null {
  const { state } = containerOf(objects.get(objectKey('Pod', member))?.['status']);
  const { reason, message } = recordOf(state['waiting']);
  if (typeof reason !== 'string' || !CANNOT_START.test(reason)) return null;
  return typeof message === 'string' ? `${reason}: ${message}` : reason;
}

function templateOf({ objects }: Objects, set: string): unknown {
  return recordOf(objects.get(objectKey('StatefulSet', set))?.['spec'])['template'];
}

export function imageIn(pod: unknown): string | undefined {
  const { image } = mysqlAmong(recordOf(recordOf(pod)['spec'])['containers']);
  return typeof image === 'string' ? image : undefined;
}

function annotationsOf(pod: unknown): Annotations {
  return recordOf(recordOf(recordOf(pod)['metadata'])['annotations']);
}

/** Patches within a MySQL series: `spec.maintenance.autoUpdate` and UpdateAvailable. Pure. */
import { type CompleteMysqlCluster, isSameImage, possibleMembers, seriesOf } from '@radondb/api';
import type { MaintenanceStatus } from '@radondb/api/v1';
import { EVENT_REASONS } from '../actions.ts';
import { CONTROLLER_REASONS as R } from '../facts/reasons.ts';
import { storedReason, storedStatus } from '../facts/stored-status.ts';
import type { FeaturePlan } from '../feature.ts';
import { evaluateWindow } from '../maintenance/window-state.ts';
import type { Observation } from '../observation.ts';
import { isMadeWith, podImage, templateImage, whyNoContainer } from './facts.ts';

/** The repository, a version with at least three parts, and a variant such as `-oraclelinux9`. */
const PATCH_IMAGE = /^([^@]+):(\d+(?:\.\d+){2,3})(-[\w.-]+)?(?:@.+)?$/;

export interface UpdatePlan {
  /** With the image that is applied now. Null if the stored spec is invalid. */
  readonly cluster: CompleteMysqlCluster | null;
  /** The image that replaces that of the spec. */
  readonly image?: string;
  /** For `status.maintenance.pending`. */
  readonly pending: readonly string[];
}

export function planUpdate(
  observation: Observation,
  cluster: CompleteMysqlCluster | null,
): UpdatePlan {
  if (cluster?.spec.maintenance?.autoUpdate !== true) return { cluster, pending: [] };
  const { spec } = cluster;
  const { maintenance, upgrade } = storedStatus(observation);
  const asked = spec.mysql.image ?? observation.operator.mysqlImages[spec.mysql.version];
  const running = runningImages(observation);
  const adopted = newestOf(asked, [maintenance?.image, upgrade?.fromImage, ...running]);
  const wanted = upgrade ? adopted : newestOf(adopted, [newestImage(observation, cluster)]);
  // Outside the window the template stays as it is, because any recreated pod would use it.
  const isDue = running.length === 0 || evaluateWindow(observation, spec).isOpen;
  const image = isDue ? wanted : adopted;
  const pending = image === wanted ? [] : [`update to ${wanted}`];
  if (image === asked) return { cluster, pending };
  const updated = { ...cluster, spec: { ...spec, mysql: { ...spec.mysql, image } } };
  return { cluster: updated, image, pending };
}

/** @param maintenance the planned status of the window. Absent while the spec is not in force. */
export function updateStatus(
  observation: Observation,
  update: UpdatePlan,
  maintenance: MaintenanceStatus | undefined,
): FeaturePlan {
  const { cluster, image } = update;
  const fields = maintenance && image ? { maintenance: { ...maintenance, image } } : {};
  if (cluster === null) return { fields };
  const newest = newestImage(observation, cluster);
  const version = versionOf(newest);
  const older = olderVersions(observation, version);
  if (version === undefined || older.length === 0) return { fields };
  const { mysql } = cluster.spec;
  const applied = versionOf(mysql.image ?? observation.operator.mysqlImages[mysql.version]);
  const failure = update.image && failureOf(observation, update.image);
  const isPending =
    !failure &&
    (update.pending.length > 0 || (applied !== undefined && !isNewerPatch(version, applied)));
  const reason = isPending ? R.updatePending : R.newerPatch;
  const advice = failure || (isPending ? 'The update is pending.' : adviceFor(cluster, newest));
  const message = `The cluster runs MySQL ${older.join(' and ')}, and can lack the security fixes of ${version}. ${advice}`;
  const isNews = !isPending && storedReason(observation, 'UpdateAvailable') !== reason;
  const event = {
    type: 'Warning',
    reason: EVENT_REASONS.updateAvailable,
    action: 'Upgrade',
  } as const;
  return {
    fields,
    conditions: [{ type: 'UpdateAvailable', status: 'True', reason, message }],
    events: isNews ? [{ ...event, note: message }] : [],
  };
}

/** Nobody watches an automatic update, so its failure names the way back. */
function failureOf(observation: Observation, image: string): string | undefined {
  const [member] = [...observation.reports.keys()].filter(
    (it) => isMadeWith(observation, it, image) && whyNoContainer(observation, it) !== null,
  );
  if (member === undefined) return undefined;
  return `${member} does not start with ${image}: ${whyNoContainer(observation, member)}. Make that image available, or set spec.maintenance.autoUpdate to false to return to spec.mysql.image.`;
}

function adviceFor({ spec: { mysql, maintenance } }: CompleteMysqlCluster, newest: string): string {
  if (mysql.image === undefined || newestOf(mysql.image, [newest]) === newest)
    return `Set spec.mysql.image to ${newest}, which restarts the members.`;
  const why = maintenance?.autoUpdate
    ? ' spec.maintenance.autoUpdate replaces only an earlier patch of the same image.'
    : '';
  return `Set spec.mysql.image to that version of your image, or to ${newest}, which restarts the members.${why}`;
}

function newestImage(observation: Observation, { spec }: CompleteMysqlCluster): string {
  return (observation.newestImages ?? observation.operator.mysqlImages)[spec.mysql.version];
}

/** There is no template while the StatefulSet is being recreated. */
function runningImages(observation: Observation): readonly string[] {
  const template = templateImage(observation);
  if (template !== undefined) return [template];
  const members = possibleMembers(observation.cluster.metadata.name);
  return members.flatMap((it) => podImage(observation, it) ?? []);
}

/** The tag is preferred, because it is known while a member does not answer. */
function olderVersions(observation: Observation, newest: string | undefined): readonly string[] {
  const versions = [...observation.reports].flatMap(([member, report]) => {
    const reported = /^\d+(\.\d+){2,3}/.exec(report?.mysql?.version ?? '')?.[0];
    return versionOf(podImage(observation, member)) ?? reported ?? [];
  });
  return [...new Set(versions)].filter((it) => isNewerPatch(newest, it)).toSorted();
}

/** Only another patch of the same repository and variant can replace an image. */
function newestOf(image: string, others: readonly (string | undefined)[]): string {
  return others.reduce<string>((newest, other = '') => {
    const [, repository = '', version, variant] = PATCH_IMAGE.exec(newest) ?? [];
    const [, otherRepository, otherVersion, otherVariant] = PATCH_IMAGE.exec(other) ?? [];
    const isSameKind = isSameImage(repository, otherRepository) && variant === otherVariant;
    return isSameKind && isNewerPatch(otherVersion, version) ? other : newest;
  }, image);
}

function versionOf(image: string | undefined): string | undefined {
  return PATCH_IMAGE.exec(image ?? '')?.[2];
}

/** False if either version is unknown, or if their series differ. */
function isNewerPatch(one: string | undefined, other: string | undefined): boolean {
  if (one === undefined || other === undefined || seriesOf(one) !== seriesOf(other)) return false;
  const [, , patch = 0, update = 0] = one.split('.').map(Number);
  const [, , otherPatch = 0, otherUpdate = 0] = other.split('.').map(Number);
  return patch === otherPatch ? update > otherUpdate : patch > otherPatch;
}

/**
 * The next step towards volumes of a smaller size or another class. Pure. See
 * docs/design/storage.md for the conditions under which a claim is deleted.
 *
 * A temporary voter joins first. Each member then leaves the voters, loses its volume and joins
 * again, so the cluster always has as many complete voters as the spec asks for. Only the phase is
 * stored; everything else follows from the claims and the cluster log.
 */
import { MAX_VOTERS, memberName, memberNames } from '@radondb/api';
import type { VolumeReplacement } from '@radondb/api/v1';
import type { Action } from '../actions.ts';
import { discard } from './discard.ts';
import { type Notice, STORAGE_REASONS as R } from './reasons.ts';
import {
  isTemplateCurrent,
  podOf,
  replacementOf,
  type StorageState,
  volumesOf,
  whyNotAllServing,
  whyNotServing,
} from './state.ts';
import { isOutdated, isUnbound, type Volume, volumeOf } from './volume.ts';

const WINDOW = 'the maintenance window is closed';

export interface ReplacementInput extends StorageState {
  /** Why the data cannot be moved at all. */
  readonly refusal: Notice | null;
  /** Why no volume may be given up now, as part of a sentence. */
  readonly obstacle: string | null;
  /** The same for the old volumes only. The temporary member, which is a clone, may still leave. */
  readonly dataRisk: string | null;
  readonly isWindowOpen: boolean;
  /** 0 for a preferred primary, 4 for a non-promotable voter, and otherwise 1. */
  readonly rankOf: (member: string) => number;
}

export interface ReplacementStep {
  /** `status.storage.replacement`. A new phase takes effect once it has been stored. */
  readonly record: VolumeReplacement | undefined;
  /** The member that must not be a voter now. */
  readonly without?: string;
  readonly actions?: readonly Action[];
  readonly notice?: Notice;
}

/** The input while the cluster has an available primary. */
type Open = ReplacementInput & { readonly log: NonNullable<StorageState['log']> };

/** The volumes to replace. Members that are being scaled in keep theirs. */
export function outdatedVolumes({ observation, spec, readers }: StorageState): readonly Volume[] {
  const voters = memberNames(observation.cluster, spec.replicas);
  const members =
    spec.replicas === 0 ? [] : [...voters, ...readers.slice(0, spec.readers.replicas)];
  return volumesOf(observation, members).filter((volume) => isOutdated(volume, spec.storage));
}

export function nextReplacementStep(input: ReplacementInput): ReplacementStep {
  const { observation, spec, log, readers } = input;
  const record = replacementOf(observation, spec.replicas);
  const outdated = outdatedVolumes(input);
  if (spec.replicas === 0 || (record === undefined && outdated.length === 0)) return { record };
  if (log === null) return waiting(record, 'the cluster has no available primary');
  const open = { ...input, log };
  const needsTemporary = outdated.some(({ member }) => !readers.includes(member));
  if (record?.phase === 'Replacing' && (record.temporaryMember !== undefined || !needsTemporary))
    return replace(open, record, outdated);
  const begun = outdated.length === 0 ? null : start(open, record, needsTemporary);
  // `start` returns the same record if the replacement cannot start yet.
  if (begun !== null && (record === undefined || begun.record !== record)) return begun;
  // A finished replacement is cleaned up even if the next one cannot start.
  const ending: ReplacementStep = record === undefined ? { record } : finish(open, record);
  const notice = begun?.notice?.stalls === true ? begun.notice : (ending.notice ?? begun?.notice);
  return { ...ending, ...(notice && { notice }) };
}

function start(
  input: Open,
  before: VolumeReplacement | undefined,
  needsTemporary: boolean,
): ReplacementStep {
  const { observation, spec, refusal } = input;
  const obstacle = input.dataRisk ?? input.obstacle;
  if (refusal !== null) return { record: before, notice: refusal };
  if (needsTemporary && spec.replicas >= MAX_VOTERS) {
    const message = `The volumes are not replaced, because that needs one more voter and ${MAX_VOTERS} is the limit. Lower spec.replicas for the duration of the change.`;
    return { record: before, notice: { reason: R.tooManyVoters, message, stalls: true } };
  }
  if (!input.isWindowOpen) return waiting(before, WINDOW);
  if (obstacle !== null) return waiting(before, obstacle);
  if (!needsTemporary)
    return working({ ...before, phase: 'Replacing' }, 'starting with the readers');
  const temporaryMember = memberName(observation.cluster, spec.replicas);
  const volume = volumeOf(observation, temporaryMember);
  if (volume?.isTerminating === true)
    return waiting(before, `the claim of ${temporaryMember} is being deleted`);
  // A volume that was retained from a larger cluster is used as it is, and retained again.
  const ownsVolume = volume === null || before?.ownsVolume === true;
  const record = { phase: 'Replacing', temporaryMember, ownsVolume } as const;
  return working(record, `adding ${temporaryMember} as a temporary voter`);
}

function replace(
  input: Open,
  record: VolumeReplacement,
  outdated: readonly Volume[],
): ReplacementStep {
  const { observation, log, refusal } = input;
  const obstacle = input.dataRisk ?? input.obstacle;
  const declared = memberNames(observation.cluster, input.spec.replicas);
  const isOut = (member: string): boolean =>
    declared.includes(member) && !(log.wanted ?? log.voters).includes(member);
  // A deletion cannot be taken back, whatever the spec says by now.
  const begun = declared
    .filter((member) => record.temporaryMember !== undefined && isOut(member))
    .find((member) => volumeOf(observation, member)?.isTerminating !== false);
  if (begun !== undefined) return renewVoter(input, record, begun);
  const [next] = outdated.toSorted((a, b) => turnOf(input, a, isOut) - turnOf(input, b, isOut));
  if (next === undefined || refusal !== null) return windDown(input, record, next && refusal);
  const { member } = next;
  if (obstacle !== null) return waiting(record, obstacle);
  const staying = stayingVoters(input, record, member);
  // It stays out through a moment of lag, and comes back when another voter fails.
  if (isOut(member) && member !== log.primary) {
    if (staying.every((name) => input.view.readyVoters.includes(name)))
      return renewVoter(input, record, member);
  }
  if (!input.isWindowOpen && !next.isTerminating) return waiting(record, WINDOW);
  const lacking = whyNotAllServing(input, staying);
  if (lacking !== null) return working(record, `${member} is next, but ${lacking}`);
  if (input.readers.includes(member)) return renewReader(input, record, next);
  if (member !== log.primary) return renewVoter(input, record, member);
  // As the primary, the temporary member would cost another switchover.
  const rankOf = (name: string): number =>
    input.rankOf(name) + (name === record.temporaryMember ? 2 : 0);
  const [to = null] = staying.toSorted((a, b) => rankOf(a) - rankOf(b));
  const goal = { to, why: 'its volume is replaced next' };
  const step = working(record, `switching over from ${member}`);
  return { ...step, actions: [{ do: 'switchover', from: member, goal }] };
}

/**
 * The order of replacement, lowest first: a member that is already leaving the voters, a voter that
 * is down, the other replicas, the readers, and the primary.
 */
function turnOf(input: Open, volume: Volume, isOut: (member: string) => boolean): number {
  const { member } = volume;
  if (member === input.log.primary) return 5;
  if (isOut(member)) return 0;
  if (!input.readers.includes(member)) return whyNotServing(input, member) === null ? 2 : 1;
  return volume.isTerminating || !input.view.ready.includes(member) ? 3 : 4;
}

function stayingVoters(
  { observation, spec }: Open,
  { temporaryMember }: VolumeReplacement,
  without: string,
): readonly string[] {
  const all = [...memberNames(observation.cluster, spec.replicas), temporaryMember ?? []].flat();
  return all.filter((member) => member !== without);
}

/** Removes the member from the voters, and deletes its volume once all others are serving. */
function renewVoter(input: Open, record: VolumeReplacement, member: string): ReplacementStep {
  const say = (what: string) => ({ ...working(record, what), without: member });
  const volume = volumeOf(input.observation, member);
  if (volume === null) return say(`${member} is getting a new claim`);
  if (!hasLeft(input, member)) return say(`${member} is leaving the voters`);
  const staying = stayingVoters(input, record, member);
  const lacking = whyNotAllServing(input, staying);
  if (lacking !== null) return say(`${member} keeps its volume, because ${lacking}`);
  const step = say(`deleting the old volume of ${member}`);
  if (!isTemplateCurrent(input, member)) return step;
  const why = `spec.storage has changed, and ${staying.join(', ')} serve the data`;
  return { ...step, actions: discard(input, volume, why) };
}

/** No write depends on a reader, but the other readers must serve its clients. */
function renewReader(input: Open, record: VolumeReplacement, volume: Volume): ReplacementStep {
  const { observation, spec, view } = input;
  const { member } = volume;
  const isReplaced = (name: string): boolean => {
    const other = volumeOf(observation, name);
    return other === null || !isOutdated(other, spec.storage);
  };
  const starting = input.readers.find((name) => isReplaced(name) && !view.ready.includes(name));
  if (starting !== undefined)
    return working(record, `${member} is next, once ${starting} is ready`);
  const step = working(record, `deleting the old volume of ${member}`);
  if (!isTemplateCurrent(input, member)) return step;
  return { ...step, actions: discard(input, volume, 'spec.storage has changed') };
}

/** The temporary member stays for as long as it stands in for another one. */
function windDown(
  input: Open,
  record: VolumeReplacement,
  refusal: Notice | null | undefined,
): ReplacementStep {
  const { temporaryMember = '' } = record;
  const stepOf = (): ReplacementStep => {
    if (input.log.voters.includes(temporaryMember)) {
      const lacking = whyNotAllServing(input, stayingVoters(input, record, temporaryMember));
      if (lacking !== null) return working(record, `${temporaryMember} stays while ${lacking}`);
      if (input.obstacle !== null && input.view.members.get(temporaryMember))
        return waiting(record, input.obstacle);
      if (temporaryMember === input.log.primary && !input.isWindowOpen)
        return waiting(record, WINDOW);
    }
    return working({ ...record, phase: 'Finishing' }, 'finishing');
  };
  return { ...stepOf(), ...(refusal && { notice: refusal }) };
}

/** Waits for the temporary voter to leave, and deletes its volume if it was created for it. */
function finish(input: Open, record: VolumeReplacement): ReplacementStep {
  const { observation } = input;
  const { temporaryMember: member, ownsVolume } = record;
  if (member === undefined) return { record: undefined };
  const step = working(record, `removing the temporary voter ${member}`);
  const hasPod = input.voters.includes(member) || podOf(observation, member) !== undefined;
  if (hasPod || !hasLeft(input, member)) return step;
  const volume = volumeOf(observation, member);
  if (volume === null || volume.isTerminating || ownsVolume !== true) return { record: undefined };
  const staying = stayingVoters(input, record, member);
  const lacking = isUnbound(volume) ? null : (whyNotAllServing(input, staying) ?? input.obstacle);
  if (lacking !== null) return working(record, `the volume of ${member} is kept while ${lacking}`);
  return { ...step, actions: discard(input, volume, 'the temporary voter is no longer needed') };
}

/** The voters have changed without it, so every acknowledged write is on enough of the others. */
function hasLeft({ log }: Open, member: string): boolean {
  const { voters, wanted = voters, raftMembers } = log;
  return raftMembers !== undefined && ![...voters, ...wanted, ...raftMembers].includes(member);
}

function working(record: VolumeReplacement, what: string): ReplacementStep {
  const message = `Replacing the volumes one at a time: ${what}.`;
  return { record, notice: { reason: R.replacing, message } };
}

function waiting(record: VolumeReplacement | undefined, why: string): ReplacementStep {
  const message = `The replacement of the volumes is waiting, because ${why}.`;
  return { record, notice: { reason: R.waiting, message } };
}

/** Whether a member whose node and local volume are gone is replaced now. Pure. */
import { parseDurationMs } from '@radondb/api';
import { quorumOf } from '@radondb/api/status';
import { DEFAULT_LOST_AFTER, type LostMember } from '@radondb/api/v1';
import type { Action } from '../actions.ts';
import { storedStatus } from '../facts/stored-status.ts';
import { discard } from './discard.ts';
import { type Notice, STORAGE_REASONS as R } from './reasons.ts';
import { isTemplateCurrent, type StorageState, whyNotAllServing } from './state.ts';
import { volumeOf } from './volume.ts';

export interface RepairStep {
  /** `status.storage.lostMembers`. */
  readonly lost: readonly LostMember[];
  readonly actions?: readonly Action[];
  readonly notice?: Notice;
}

export function nextRepairStep(state: StorageState): RepairStep {
  const { observation, spec, voters, readers } = state;
  const { enabled = false, after = DEFAULT_LOST_AFTER } = spec.ha.replaceLostMembers ?? {};
  const { nodes, now, nowMs } = observation;
  if (!enabled || nodes === undefined) return { lost: [] };
  const before = storedStatus(observation).storage?.lostMembers ?? [];
  const members = [...voters, ...readers];
  const lost = members
    .filter((name) => nodes.get(name)?.is === 'gone')
    .map((name) => before.find((it) => it.name === name) ?? { name, since: now });
  // Always the same one, so that a stale cache cannot start a second replacement.
  const [next] = lost
    .toSorted((a, b) => Date.parse(a.since) - Date.parse(b.since))
    .toSorted((a, b) => Number(readers.includes(a.name)) - Number(readers.includes(b.name)));
  if (next === undefined) {
    const name = members.find((member) => nodes.has(member));
    if (name === undefined) return { lost };
    const message = `Cannot tell whether the node of ${name} is gone: ${nodes.get(name)?.why}.`;
    return { lost, notice: { reason: R.nodeUnknown, message } };
  }
  const cause = `${next.name} has its volume on a node that ${nodes.get(next.name)?.why}`;
  const dueMs = Date.parse(next.since) + parseDurationMs(after);
  const message = `${cause}. It gets a new volume at ${new Date(dueMs).toISOString()}, unless the node returns.`;
  const waiting = { lost, notice: { reason: R.nodeGone, message } };
  if (nowMs < dueMs) return waiting;
  // With a stale cache, the member that has just been replaced seems to be newly lost.
  const due = lost.filter(({ since }) => nowMs >= Date.parse(since) + parseDurationMs(after));
  const obstacle = whyNotNow(state, next.name, due);
  if (obstacle !== null) {
    const blocked = `${cause}. It is not replaced while ${obstacle}.`;
    return { lost, notice: { reason: R.blocked, message: blocked } };
  }
  const volume = volumeOf(observation, next.name);
  if (volume === null || !isTemplateCurrent(state, next.name)) return waiting;
  return { ...waiting, actions: discard(state, volume, `${cause}, for at least ${after}`) };
}

/** Every member that is not lost must serve. That includes the one that was replaced last. */
function whyNotNow(
  state: StorageState,
  member: string,
  lost: readonly LostMember[],
): string | null {
  const { log, view, readers } = state;
  if (log === null) return 'the cluster has no available primary';
  const isLeft = (name: string): boolean => !lost.some((it) => it.name === name);
  const remaining = log.voters.filter(isLeft);
  if (remaining.length < Math.max(quorumOf(log.voters.length), log.w + 1))
    return 'a majority of the voters is lost';
  const starting = readers.find((name) => isLeft(name) && !view.ready.includes(name));
  if (readers.includes(member) && starting !== undefined) return `${starting} is not ready`;
  return whyNotAllServing(state, remaining);
}

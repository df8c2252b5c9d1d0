/** Who should vote and who reads, told to the members when it is not what they were told last. They get there by themselves. Pure. */
import {
  type ClusterConfigMember,
  type CompleteMysqlCluster,
  MEMBER_PORTS,
  parseDurationMs,
} from '@radondb/api';
import { type Action, EVENT_REASONS } from './actions.ts';
import type { Kept } from './kept.ts';
import type { Observation } from './observation.ts';
import { openPrimary } from './open-primary.ts';

/**
 * @param isUpgrading some voter's agent may not know of readers yet: its state of the cluster log would be another one than the
 * others'. So readers stay as they are until all have restarted.
 * @param names the members that should vote; not those of the spec while volumes are replaced
 */
export function planVoters(
  observation: Observation,
  { spec }: CompleteMysqlCluster,
  kept: Kept,
  isUpgrading: boolean,
  names: readonly string[],
): readonly Action[] {
  const primary = openPrimary(observation);
  const members = kept.members.filter(({ name }) => names.includes(name));
  // 0 hibernates; a pod of every one must be on its way.
  if (primary === null || kept.bootstrap || spec.replicas === 0 || members.length < names.length)
    return [];
  const { wanted, voters, readers: reading = [] } = primary.log;
  const readers = (kept.readers ?? []).flatMap((it, ordinal) => {
    const delaySeconds = isUpgrading
      ? reading.find(({ name }) => name === it.name)?.delaySeconds
      : ordinal < spec.readers.replicas
        ? Math.trunc(parseDurationMs(spec.readers.delay) / 1_000)
        : undefined;
    return delaySeconds === undefined ? [] : [{ ...addressOf(it), delaySeconds }];
  });
  const told = [...(wanted ?? voters), ...reading.map(inWords)];
  const asked = [...members.map(({ name }) => name), ...readers.map(inWords)];
  if (told.length === asked.length && told.every((it) => asked.includes(it))) return [];
  const request = {
    members: members.map(addressOf),
    readers,
  };
  const note = `Changing the members from ${told.join(', ')} to ${asked.join(', ')}`;
  return [
    { do: 'set-members', member: primary.member, request },
    {
      do: 'event',
      event: { type: 'Normal', reason: EVENT_REASONS.scaling, action: 'Scale', note },
    },
  ];
}

/** One text for what is to be told: a reader with another delay is another one. */
function inWords({ name, delaySeconds }: { readonly name: string; readonly delaySeconds: number }) {
  return delaySeconds === 0 ? `${name} (reads)` : `${name} (reads, ${delaySeconds} s behind)`;
}

function addressOf({ name, raftId, host }: ClusterConfigMember) {
  const { raft, api, mysql } = MEMBER_PORTS;
  return { name, raftId, host, raftPort: raft, apiPort: api, mysqlPort: mysql };
}

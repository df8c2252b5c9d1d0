/**
 * Sends the desired voters and readers to the primary when they change. The agents carry out the
 * change themselves. Pure.
 */
import {
  type ClusterConfigMember,
  type CompleteMysqlCluster,
  MEMBER_PORTS,
  parseDurationMs,
} from '@radondb/api';
import { type Action, EVENT_REASONS, normalEvent } from '../actions.ts';
import { openPrimary } from '../facts/open-primary.ts';
import { unsupportedMembers } from '../facts/unsupported.ts';
import type { Observation } from '../observation.ts';
import type { PersistedState } from '../persisted-state.ts';
import { mayChangeVoters } from '../storage/terminating.ts';

/**
 * @param names the members that should vote, which differ from the spec while volumes are replaced
 */
export function planVoters(
  observation: Observation,
  { spec }: CompleteMysqlCluster,
  persisted: PersistedState,
  names: readonly string[],
): readonly Action[] {
  const primary = openPrimary(observation);
  const members = persisted.members.filter(({ name }) => names.includes(name));
  // Nothing is sent during hibernation, or before every desired voter is due to get a pod.
  if (
    primary === null ||
    persisted.bootstrap ||
    spec.replicas === 0 ||
    members.length < names.length
  )
    return [];
  if (!mayChangeVoters(observation, persisted, names)) return [];
  const { wanted, voters, readers: reading = [] } = primary.log;
  // An unsupported voter may not know readers, and would then apply the cluster log differently.
  const keepsReaders = unsupportedMembers(observation).length > 0;
  const readers = (persisted.readers ?? []).flatMap((it, ordinal) => {
    const delaySeconds = keepsReaders
      ? reading.find(({ name }) => name === it.name)?.delaySeconds
      : ordinal < spec.readers.replicas
        ? Math.trunc(parseDurationMs(spec.readers.delay) / 1_000)
        : undefined;
    return delaySeconds === undefined ? [] : [{ ...addressOf(it), delaySeconds }];
  });
  const current = [...(wanted ?? voters), ...reading.map(describeReader)];
  const desired = [...members.map(({ name }) => name), ...readers.map(describeReader)];
  if (current.length === desired.length && current.every((it) => desired.includes(it))) return [];
  const request = {
    members: members.map(addressOf),
    readers,
  };
  const note = `Changing the members from ${current.join(', ')} to ${desired.join(', ')}`;
  return [
    { do: 'set-members', member: primary.member, request },
    normalEvent(EVENT_REASONS.scaling, 'Scale', note),
  ];
}

/** Also used for comparison, so that a new delay counts as a change. */
function describeReader({
  name,
  delaySeconds,
}: {
  readonly name: string;
  readonly delaySeconds: number;
}) {
  return delaySeconds === 0 ? `${name} (reads)` : `${name} (reads, ${delaySeconds} s behind)`;
}

function addressOf({ name, raftId, host }: ClusterConfigMember) {
  const { raft, api, mysql } = MEMBER_PORTS;
  return { name, raftId, host, raftPort: raft, apiPort: api, mysqlPort: mysql };
}

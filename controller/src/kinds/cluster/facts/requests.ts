/** Which operations a user has requested that have not ended. Pure. */
import { type OperationName, readRequest } from '@radondb/api';
import type { Observation } from '../observation.ts';
import { storedStatus } from './stored-status.ts';

/** The annotation requests the operation, and it has not ended. */
export function isRequested(observation: Observation, name: OperationName): boolean {
  const request = readRequest(name, observation.cluster.metadata.annotations);
  if (request === null || 'problem' in request) return false;
  const record = storedStatus(observation).operations?.find(
    ({ operation, id }) => operation === name && id === request.id,
  );
  return record === undefined || record.state === 'Running';
}

export function isAskedToRestart(observation: Observation, podUid: string): boolean {
  return (storedStatus(observation).operations ?? []).some(
    (it) => it.operation === 'restart-member' && it.state === 'Running' && it.podUid === podUid,
  );
}

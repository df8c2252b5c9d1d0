import {
  type PeerClient,
  type PeerEndpoint,
  PeerRefusedError,
  PeerUnreachableError,
} from '@radondb/agent-client';
import type { SwitchoverAnswer, SwitchoverRequest } from '@radondb/api';
import { NotFoundError, RuntimeFailedError } from '@radondb/runtime/command';

const MAX_ATTEMPTS = 6;

/**
 * Sends a switchover request to the raft leader, following NOT_LEADER redirects.
 * @param preferred the last known leader, which is tried first
 * @throws NotFoundError for an unknown target, or RuntimeFailedError with the agent's message
 */
export async function orderSwitchover(
  client: Pick<PeerClient, 'switchover'>,
  peers: readonly PeerEndpoint[],
  order: SwitchoverRequest,
  preferred: string | null,
): Promise<SwitchoverAnswer> {
  if (order.to !== null && peers.every(({ name }) => name !== order.to)) {
    const names = peers.map(({ name }) => name).join(', ');
    throw new NotFoundError(`There is no member ${order.to}: it must be one of ${names}`);
  }
  const queue = [...peers].sort((a, b) => rank(a, preferred) - rank(b, preferred));
  let last: Error = new RuntimeFailedError('No member is reachable');
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
    const peer = queue.shift();
    if (peer === undefined) break;
    try {
      return await client.switchover(peer, order);
    } catch (error) {
      if (error instanceof PeerRefusedError && error.code === 'NOT_LEADER') {
        const leader = peers.find(({ name }) => error.details.some((it) => it.includes(name)));
        if (leader !== undefined) queue.unshift(leader);
        last = error;
      } else if (error instanceof PeerUnreachableError && error.refused) {
        last = error;
      } else {
        throw toCommandError(error);
      }
    }
  }
  throw toCommandError(last);
}

function rank(peer: PeerEndpoint, preferred: string | null): number {
  return peer.name === preferred ? 0 : 1;
}

function toCommandError(error: unknown): unknown {
  if (error instanceof PeerRefusedError) {
    if (error.code === 'TIMEOUT')
      return new RuntimeFailedError(error.explanation, { cause: error });
    const extraDetails = error.details.filter((it) => !error.message.includes(it));
    const details = extraDetails.length === 0 ? '' : ` (${extraDetails.join('; ')})`;
    return new RuntimeFailedError(`${error.message}${details}`, { cause: error });
  }
  if (error instanceof PeerUnreachableError) {
    return new RuntimeFailedError(error.message, { cause: error });
  }
  return error;
}

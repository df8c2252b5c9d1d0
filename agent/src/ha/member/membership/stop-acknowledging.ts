/** A departing voter stops acknowledging (docs/design/failover.md, "Membership", step 2). */

import { setTimeout as sleep } from 'node:timers/promises';
import { currentPrimaryTerm } from '../../core/cluster-log.ts';
import type { Silence } from '../../core/voter-change.ts';
import type { Needs } from '../context.ts';
import { sourceOf } from '../replication/source.ts';
import { SupersededError } from '../superseded-error.ts';

const MAX_POLLS = 150;
const POLL_MS = 20;

/** Stores the request first, so that no receiver that starts later acknowledges. Then verifies. */
export async function stopAcknowledging(
  context: Needs<
    'book' | 'cluster' | 'config' | 'credentials' | 'file' | 'replicaState' | 'server'
  >,
  request: Silence,
): Promise<void> {
  const { cluster, file, server, replicaState } = context;
  const { state } = cluster;
  const current = currentPrimaryTerm(state);
  const isCurrent =
    state.epoch === request.epoch &&
    state.phase === 'open' &&
    state.config.version < request.version;
  if (!isCurrent || current === null || current.primary === context.config.member)
    throw new SupersededError(`epoch ${request.epoch} has ended, or its voters have changed`);
  await file.update({ silence: request });
  if (server.state === 'down') return;
  if (replicaState.receiverUncertain || replicaState.following === null)
    throw new SupersededError('cannot stop acknowledging while the replication source changes');
  await server.sql.follow(sourceOf(context, current), { acknowledge: false });
  replicaState.markFollowing({ ...replicaState.following, acknowledging: false });
  for (let poll = 0; poll < MAX_POLLS; poll += 1) {
    const { semiSync } = await server.sql.observe();
    if (!semiSync.replicaEnabled && !semiSync.replicaActive) return;
    await sleep(POLL_MS);
  }
  throw new SupersededError('its receiver is still acknowledging commits');
}

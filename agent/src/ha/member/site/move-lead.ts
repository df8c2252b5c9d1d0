/** A switchover on a standby: another voter becomes the lead. No client has to leave. */
import { parseGtidSet, type SwitchoverRequest } from '@radondb/api';
import type { Needs } from '../context.ts';
import { otherVoters, reportsOf } from '../peer-reports.ts';
import { otherReplicaOf } from '../repair/preconditions.ts';
import { isLeading } from '../roles.ts';
import { SwitchoverRefusedError, waitForTarget } from '../switchover/switchover.ts';
import { stopReceiving } from './lead.ts';
import type { SiteContext } from './state.ts';

/** @throws SwitchoverRefusedError */
export async function chooseNextLead(
  context: Needs<'cluster' | 'config' | 'peers' | 'primaryState' | 'server'>,
  { to }: SwitchoverRequest,
): Promise<string> {
  const { config } = context;
  if (!isLeading(context)) throw new SwitchoverRefusedError('this member is not the lead');
  if (to === config.member) throw new SwitchoverRefusedError(`${to} is already the lead`);
  const names = otherVoters(context).filter((name) => name === (to ?? name));
  const reports = await reportsOf(context, names);
  const target = reports.find((it) => it && !it.leaving && otherReplicaOf(it.member, it).receives);
  if (target) return target.member;
  throw new SwitchoverRefusedError(
    to === null ? 'no other voter is in sync' : `${to} is not a voter that is in sync`,
  );
}

/** Runs in the member's turn. To be elected, the target must have all that this member has. */
export async function moveLead(context: SiteContext, to: string): Promise<number> {
  const { cluster, config, clock } = context;
  if (!isLeading(context)) throw new SwitchoverRefusedError('this member is no longer the lead');
  const epoch = cluster.state.epoch + 1;
  const noticedAtMs = clock.unixMs();
  await waitForTarget(
    context,
    { to, epoch: epoch - 1 },
    parseGtidSet(await stopReceiving(context)),
  );
  const entry = {
    kind: 'revoke' as const,
    epoch,
    cause: `switchover from ${config.member} to ${to}`,
    planned: { from: config.member, to },
    noticedAtMs,
    atMs: clock.unixMs(),
  };
  await cluster.propose(entry, { timeoutMs: 2_000 });
  return epoch;
}

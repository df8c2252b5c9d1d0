/**
 * A member whose crash recovery has lost XA transactions never opens as the primary. It is elected
 * only to save its binlogs, or to pass them on to an intact voter. If there is none, the cluster
 * stays closed until the user recovers it (docs/design/mysql-facts.md).
 */
import { containsGtids, type GtidSet, parseGtidSet, unionGtids } from '@radondb/api';
import { messageOf } from '@radondb/runtime';
import { isStandby } from '../../core/site.ts';
import { lostXaOf, markUnsound } from '../../disk/unsound.ts';
import { mysqldLayout } from '../../mysqld/layout.ts';
import type { MemberContext } from '../context.ts';
import { otherVoters } from '../peer-reports.ts';
import { awaitOtherCandidate } from './wait-for-replicas.ts';

const whyOf = (gtids: string): string => `may lack the rows of the XA transactions ${gtids}`;

/** Why electing this member would not help, or null. */
export function whyLacksXa(context: MemberContext): string | null {
  const { cluster, file, health, observed } = context;
  const lost = lostXaOf(file.record);
  if (lost?.folder === undefined || isStandby(cluster.state)) return null;
  const own = observed.observation?.executed;
  const isNeeded = otherVoters(context).some((name) => {
    const { candidate, priority = 0, executed = '', retrieved = '' } = health?.current(name) ?? {};
    const held = unionGtids(parseGtidSet(executed), parseGtidSet(retrieved));
    return candidate === true && priority >= 0 && !(own && containsGtids(held, own));
  });
  return isNeeded ? null : whyOf(lost.gtids);
}

/** For the elected member, once it has executed `base`. Returns why it must decline, or null. */
export async function declineForXa(
  context: MemberContext,
  { base, epoch }: { readonly base: GtidSet; readonly epoch: number },
  signal: AbortSignal,
): Promise<string | null> {
  const { config, file, log, server, work } = context;
  const lost = lostXaOf(file.record);
  if (lost === undefined) return null;
  const reason = 'crash recovery has rolled back XA transactions';
  const evidence = { content: parseGtidSet(lost.gtids), reason, epoch, signal };
  const folder = await work
    .track('saving the binlogs', () => server.saveBinlogs(evidence))
    .catch((error: unknown) => {
      signal.throwIfAborted();
      log.warn({ error: messageOf(error) }, 'cannot save the binlogs of the XA transactions');
      return mysqldLayout(config.directory).data;
    });
  await awaitOtherCandidate(context, { base, forMs: config.times.drainDeadlineMs }, signal);
  await file.update(markUnsound('recovery', file.record.unsound ?? reason, { ...lost, folder }));
  return whyOf(lost.gtids);
}

/** A planned switch: the same change of `spec.sites` at both sites. */
import { isNewerSeries } from '@radondb/api';
import { NotDoneError, UsageError } from '../exit-codes.ts';
import { conditionOf } from '../kube/await-spec.ts';
import { getCluster } from '../kube/clusters.ts';
import type { Terminal } from '../terminal.ts';
import {
  acceptsWrites,
  awaitSite,
  highestTerm,
  NO_REQUESTS,
  patchSites,
  requireReconciled,
} from './change.ts';
import { warnOfGaps } from './gaps.ts';
import type { Site } from './peer.ts';

/** A switch normally ends sooner, and the link carries its token. */
const SOURCE_EVERY_MS = 5_000;
const REPLICATES_WITHIN_MS = 15_000;

interface Request {
  readonly to: string;
  readonly waitMs: number;
  readonly terminal: Terminal;
  /** Asked before a switch that cannot be reversed. It rejects to cancel the switch. */
  readonly confirm?: (question: string) => Promise<void>;
}

/** @returns what to tell the user */
export async function switchSites(both: readonly [Site, Site], request: Request): Promise<string> {
  const { to, ...wait } = request;
  const target = both.find(({ sites }) => sites.self === to);
  const source = both.find(({ sites }) => sites.self !== to);
  if (target === undefined || source === undefined)
    throw new UsageError(`--to must be ${both.map(({ sites }) => sites.self).join(' or ')}`);
  const highest = Math.max(...both.map(highestTerm));
  // An interrupted command, or a commit that only one site has synced, is completed in its term.
  const isBegun = both.some(({ sites }) => sites.active === to && sites.term === highest);
  if (!isBegun) requireLink(target);
  const term = isBegun ? highest : highest + 1;
  const behind = [target, source].filter(({ sites }) => sites.active !== to || sites.term < term);
  if (behind.length === 0 && acceptsWrites(target.cluster, term))
    return `${to} is already the active site (term ${term})`;
  for (const site of both) requireReconciled(site);
  await warnOfGaps(source, target, wait.terminal);
  if (behind.length > 0) await confirmNewerSeries(source, target, request);
  // A site that was left behind by a forced promotion must stop at once, without a handover.
  const force = target.sites.force?.term === term ? { term } : null;
  for (const site of behind) await patchSites(site, { ...NO_REQUESTS, active: to, term, force });
  const watchSource = sourceWatcher(source, target, { term, terminal: wait.terminal });
  await awaitSite(target, {
    ...wait,
    isDone: async (cluster) => acceptsWrites(cluster, term) || (await watchSource()),
  });
  await awaitSite(source, {
    ...wait,
    isDone: ({ status }) => status?.sites?.role === 'Standby' && status.sites.term >= term,
  });
  // The switch is complete. The new standby refuses operations until it has begun to replicate.
  const endMs = performance.now() + Math.min(REPLICATES_WITHIN_MS, wait.waitMs / 2);
  await awaitSite(source, { ...wait, isDone: (it) => replicates(it) || performance.now() > endMs });
  return `${source.sites.self} → ${to}, term ${term}. ${to} accepts writes, and ${source.sites.self} is its standby`;
}

function replicates({ status }: Site['cluster']): boolean {
  const lead = status?.members?.find(({ name }) => name === status.sites?.lead);
  return status?.sites?.via === 'link' && lead?.state === 'following';
}

async function confirmNewerSeries(source: Site, target: Site, request: Request): Promise<void> {
  const [from, to] = [source, target].map(({ cluster }) => cluster.status?.mysqlVersion);
  if (!isNewerSeries(to, from) || target.cluster.status?.sites?.role === 'Active') return;
  const [old, next] = [source.sites.self, target.sites.self];
  request.terminal.err(
    `${request.terminal.paint('yellow', 'warning:')} ${next} runs MySQL ${to} and ${old} runs ${from}. MySQL cannot replicate reliably to an older series, so after this switch there is no way back to ${from}, and ${old} may stop replicating until you upgrade it.\n`,
  );
  await request.confirm?.(`Switch to ${next}?`);
}

function requireLink({ cluster, sites }: Site): void {
  const { link, diverged } = cluster.status?.sites ?? {};
  if (diverged !== undefined)
    throw new NotDoneError(`Cannot switch to ${sites.self}: it has diverged from the active site`);
  if (link === 'Up') return;
  const why = conditionOf(cluster, 'SiteLinked')?.message ?? 'It has no status yet.';
  throw new NotDoneError(
    `Cannot switch to ${sites.self}: its link is down. ${why} If ${sites.peer.name} is lost, use site promote`,
  );
}

/**
 * Prints why the active site has not stopped writing, which only that site knows. Afterwards,
 * copies the token from one API server to the other if the link has not delivered it.
 */
function sourceWatcher(
  source: Site,
  target: Site,
  { term, terminal }: { readonly term: number; readonly terminal: Terminal },
): () => Promise<false> {
  let dueAtMs = performance.now() + SOURCE_EVERY_MS;
  const said = new Set<string>();
  return async () => {
    if (performance.now() < dueAtMs) return false;
    dueAtMs += SOURCE_EVERY_MS;
    const { status } = await getCluster(source.access, source.cluster.metadata.name);
    const wait = status && conditionOf({ status }, 'SiteSwitching');
    if (wait?.reason === 'WaitingForStandby' && !said.has(wait.message)) {
      said.add(wait.message);
      terminal.err(`${source.sites.self}: ${wait.message}\n`);
    }
    if (status?.sites?.token === undefined || status.sites.term !== term) return false;
    await patchSites(target, { token: status.sites.token });
    dueAtMs = Number.POSITIVE_INFINITY;
    return false;
  };
}

/** A forced promotion, and the return of the site that was left behind. */
import { NotDoneError, UsageError } from '../exit-codes.ts';
import { lagOf, lossLines } from '../output/site-lines.ts';
import type { Terminal } from '../terminal.ts';
import {
  acceptsWrites,
  awaitSite,
  highestTerm,
  NO_REQUESTS,
  patchSites,
  requireReconciled,
} from './change.ts';
import { warnOfKnownGaps } from './gaps.ts';
import type { Site } from './peer.ts';

interface Request {
  readonly terminal: Terminal;
  readonly waitMs: number;
  readonly acceptDataLoss: boolean;
}

export async function promoteSite(site: Site, request: Request): Promise<readonly string[]> {
  const { self, peer, active, term: asked } = site.sites;
  const status = site.cluster.status?.sites;
  if (status?.role === 'Active' && active === self)
    return [`${self} is already the active site (term ${status.term})`];
  if (!request.acceptDataLoss) {
    const state =
      status?.link === 'Up'
        ? `The link is up (${lagOf(status)}), so site switch can move the role without loss.`
        : 'The link is down, so the size of the loss is unknown.';
    throw new UsageError(
      `Promoting ${self} loses the writes that have not arrived from ${peer.name}, and ${peer.name} keeps accepting writes until it learns of the promotion. ${state} To promote anyway, stop the clients of ${peer.name} and pass --accept-data-loss`,
    );
  }
  requireReconciled(site);
  warnOfKnownGaps(site, request.terminal);
  const highest = highestTerm(site);
  // A planned switch to this site that cannot finish is forced in its own term.
  const isPending = active === self && asked === highest && asked > (status?.term ?? 0);
  const term = isPending ? asked : highest + 1;
  await patchSites(site, { ...NO_REQUESTS, active: self, term, force: { term } });
  const cluster = await awaitSite(site, { ...request, isDone: (it) => acceptsWrites(it, term) });
  return [
    `${self} is the active site (term ${term}) and accepts writes`,
    ...lossLines(cluster.status?.sites),
    `In spec.sites of both sites, set active: ${self}, term: ${term} and force: {term: ${term}}. Without GitOps, run site switch --to ${self} when ${peer.name} is reachable again.`,
  ];
}

export async function discardSite(site: Site, request: Request): Promise<readonly string[]> {
  const { self, peer } = site.sites;
  const diverged = site.cluster.status?.sites?.diverged;
  if (diverged === undefined)
    throw new NotDoneError(`Site ${self} has not diverged, so there is nothing to discard`);
  if (!request.acceptDataLoss)
    throw new UsageError(
      `This replaces the data of ${self} with a clone of ${peer.name} and drops ${diverged.transactions} transactions (${diverged.gtids}). Copy their binlogs first (${diverged.evidence ?? 'not saved yet'}), then pass --accept-data-loss`,
    );
  requireReconciled(site);
  const term = highestTerm(site);
  await patchSites(site, { ...NO_REQUESTS, active: peer.name, term, discard: { term } });
  await awaitSite(site, {
    ...request,
    isDone: ({ status }) => status?.sites?.diverged === undefined && status?.sites?.via === 'link',
  });
  return [`${self} is the standby of ${peer.name} (term ${term})`];
}

/** Where a lead gets its copy from, so that no planned work at the active site starts it again. */
import {
  containsGtids,
  EMPTY_GTIDS,
  type GtidSet,
  parseGtidSet,
  subtractGtids,
  unionGtids,
} from '@radondb/api';
import { codeOf, messageOf } from '@radondb/runtime';
import { outsideOf } from '../../core/history.ts';
import { upstreamOf } from '../../core/site.ts';
import { isSameWriter } from '../../core/site-status.ts';
import type { CloneOptions } from '../../ports.ts';
import type { MemberContext, Needs } from '../context.ts';
import type { Copy } from './copy.ts';

/** A replica can fail because it restarts, and a clone of the primary blocks switchovers. */
const DONOR_ATTEMPTS = 3;

/** A backup in the shared store, or else a replica of the active site, or else its primary. */
export function seedSources(
  { cluster, file, otherSite, repair, series, server, supervisor }: MemberContext,
  copy: Copy,
): Pick<CloneOptions, 'download' | 'findDonor'> {
  const { link } = otherSite;
  const writer = upstreamOf(cluster.state);
  if (copy.plan.from !== 'site' || link?.seeds === undefined || writer === null) return {};
  const { seeds } = link;
  const { signal } = copy;
  copy.survivesEpochs = true;
  return {
    download: async (folder, onProgress) => {
      // Rows that may be wrong are replaced by those of a running server.
      if (copy.plan.isVoluntary) return false;
      const disk = supervisor.hasData && file.record.outdated !== true ? await server.scan() : null;
      const content = disk === null ? EMPTY_GTIDS : unionGtids(disk.binlog, disk.relayLog);
      const held = String(subtractGtids(content, outsideOf(writer, content)));
      const order = { writer, series: series?.program ?? '', folder, held };
      return await seeds.download(order, onProgress, signal).catch((error: unknown) => {
        const hasNoRoom = supervisor.hasData && codeOf(error) === 'VolumeTooSmall';
        throw Object.assign(new Error(messageOf(error)), { hasNoRoom });
      });
    },
    findDonor: async () => {
      const donor = repair.donorFailures < DONOR_ATTEMPTS ? await seeds.openDonor(signal) : null;
      copy.survivesEpochs = donor !== null;
      copy.siteDonor = donor?.name ?? null;
      return donor?.source ?? null;
    },
  };
}

/**
 * D2 and D3 for a copy that did not pass the hold-back queue. A replica can have transactions that
 * were never acknowledged, and those of a primary that this site does not follow yet.
 * @throws until the copy can be compared with the history of the writer
 */
export function requireSettled(
  { cluster, otherSite }: Needs<'cluster' | 'otherSite'>,
  executed: GtidSet,
  isVoid: boolean,
): void {
  const { status } = otherSite.heard ?? {};
  const isCurrent = isSameWriter(status?.writer ?? null, upstreamOf(cluster.state));
  if (!otherSite.isLinkUp() || !isCurrent || !status?.executed)
    throw new Error('the primary of the other site is not known');
  const changes = subtractGtids(executed, parseGtidSet(status.noOps ?? ''));
  if (!isVoid && !containsGtids(parseGtidSet(status.executed), changes))
    throw new Error('the other site has not confirmed all of its transactions');
}

/** The primary's answers to a backup Job. */

import type { MemberHealth } from '@radondb/api';
import {
  type BackupCheck,
  type BackupCheckRequest,
  type BackupDonor,
  type BackupDonorRequest,
  DONOR_WAIT_MS,
  matchesPrimary,
} from '@radondb/api/agent-protocol';
import { BACKUP_FORMAT_VERSION } from '@radondb/api/backup';
import {
  EMPTY_GTIDS,
  formatGtidSet,
  gtidsOverlap,
  parseGtidSet,
  subtractGtids,
  unionGtids,
} from '@radondb/api/gtid';
import { BackupError } from '@radondb/backup';
import { NotPrimaryError } from '@radondb/mysql/accounts';
import { currentPrimaryTerm, noOpsOf, type PrimaryTerm } from '../../ha/core/cluster-log.ts';
import type { MemberContext, Needs } from '../../ha/member/context.ts';
import { readWatermark } from '../../ha/member/primary/watermark.ts';
import { noOpsDue } from '../../ha/member/replication/no-ops.ts';
import { servingEpoch } from '../../ha/member/roles.ts';
import { ensureBackupAccount } from '../../ha/mysqld/accounts/backup-account.ts';
import { chooseDonor, laggingDonor, settlement } from './core/backup-source.ts';

const FRESH_MS = 2_000;
const ACCOUNT_MS = 10_000;
const PREFERRED_WAIT_MS = 4_000;

export async function offerDonor(
  context: MemberContext,
  { clusterId, preferred }: BackupDonorRequest,
  signal: AbortSignal,
): Promise<BackupDonor> {
  const { server, config, credentials, cluster, peers } = context;
  requirePrimary(context, clusterId);
  const account = await server.sql.write(
    { what: 'create the backup account', deadlineMs: ACCOUNT_MS, signal },
    (session) => ensureBackupAccount(session, credentials.replication.password),
  );
  const { voters } = cluster.state.config;
  const format = BACKUP_FORMAT_VERSION;
  const differing = config.election?.differing ?? [];
  const matching = voters.filter(
    (it) => matchesPrimary(differing, config.member, it) && !isBeingCloned(context, it),
  );
  for (const [names, timeoutMs] of [
    [matching.filter((it) => it === preferred), PREFERRED_WAIT_MS],
    [matching, DONOR_WAIT_MS],
  ] as const) {
    const replica = chooseDonor(
      withoutNoOps(context, healthOf(context, names)),
      cluster.state.series,
    );
    if (replica === null) continue;
    const executed = formatGtidSet((await server.sql.content()).executed);
    try {
      await peers.applied(replica, { executed, timeoutMs }, { signal });
      return { member: replica, ...account, format };
    } catch {
      signal.throwIfAborted();
    }
  }
  if (isBeingCloned(context, config.member)) {
    throw new BackupError('ClusterUnavailable', 'a member is being rebuilt from the only donor');
  }
  const lagging = laggingDonor(
    withoutNoOps(context, healthOf(context, matching)),
    cluster.state.series,
  );
  return { member: config.member, ...account, format, ...lagging };
}

export async function checkBackup(
  context: Needs<'clock' | 'cluster' | 'config' | 'health' | 'lease' | 'primaryState' | 'server'>,
  { clusterId, donor, gtids }: BackupCheckRequest,
): Promise<BackupCheck> {
  const primaryTerm = requirePrimary(context, clusterId);
  const watermark = await readWatermark(context);
  const isSameEpoch = requirePrimary(context, clusterId).epoch === primaryTerm.epoch;
  // A comparison can end while the donor is being copied.
  const { member, election } = context.config;
  const differs = donor !== member && election?.differing?.includes(donor) === true;
  return {
    verdict: differs
      ? 'void'
      : settlement(parseGtidSet(gtids), isSameEpoch ? watermark : null, primaryTerm),
    donorNeeded: donor === member && isBeingCloned(context, member),
  };
}

function requirePrimary(
  context: Needs<'cluster' | 'config' | 'primaryState' | 'server'>,
  clusterId: string,
): PrimaryTerm {
  const { cluster, config } = context;
  if (clusterId !== config.clusterId) {
    const problem = `The cluster moved from timeline ${clusterId} to ${config.clusterId}`;
    throw new BackupError('TimelineEnded', problem);
  }
  const primaryTerm = currentPrimaryTerm(cluster.state);
  const isOpen = cluster.state.phase === 'open' && servingEpoch(context) !== null;
  if (primaryTerm?.primary === config.member && isOpen) return primaryTerm;
  throw new NotPrimaryError(
    primaryTerm?.primary === config.member ? null : (primaryTerm?.primary ?? null),
  );
}

/** A backup is published only when the primary has all of its transactions (B1). */
function withoutNoOps(
  context: Needs<'cluster' | 'observed' | 'otherSite' | 'primaryState' | 'server'>,
  replicas: readonly MemberHealth[],
): readonly MemberHealth[] {
  const executed = context.observed.observation?.executed ?? EMPTY_GTIDS;
  const lacked = subtractGtids(
    noOpsOf(context.cluster.state),
    unionGtids(executed, noOpsDue(context)),
  );
  return replicas.filter((it) => !gtidsOverlap(parseGtidSet(it.executed), lacked));
}

function isBeingCloned(context: Needs<'clock' | 'config' | 'health'>, name: string): boolean {
  const members = context.config.peers.map(({ name }) => name);
  return healthOf(context, members).some(
    ({ member, isSiteDonor, clones, donor }) =>
      (clones === true && donor === name) || (isSiteDonor === true && member === name),
  );
}

/** The recent reports of the other members. */
function healthOf(
  context: Needs<'clock' | 'config' | 'health'>,
  members: readonly string[],
): readonly MemberHealth[] {
  const { config, health, clock } = context;
  return members.flatMap((member) => {
    const heard = member === config.member ? null : health?.of(member);
    return heard && clock.monotonicMs() - heard.heardAtMs < FRESH_MS ? [heard.health] : [];
  });
}

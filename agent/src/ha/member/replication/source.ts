/** Where this member replicates from, and whether its channel matches the cluster log. */

import { isIP } from 'node:net';
import { peerNamed } from '../../cluster/peers-of.ts';
import { currentPrimaryTerm, delayOf, type PrimaryTerm } from '../../core/cluster-log.ts';
import { upstreamOf } from '../../core/site.ts';
import { acknowledges } from '../../core/voter-change.ts';
import { mysqlTlsPaths } from '../../mysqld/tls-paths.ts';
import type { ReplicationSource } from '../../ports.ts';
import type { Needs } from '../context.ts';
import { ownAccount, ownMemberSince } from './account.ts';

export function sourceOf(
  context: Needs<'book' | 'cluster' | 'config' | 'credentials' | 'file'>,
  { primary }: Pick<PrimaryTerm, 'primary'>,
): ReplicationSource {
  const peer = peerNamed(context.config, primary);
  const { user, password } = ownAccount(context);
  // Use the IP address, so that replication does not depend on DNS.
  const host = context.book?.of(peer.host) ?? peer.host;
  return {
    host,
    ...(isIP(host) === 6 && { dnsName: peer.host }),
    port: peer.mysqlPort,
    user,
    password,
    caFile: mysqlTlsPaths(context.config.tls).caFile,
  };
}

/** Where this member replicates and clones from, or null for a lead with no writer to follow. */
export async function upstreamSource(
  context: Needs<'book' | 'cluster' | 'config' | 'credentials' | 'file' | 'otherSite'>,
  primaryTerm: PrimaryTerm,
): Promise<ReplicationSource | null> {
  const { cluster, config, otherSite } = context;
  if (primaryTerm.primary !== config.member) return sourceOf(context, primaryTerm);
  // The writer of a later epoch may be followed only after its promise (D3).
  if (cluster.state.epoch !== primaryTerm.epoch) throw new Error('another epoch has begun');
  const writer = upstreamOf(cluster.state);
  return writer === null ? null : ((await otherSite.link?.openTunnel(writer)) ?? null);
}

/** Whether the primary's IP address has changed since the receiver was started. */
export function hasStaleSourceAddress(
  context: Needs<'book' | 'cluster' | 'config' | 'replicaState'>,
): boolean {
  const { book, cluster, config, replicaState } = context;
  const primary = currentPrimaryTerm(cluster.state)?.primary;
  const peer = config.peers.find((p) => p.name === primary);
  if (book === undefined || peer === undefined || replicaState.following === null) return false;
  if (primary === config.member) return false;
  const [then, now] = [replicaState.following.host, book.of(peer.host)];
  return isIP(then) !== 0 && isIP(now) !== 0 && then !== now;
}

/** Only voters acknowledge (I2), and an outdated `members` entry never enables it (I12). */
export function mayAcknowledge(context: Needs<'cluster' | 'config' | 'file'>): boolean {
  const { config, cluster, file } = context;
  return acknowledges(config.member, cluster.state, file.record);
}

/** Whether the channel's settings differ from those that the cluster log now requires. */
export function hasWrongReplicaSettings(
  context: Needs<'cluster' | 'config' | 'credentials' | 'file' | 'replicaState'>,
): boolean {
  const { cluster, config, replicaState } = context;
  const { following } = replicaState;
  if (following === null) return false;
  return (
    following.acknowledging !== mayAcknowledge(context) ||
    following.delaySeconds !== delayOf(cluster.state, config.member) ||
    following.memberSince !== ownMemberSince(context)
  );
}

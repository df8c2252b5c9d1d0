/** Reaches the primary's agent from a Job. */
import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { createPeerClient, type PeerEndpoint, PeerRefusedError } from '@radondb/agent-client';
import { parseClusterConfig } from '@radondb/api';
import { BackupError } from '@radondb/backup';
import type { BackupSource } from '@radondb/backup/job';
import { codeOf, type EventLog, messageOf } from '@radondb/runtime';
import { type PodEnvironment, podAgentConfig } from '../../../config/pod-config.ts';
import { mysqlTlsPaths } from '../../../ha/mysqld/tls-paths.ts';

/** Longer than a failover or the restart of a pod. */
const RETRY_FOR_MS = 120_000;
const PAUSE_MS = 500;

export async function openClusterSource(options: {
  readonly clusterFile: string;
  readonly place: PodEnvironment;
  readonly clusterId: string;
  readonly preferred?: string | undefined;
  readonly log: EventLog;
}): Promise<BackupSource> {
  const { place, clusterId, preferred, log } = options;
  const cluster = parseClusterConfig(JSON.parse(await readFile(options.clusterFile, 'utf8')));
  // The Job presents the certificate of the first member.
  const member = cluster.members[0]?.name ?? '';
  const { peers, tls } = podAgentConfig(cluster, { ...place, member });
  const client = createPeerClient({ tls, log });
  let primary: PeerEndpoint | undefined;

  async function ask<T>(call: (peer: PeerEndpoint) => Promise<T>, signal: AbortSignal): Promise<T> {
    for (const deadline = performance.now() + RETRY_FOR_MS; ;) {
      const errors: unknown[] = [];
      for (const peer of new Set([primary ?? [], peers].flat())) {
        try {
          const answer = await call(peer);
          primary = peer;
          return answer;
        } catch (error) {
          signal.throwIfAborted();
          errors.push(error);
        }
      }
      const failure = explain(errors);
      if (failure.code !== 'ClusterUnavailable' || performance.now() > deadline) throw failure;
      await sleep(PAUSE_MS, undefined, { signal });
    }
  }

  return {
    async donor(signal) {
      const donor = await ask(
        (peer) =>
          client.backupDonor(peer, { clusterId, ...(preferred && { preferred }) }, { signal }),
        signal,
      );
      const peer = peers.find(({ name }) => name === donor.member);
      if (peer === undefined) {
        throw new BackupError('ClusterUnavailable', `The donor ${donor.member} is being removed`);
      }
      const { caFile } = mysqlTlsPaths(tls);
      return { ...donor, host: peer.host, port: peer.mysqlPort, caFile };
    },
    check: (donor, gtids, signal) =>
      ask((peer) => client.backupCheck(peer, { clusterId, donor, gtids }, { signal }), signal),
  };
}

/** @param errors one for each member */
function explain(errors: readonly unknown[]): BackupError {
  const answers = errors.filter((error) => error instanceof PeerRefusedError);
  const hasEnded =
    answers.length > errors.length / 2 && answers.every((it) => codeOf(it) === 'TimelineEnded');
  if (hasEnded) return new BackupError('TimelineEnded', messageOf(answers[0]));
  const details = errors.map(messageOf).join('; ');
  return new BackupError('ClusterUnavailable', `No primary can serve the backup: ${details}`);
}

/** Opens the member's raft node, with its log in `raft/` and mutual TLS between members. */
import type { LookupFunction } from 'node:net';
import { join } from 'node:path';
import type { TlsFiles } from '@radondb/agent-client';
import { Raft, type StateMachine } from '@radondb/raft';
import { FileLog, FileLogError, TcpTransport, type TlsIdentity } from '@radondb/raft/node';
import type { Logger } from '@radondb/runtime';
import type { AgentConfig } from '../../config/agent-config.ts';
import { outgoingAddress } from '../../config/local-address.ts';
import { moveRaftToEvidence } from '../mysqld/files/pre-recovery-disk.ts';
import type { RaftAdmission } from './raft-admission.ts';

/**
 * @param config its `peers` follow the cluster log, which identifies members that join
 * @param mayBegin whether a missing log may be bootstrapped. A member that has lost its log has
 * forgotten its votes, and may not.
 * @param lookup resolves the host names of members
 * @param onTick called after each of raft's timers, which is five times per heartbeat or more
 * @throws FileLogError, raft's ConfigError, or EADDRINUSE
 */
export async function openRaft(
  config: AgentConfig,
  stateMachine: StateMachine,
  {
    mayBegin,
    logger,
    lookup,
    tls,
    onTick,
    admission,
  }: {
    readonly mayBegin: boolean;
    readonly logger: Logger;
    readonly lookup?: LookupFunction;
    readonly tls: TlsFiles;
    readonly onTick?: () => void;
    readonly admission?: RaftAdmission;
  },
): Promise<Raft> {
  const log = await openLog(config, logger);
  const checkPeer: NonNullable<TlsIdentity['checkPeer']> = (nodeId, certificate) => {
    const name = String(certificate.subject.CN);
    if (maySpeakFor(nodeId, name, config.peers)) return undefined;
    return new Error(`the certificate of ${name} is not valid for raft node ${nodeId}`);
  };
  const transport = await TcpTransport.listen({
    host: config.listen.raft.host,
    port: config.listen.raft.port,
    ...advertised(config),
    ...outgoingAddress(config.listen.raft),
    ...(lookup === undefined ? {} : { lookup }),
    tls: { ...tls.current(), checkPeer },
    ...(admission && { admit: admission.admit, instance: admission.instance }),
  });
  if (admission) admission.disconnect = (id) => transport.disconnect(id, { except: '' });
  const reload = (): void => transport.reloadTls({ ...tls.current(), checkPeer });
  tls.onChange(reload);
  // The files may have changed while the port was being opened.
  reload();
  const members = config.peers.map((p) => ({
    id: p.raftId,
    address: `${p.host}:${p.raftPort}`,
    context: p.name,
  }));
  return await Raft.open({
    id: config.raftId,
    clusterId: config.clusterId,
    log,
    transport,
    stateMachine,
    clock: {
      now: () => performance.now(),
      after(ms, run) {
        const timer = setTimeout(() => {
          run();
          onTick?.();
        }, ms);
        return () => clearTimeout(timer);
      },
    },
    ...(config.bootstrap && mayBegin ? { bootstrap: { members } } : {}),
    config: {
      heartbeatIntervalMs: config.times.heartbeatMs,
      electionTimeoutMs: [config.times.electionTimeoutMinMs, config.times.electionTimeoutMaxMs],
      snapshotEveryEntries: 1_000,
      keepEntries: 200,
      // Each entry is a step of a failover.
      promptCommits: true,
    },
  });
}

/**
 * Whether a certificate of the cluster's CA is valid for a raft node. An unknown member is accepted
 * for an unknown node, because it can be a leader that joined during a partition.
 */
export function maySpeakFor(nodeId: number, subject: string, peers: AgentConfig['peers']): boolean {
  const known = peers.find((p) => p.raftId === nodeId);
  if (known !== undefined) return subject === `member/${known.name}`;
  return /^member\/./u.test(subject) && !peers.some((p) => subject === `member/${p.name}`);
}

/**
 * A corrupt log is moved to `evidence/`, and the leader adds this member to raft again. The agent
 * exits instead if the cluster has never opened, or has fewer than three members, because no
 * majority could add it.
 */
async function openLog(config: AgentConfig, logger: Logger): Promise<FileLog> {
  const directory = join(config.directory, 'raft');
  const open = async (): Promise<FileLog> =>
    await FileLog.open({ directory, clusterId: config.clusterId, nodeId: config.raftId });
  try {
    return await open();
  } catch (error) {
    const isDamaged = error instanceof FileLogError && error.code === 'RAFT_LOG_CORRUPT';
    if (!isDamaged || config.bootstrap || config.peers.length < 3) throw error;
    const folder = await moveRaftToEvidence(config.directory);
    logger.warn(
      { error: error.message, folder },
      'the raft log is corrupt; rejoining the cluster with an empty one',
    );
    return await open();
  }
}

/** A pod listens on all addresses, so it advertises its host name. */
function advertised({ peers, member }: AgentConfig): { advertise?: string } {
  const me = peers.find((p) => p.name === member);
  return me === undefined ? {} : { advertise: `${me.host}:${me.raftPort}` };
}

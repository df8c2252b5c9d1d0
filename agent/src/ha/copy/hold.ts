/** During a separation, the agent only reports its volume. It opens no connection. */
import type { HeldVolume } from '@radondb/api/agent-protocol';
import { RouteTable } from '@radondb/proxy';
import { type Logger, messageOf } from '@radondb/runtime';
import { createProbeApp } from '@radondb/runtime/probes';
import type { AgentConfig } from '../../config/agent-config.ts';
import { createAgentApi } from '../../http/agent-api.ts';
import { listenHttp, listenHttps } from '../../http/listen.ts';
import { memberFileIn, readRecord } from '../disk/member-file.ts';
import { whyUnsound } from '../disk/snapshot-volume.ts';
import { historyOf } from '../mysqld/files/pre-recovery-disk.ts';
import type { MysqldServer } from '../ports.ts';

type Server = Pick<MysqldServer, 'hasData' | 'scan'>;

/** Runs until the controller replaces the pod. */
export async function hold(config: AgentConfig, server: Server, log: Logger): Promise<void> {
  const why = 'the cluster is getting a new identity; see the condition Separated';
  log.info({}, `not starting mysqld: ${why}`);
  const stop = new AbortController();
  const { signal } = stop;
  process.once('SIGINT', () => stop.abort());
  const probes = createProbeApp({
    health: () => ({ live: true, ready: false, why }),
    metrics: () => Promise.resolve(''),
  });
  // The probes answer first, because a scan of large logs can take minutes.
  const { closed } = await listenHttp(probes, { ...config.listen.metrics, signal });
  const volume = await readVolume(config, server).catch((error: unknown) => ({
    problem: messageOf(error),
    data: null,
  }));
  const api = createAgentApi({ heldVolume: () => volume }, { routes: new RouteTable(), log });
  await listenHttps(api, { ...config.listen.api, tls: config.tls, signal, log });
  await closed;
}

async function readVolume({ directory, member }: AgentConfig, server: Server): Promise<HeldVolume> {
  const record = await readRecord(memberFileIn(directory));
  if (record === null || !(await server.hasData())) return { problem: null, data: null };
  if (record.member !== member)
    return { problem: `the volume belongs to ${record.member}`, data: null };
  return {
    problem: record.fencedByHand ? 'it is fenced' : await whyUnsound(record, directory),
    data: {
      clusterId: record.clusterId,
      namespace: record.home?.namespace ?? null,
      gtids: (await historyOf({ epoch: 0 }, server, record.followsSource)).base,
      promise: record.promise,
      primaryEpoch: record.lastPrimaryEpoch ?? 0,
      isMigrating: record.site?.migrates === true,
    },
  };
}

/**
 * An agent without mysqld. It takes the configuration of a real pod and serves the real API over
 * mutual TLS. The first member is the primary.
 */
import { parseArgs } from 'node:util';
import type { MemberReport } from '@radondb/api';
import { OLDEST_SUPPORTED } from '@radondb/api/agent-protocol';
import { RouteTable } from '@radondb/proxy';
import { readPodSettings } from '../../agent/src/config/pod-settings.ts';
import { createAgentApi } from '../../agent/src/http/agent-api.ts';
import { listenHttps } from '../../agent/src/http/listen.ts';

const { values } = parseArgs({ options: { 'cluster-config': { type: 'string' } } });
const { config } = await readPodSettings(values['cluster-config'] ?? '', process.env);
const say = (msg: string): void => {
  process.stdout.write(
    `${JSON.stringify({ level: 30, time: Date.now(), member: config.member, msg })}\n`,
  );
};
const primary = config.peers[0]!;
const isPrimary = primary.name === config.member;

function report(): MemberReport {
  const at = ({ host, port }: { host: string; port: number }) => `${host}:${port}`;
  return {
    member: config.member,
    clusterId: config.clusterId,
    incarnation: 'fake',
    capabilities: [OLDEST_SUPPORTED],
    agentPid: process.pid,
    mysqldPid: null,
    dataDir: `${config.directory}/mysql`,
    startedAtMs: Date.now(),
    role: isPrimary ? 'primary' : 'replica',
    voter: true,
    state: isPrimary ? 'primary' : 'following',
    why: isPrimary ? 'serves epoch 1' : `follows ${primary.name}`,
    amnesiac: false,
    fenced: false,
    promise: 1,
    raft: {
      id: config.raftId,
      role: 'follower',
      leader: 1,
      term: 1,
      commitIndex: 3,
      appliedIndex: 3,
    },
    log: {
      epoch: 1,
      phase: 'open',
      primary: primary.name,
      configVersion: 1,
      voters: config.peers.map(({ name }) => name),
      w: 1,
    },
    mysql: {
      version: '9.7.4',
      serverUuid: '00000000-0000-0000-0000-000000000000',
      gtidExecuted: '',
      gtidRetrieved: '',
      readOnly: !isPrimary,
      offline: false,
      connections: 7,
      lagMs: isPrimary ? null : 12,
      source: isPrimary ? null : `${primary.host}:${primary.mysqlPort}`,
      ioRunning: !isPrimary,
      sqlRunning: !isPrimary,
      lastError: null,
      semiSyncSource: isPrimary,
      semiSyncReplica: !isPrimary,
      unsafeCommits: 0,
    },
    errant: null,
    endpoints: {
      mysql: at(config.listen.mysql),
      primary: at(config.listen.primaryProxy),
      replicas: at(config.listen.replicasProxy),
    },
    findings: [],
    failovers: [],
    rssBytes: 1,
    eventLoopDelayP99Ms: 0,
  };
}

const routes = new RouteTable();
routes.set({
  epoch: 1,
  open: true,
  primary: { member: primary.name, host: primary.host, port: primary.mysqlPort },
  replicas: [],
});
const stop = new AbortController();
const refuse = (): never => {
  throw Object.assign(new Error('this agent is not real'), { code: 'REFUSED' });
};
const handlers = { status: report, promise: refuse, switchover: refuse };
const listener = await listenHttps(createAgentApi(handlers, { routes }), {
  ...config.listen.api,
  tls: config.tls,
  signal: stop.signal,
});
say('fake agent runs');
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => {
    say(`fake agent ends by ${signal}`);
    stop.abort();
  });
}
await listener.closed;
process.exit(0);

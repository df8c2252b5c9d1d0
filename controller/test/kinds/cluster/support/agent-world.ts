/** Simulates the members' agents: their reports, their API and their elections. */

import { MemberError, type MemberTarget } from '@radondb/agent-client';
import {
  type Finding,
  type MemberReport,
  parseClusterConfig,
  ROLE_LABEL,
  recordOf,
  type SwitchoverAnswer,
  type SwitchoverRequest,
} from '@radondb/api';
import {
  CAPABILITIES,
  type ConfigureRequest,
  type MembersRequest,
} from '@radondb/api/agent-protocol';
import type { KubeObject } from '@radondb/kube';
import { CONFIG_MAPS, PODS, SECRETS } from '@radondb/kube/resources';
import { ApiWorld } from './api-world.ts';

export const START_MS = 1_800_000_000_000;
const UUID = '3e11fa47-71ca-11e1-9e33-c80aa9429562';
const DOES_NOT_START: Finding = {
  type: 'MysqldStarts',
  status: 'False',
  reason: 'MysqldDoesNotStart',
  message: 'mysqld does not start',
};

export class AgentWorld extends ApiWorld {
  /** The agents' cluster log. */
  epoch = 0;
  primary: string | null = null;
  /** Additional fields of every report. */
  findings: readonly Finding[] = [];
  /** Members whose server does not start. */
  readonly broken = new Set<string>();
  /**
   * Replicas that follow a minute behind: they have yet to receive what was written, or have all of
   * it and apply it slowly.
   */
  readonly behind = new Map<string, 'receives' | 'applies'>();
  readonly fenced = new Set<string>();
  switchoverRefused: string | null = null;
  /** The next switchover is carried out and its answer lost. */
  loseAnswer = false;
  settingsRefused: string | null = null;
  /** The agents may not write the roles on their pods. */
  labelsRefused = false;
  rebuildRefused: string | null = null;
  /** Responses to the next rebuilds are lost, so the caller cannot tell whether they started. */
  rebuildLost: 'before' | 'after' | null = null;
  /** Member → the rebuild that it was asked for; `cloning` until the world moves on. */
  readonly rebuilds = new Map<string, { readonly id: string; readonly state: 'asked' | 'done' }>();
  /** Members that run an agent of an unsupported release, until they restart. */
  readonly unsupported = new Set<string>();
  /** Member → the certificates and the mode that it has loaded. Null: each has the current ones. */
  tls: Map<string, { revision: string; required: boolean }> | null = null;
  /** What every member reports about the link to the other site. */
  link: MemberReport['link'];
  /** Member → revision of the settings that its server runs with. */
  readonly settings = new Map<string, string>();
  /** Member → revision of what its agent read when it started. */
  readonly started = new Map<string, string>();
  /** The desired voters that were last sent. */
  wanted: readonly string[] | null = null;
  /** The desired readers that were last sent. */
  readers: readonly { readonly name: string; readonly delaySeconds: number }[] = [];
  /** The voters and raft members, if they differ from those in the ConfigMap. */
  voters: readonly string[] | null = null;

  /** The cluster log says read-only. */
  readOnly = false;
  /** What the primary reports about it. */
  readOnlyReport: MemberReport['readOnly'];

  /** Members whose agent answers. */
  running(): readonly string[] {
    return this.all(PODS)
      .filter((pod) => pod.metadata.deletionTimestamp === undefined && isRunning(pod))
      .map((pod) => pod.metadata.name)
      .sort();
  }

  report(member: string): MemberReport | null {
    const running = this.running();
    if (!running.includes(member)) return null;
    const isPrimary = member === this.primary && running.includes(member);
    const broken = this.broken.has(member);
    const behind = this.behind.get(member);
    const rebuild = this.rebuilds.get(member) ?? null;
    const cloning = rebuild?.state === 'asked';
    const voters = this.#voters();
    const readers = this.readers.map(({ name, delaySeconds }) => ({ name, delaySeconds }));
    return {
      member,
      clusterId: 'c',
      incarnation: 'i',
      agentPid: 1,
      mysqldPid: broken ? null : 2,
      rebuild,
      dataDir: '/data',
      startedAtMs: START_MS,
      amnesiac: false,
      voter: voters.includes(member),
      fenced: this.fenced.has(member),
      fencedByHand: this.fenced.has(member),
      role: isPrimary ? 'primary' : 'replica',
      state: broken ? 'failed' : cloning ? 'cloning' : isPrimary ? 'primary' : 'following',
      why: broken ? 'mysqld does not start' : cloning ? '3 of 200 MiB' : '',
      promise: this.epoch,
      raft: { id: 1, role: 'follower', leader: 1, term: 1, commitIndex: 9, appliedIndex: 9 },
      log: {
        epoch: this.epoch,
        phase: this.epoch === 0 ? 'none' : this.primary === null ? 'revoked' : 'open',
        primary: this.primary,
        configVersion: 1,
        voters,
        w: voters.length > 1 ? 1 : 0,
        raftMembers: [...voters, ...readers.map(({ name }) => name)],
        ...(readers.length === 0 ? {} : { readers }),
        ...(this.wanted === null ? {} : { wanted: this.wanted }),
        ...(this.readOnly && { readOnly: true }),
      },
      ...(isPrimary && this.readOnlyReport && { readOnly: this.readOnlyReport }),
      capabilities: this.unsupported.has(member) ? ['proxy-v1'] : CAPABILITIES,
      mysql:
        broken || cloning
          ? null
          : {
              version: '9.7.4',
              serverUuid: UUID,
              gtidExecuted: `${UUID}:1-${behind === undefined ? 10 : 5}`,
              gtidRetrieved: behind === 'applies' ? `${UUID}:4-10` : '',
              readOnly: !isPrimary,
              offline: false,
              connections: 0,
              lagMs: behind === undefined ? 0 : 60_000,
              source: null,
              ioRunning: true,
              sqlRunning: true,
              lastError: null,
              semiSyncSource: isPrimary,
              semiSyncReplica: !isPrimary,
              unsafeCommits: 0,
            },
      errant: null,
      endpoints: { mysql: 'x:1', primary: 'x:2', replicas: 'x:3' },
      tls: this.#tlsOf(member),
      ...(this.link && { link: this.link }),
      configRevision: this.settings.get(member) ?? '',
      restartRevision: this.started.get(member) ?? '',
      findings: [...(broken ? [DOES_NOT_START] : []), ...this.findings],
      failovers: [],
      rssBytes: 1,
      eventLoopDelayP99Ms: 1,
    };
  }

  #tlsOf(member: string): MemberReport['tls'] {
    if (this.tls) return this.tls.get(member) ?? { revision: '', required: false };
    const { revision = '' } = recordOf(this.get(SECRETS, 'demo-tls')?.['data']);
    return { revision: atob(String(revision)), required: false };
  }

  readonly members = {
    status: async ({ member }: MemberTarget): Promise<MemberReport> => {
      const report = this.report(member);
      if (report === null) throw new MemberError('no answer', 'UNREACHABLE');
      return report;
    },
    switchover: async (
      { member }: MemberTarget,
      order: SwitchoverRequest,
    ): Promise<SwitchoverAnswer> => {
      this.writes.push(`switchover from ${member}${order.to === null ? '' : ` to ${order.to}`}`);
      if (this.switchoverRefused !== null) throw new MemberError(this.switchoverRefused, 'REFUSED');
      const able = this.#able().filter((name) => name !== member);
      const to = order.to === null ? able[0] : able.find((name) => name === order.to);
      if (to === undefined) throw new MemberError('nobody can take over', 'REFUSED');
      this.primary = to;
      this.epoch += 1;
      if (this.loseAnswer) throw new MemberError('no answer', 'UNREACHABLE');
      return { from: member, to, epoch: this.epoch, writesShutMs: 20 };
    },
    setMembers: async ({ member }: MemberTarget, request: MembersRequest): Promise<void> => {
      const { members, readers = [] } = request;
      this.writes.push(`set members on ${member}`);
      this.readers = readers;
      this.wanted = members.map(({ name }) => name);
    },
    setReadOnly: async (_target: MemberTarget, { readOnly }): Promise<void> => {
      this.writes.push(`set read-only ${readOnly}`);
      this.readOnly = readOnly;
    },
    configure: async ({ member }: MemberTarget, { revision }: ConfigureRequest): Promise<void> => {
      this.writes.push(`configure ${member}`);
      if (this.settingsRefused !== null) throw new MemberError(this.settingsRefused, 'REFUSED');
      this.settings.set(member, revision);
    },
    fence: async ({ member }: MemberTarget, { fenced }: { fenced: boolean }): Promise<void> => {
      this.writes.push(`${fenced ? 'fence' : 'unfence'} ${member}`);
      if (fenced && member === this.primary)
        throw new MemberError(`${member} is the primary: switch over first`, 'REFUSED');
      if (fenced) this.fenced.add(member);
      else this.fenced.delete(member);
    },
    rebuild: async ({ member }: MemberTarget, { id }: { id: string }): Promise<void> => {
      const lost = this.rebuildLost;
      this.rebuildLost = null;
      if (lost === 'before') throw new MemberError('no answer', 'UNREACHABLE');
      if (this.rebuildRefused !== null) throw new MemberError(this.rebuildRefused, 'REFUSED');
      if (this.rebuilds.get(member)?.id !== id) {
        this.writes.push(`rebuild ${member}`);
        this.rebuilds.set(member, { id, state: 'asked' });
      }
      if (lost === 'after') throw new MemberError('no answer', 'UNREACHABLE');
    },
    close: () => {},
  };

  protected elect(): void {
    for (const [member, { id }] of this.rebuilds) this.rebuilds.set(member, { id, state: 'done' });
    const able = this.#able();
    const voters = this.#voters();
    if (this.primary !== null && !this.running().includes(this.primary)) this.primary = null;
    if (this.primary !== null || able.length * 2 <= voters.length || voters.length === 0) return;
    this.primary = able[0] ?? null;
    this.epoch += 1;
  }

  protected label(): void {
    if (this.primary === null || this.labelsRefused) return;
    for (const name of this.running()) {
      const role = name === this.primary ? 'primary' : 'replica';
      if (this.get(PODS, name)?.metadata.labels?.[ROLE_LABEL] === role) continue;
      this.edit(PODS, name, { metadata: { labels: { [ROLE_LABEL]: role } } });
    }
  }

  #voters(): readonly string[] {
    if (this.voters !== null) return this.voters;
    const map = this.get(CONFIG_MAPS, 'demo-config');
    const text = recordOf(map?.['data'])['cluster.json'];
    if (text === undefined) return [];
    return parseClusterConfig(JSON.parse(String(text))).members.map((member) => member.name);
  }

  #able(): readonly string[] {
    const isReader = (name: string): boolean => name.startsWith('demo-reader-');
    return this.running().filter((name) => !this.broken.has(name) && !isReader(name));
  }
}

export function isRunning(pod: KubeObject): boolean {
  return recordOf(pod['status'])['containerStatuses'] !== undefined;
}

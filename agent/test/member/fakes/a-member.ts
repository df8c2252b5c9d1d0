/** One of the members A, B and C, with a fake mysqld, a fake raft log and a real member file. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { containsGtids, type MemberReport, parseGtidSet } from '@radondb/api';
import type { RaftStatus } from '@radondb/raft';
import type { Clock, Logger } from '@radondb/runtime';
import { Disconnections } from '../../../../lib/proxy/src/disconnections.ts';
import { waiting } from '../../../../test/support/wait.ts';
import { type AgentConfig, HA_TIMES } from '../../../src/config/agent-config.ts';
import { Cluster } from '../../../src/ha/cluster/cluster.ts';
import { Lease } from '../../../src/ha/cluster/lease.ts';
import type { ClusterEntry } from '../../../src/ha/core/cluster-log.ts';
import { decodeEntry, encodeEntry } from '../../../src/ha/core/entry-codec.ts';
import { MemberFile, type MemberRecord } from '../../../src/ha/disk/member-file.ts';
import type { MemberContext } from '../../../src/ha/member/context.ts';
import { createContext } from '../../../src/ha/member/create-context.ts';
import { Member } from '../../../src/ha/member/member.ts';
import { describeHealth } from '../../../src/ha/member/report/describe.ts';
import type { Peers, RaftNode } from '../../../src/ha/ports.ts';
import { elect, found, gtids, open, revoke, uuid } from '../../core/builders.ts';
import { FakeServer } from './fake-server.ts';

const DEADLINE_MS = 10_000;
const NAMES = ['A', 'B', 'C'];

export const SILENT: Logger = { debug() {}, info() {}, warn() {}, error() {} };
export const CLOCK: Clock = { monotonicMs: () => performance.now(), unixMs: () => Date.now() };

export const eventually = waiting({ withinMs: DEADLINE_MS, everyMs: 2 });

/** Waits for several coordinator ticks, so that a test can assert that nothing happened. */
export async function afterSomeTicks(raft: FakeRaft): Promise<void> {
  const { statusCalls } = raft;
  await eventually('ticks', () => raft.statusCalls > statusCalls + 20);
}

type Watcher = Parameters<RaftNode['watch']>[0];

/** Commits every proposal at once, unless the leader is unreachable. */
export class FakeRaft implements RaftNode {
  /** Whether a leader answers. */
  reachable = true;
  role = 'follower';
  leader: number | null = 1;
  readonly proposed: ClusterEntry[] = [];
  readonly transfers: number[] = [];
  peers: RaftStatus['peers'] = [];
  members: RaftStatus['members'] = [];
  readonly #cluster: Cluster;
  /** The coordinator calls `status` on each tick. */
  statusCalls = 0;
  readonly #watchers = new Set<Watcher>();
  #index = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  commit(...entries: readonly ClusterEntry[]): void {
    for (const entry of entries) this.#apply(encodeEntry(entry));
  }

  #apply(data: Uint8Array): unknown {
    this.#index += 1;
    return this.#cluster.stateMachine.apply({ index: this.#index, term: 1, data });
  }

  status(): RaftStatus {
    this.statusCalls += 1;
    return {
      role: this.role,
      term: 1,
      leader: this.leader,
      commitIndex: this.#index,
      appliedIndex: this.#index,
      peers: this.peers,
      members: this.members,
      fsync: { p50Ms: 1, p99Ms: 1, count: 1 },
    };
  }

  async propose(data: Uint8Array): Promise<{ index: number; term: number; result: unknown }> {
    await new Promise((resolve) => setImmediate(resolve));
    // Recorded only at the commit, or a test could commit the next entry too early.
    this.proposed.push(decodeEntry(data));
    if (!this.reachable) throw new Error('no leader answered in time');
    return { index: this.#index + 1, term: 1, result: this.#apply(data) };
  }

  async read(): Promise<unknown> {
    if (!this.reachable) throw new Error('no leader');
    return undefined;
  }

  readonly memberships: string[] = [];

  async changeMembership(changes: Parameters<RaftNode['changeMembership']>[0]): Promise<void> {
    for (const { op, id, context, disk } of changes) {
      this.memberships.push(`${op} ${id}${disk === undefined ? '' : ` on ${disk.incarnation}`}`);
      const before = this.members.find((m) => m.id === id);
      const others = this.members.filter((m) => m.id !== id);
      const name = context === undefined ? {} : { context };
      if (before === undefined) this.#index += 1;
      const since = before === undefined ? this.#index : before.since;
      const joined = since === undefined ? {} : { since };
      this.members =
        op === 'remove'
          ? others
          : [...others, { id, voter: op === 'add-voter', ...name, ...joined }];
    }
    this.changed({ type: 'membership' } as Parameters<Watcher>[0]);
  }

  async transferLeadership(to: number): Promise<void> {
    this.transfers.push(to);
  }

  watch(listener: Watcher): () => void {
    this.#watchers.add(listener);
    return () => this.#watchers.delete(listener);
  }

  changed(event: Parameters<Watcher>[0] = { type: 'leadership' }): void {
    for (const watcher of this.#watchers) watcher(event);
  }
}

export interface Harness {
  readonly member: Member;
  readonly server: FakeServer;
  readonly raft: FakeRaft;
  readonly cluster: Cluster;
  readonly file: MemberFile;
  readonly context: MemberContext;
  /** The calls to mysqld, interleaved with member file updates as `write <field>=<value>`. */
  readonly journal: string[];
  /** What the peers answer to `status`. */
  readonly reports: Map<string, Partial<MemberReport>>;
  readonly marks: string[];
  health(): ReturnType<typeof describeHealth>;
  reaches(state: string): Promise<void>;
  /** Asks for the promise of the epoch, as the leader does. */
  ask(epoch: number): ReturnType<Member['promise']>;
}

export interface HarnessOptions {
  /** A, B or C; default B, a replica. */
  readonly name?: string;
  readonly log?: readonly ClusterEntry[];
  readonly record?: Partial<MemberRecord>;
  readonly caughtUp?: boolean;
  readonly bootstrap?: boolean;
  readonly leaseMs?: number;
  readonly server?: (server: FakeServer) => void;
  readonly book?: MemberContext['book'];
  /** Called when the member's health report changes. */
  readonly onChange?: (context: MemberContext) => void;
}

/** A is the open primary of epoch 1, and has written 1:1-9. */
export const OPEN_UNDER_A: readonly ClusterEntry[] = [
  found(...NAMES),
  revoke(1),
  elect(1, 'A'),
  open(1, '1:1'),
];

export async function aMember(t: TestContext, options: HarnessOptions = {}): Promise<Harness> {
  const name = options.name ?? 'B';
  const directory = await mkdtemp(join(tmpdir(), 'member-'));
  const file = await MemberFile.open({ directory, clusterId: 'c', member: name, bootId: 'boot-1' });
  await file.update({ hadData: true, ...options.record });
  const cluster = new Cluster({ clock: CLOCK, log: SILENT });
  const raft = new FakeRaft(cluster);
  cluster.attach(raft);
  raft.commit(...(options.log ?? OPEN_UNDER_A));
  const server = new FakeServer(uuid(NAMES.indexOf(name) + 1));
  server.executed = gtids('1:1-9');
  options.server?.(server);
  journalWrites(file, server.journal);
  const lease = new Lease({ clock: CLOCK, leaseMs: options.leaseMs ?? 200 });
  const reports = new Map<string, Partial<MemberReport>>();
  const marks: string[] = [];
  const context = createContext({
    config: aConfig(name, { directory, bootstrap: options.bootstrap ?? false }),
    credentials: aCredentials(),
    peers: fakePeers(reports, marks),
    clock: CLOCK,
    log: SILENT,
    disconnections: new Disconnections(SILENT),
    server,
    file,
    cluster,
    lease,
    ...(options.book && { book: options.book }),
  });
  // No peer reports its health here, which must not count as isolation.
  context.replicaState.confirmEpoch(Number.POSITIVE_INFINITY);
  await context.supervisor.checkForData();
  const member = new Member(context, () => options.onChange?.(context));
  if (options.caughtUp ?? true) cluster.markCaughtUp();
  const end = new AbortController();
  const running = [member.run(end.signal), lease.keep(raft, () => true, end.signal)];
  t.after(async () => {
    end.abort(new Error('the test is over'));
    for (const verb of ['clone', 'barrier', 'waitExecuted', 'start', 'content'] as const)
      server.make(verb, 'works');
    server.exit('SIGKILL');
    await Promise.all(running);
    await rm(directory, { recursive: true, force: true });
  });
  return {
    member,
    server,
    raft,
    cluster,
    file,
    context,
    reports,
    marks,
    journal: server.journal,
    health: () => describeHealth(context, member, 1),
    reaches: async (state) =>
      await eventually(
        `state ${state}, is ${member.state}: ${member.why}`,
        () => member.state === state,
      ),
    ask: async (epoch) =>
      await member.promise(
        { epoch, clusterId: 'c', leaderTerm: 1 },
        AbortSignal.timeout(DEADLINE_MS),
      ),
  };
}

function journalWrites(file: MemberFile, journal: string[]): void {
  const update = file.update.bind(file);
  file.update = async (change) => {
    await update(change);
    const text = Object.entries(change).map(([k, v]) => `${k}=${String(v)}`);
    journal.push(`write ${text.join(' ')}`);
  };
}

function fakePeers(reports: Map<string, Partial<MemberReport>>, marks: string[]): Peers {
  return {
    promise: async () => await Promise.reject(new Error('not asked of a member')),
    health: async () => undefined,
    mark: async (member, { epoch }) => {
      marks.push(`${member} ${epoch}`);
      return { gtid: gtids('1:10').toString() };
    },
    status: async (member) => {
      const report = reports.get(member);
      if (report === undefined) throw new Error(`${member} does not answer`);
      return report as MemberReport;
    },
    silence: async (member, { epoch, version }) => {
      marks.push(`silence ${member} ${epoch} ${version}`);
    },
    applied: async (member, { executed, timeoutMs }) => {
      const untilMs = performance.now() + timeoutMs;
      for (;;) {
        const held = reports.get(member)?.mysql?.gtidExecuted ?? '';
        if (containsGtids(parseGtidSet(held), parseGtidSet(executed))) return;
        if (performance.now() > untilMs)
          throw Object.assign(new Error(`${member} did not apply ${executed}`), { status: 409 });
        await new Promise((resolve) => setTimeout(resolve, 2));
      }
    },
    switchover: async () => await Promise.reject(new Error('not asked of a member')),
  };
}

function aCredentials(): MemberContext['credentials'] {
  const account = { user: 'u', password: 'p' };
  return { agent: account, replication: account, application: { ...account, database: null } };
}

export function aConfig(
  name: string,
  { directory = '/nowhere', bootstrap = false }: { directory?: string; bootstrap?: boolean } = {},
): AgentConfig {
  const listen = { host: '127.0.0.1', port: 0 };
  return {
    clusterId: 'c',
    clusterName: 'c',
    member: name,
    raftId: NAMES.indexOf(name) + 1,
    directory,
    bootstrap,
    peers: NAMES.map((peer, i) => ({
      name: peer,
      raftId: i + 1,
      host: '127.0.0.1',
      raftPort: 0,
      apiPort: 0,
      mysqlPort: i + 1,
      priority: 0,
    })),
    listen: {
      raft: listen,
      api: listen,
      mysql: listen,
      admin: listen,
      primaryProxy: listen,
      replicasProxy: listen,
      metrics: listen,
    },
    tls: { caFile: 'ca', certFile: 'cert', keyFile: 'key' },
    mysqld: {
      command: { file: 'mysqld', args: [] },
      serverArgs: [],
      configFile: 'my.cnf',
      serverId: 1,
      setpriv: null,
    },
    credentialsFile: 'credentials',
    failover: { enabled: true, delayMs: 0 },
    times: {
      ...HA_TIMES,
      pause: { keepMs: 300, killMs: 1_500 },
      drainDeadlineMs: 100,
      barrierDeadlineMs: 100,
    },
  };
}

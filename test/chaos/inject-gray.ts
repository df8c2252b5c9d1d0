/**
 * Faults that leave a member alive. One that another member can escape lasts until commits resume
 * there, which must happen within a stated time. Any other must cause no election.
 */
import type { GrayFault, PlannedFault } from './fault-plan.ts';
import {
  addressOf,
  bothOf,
  type InjectContext,
  type Injection,
  memberNamed,
  mysqldOf,
  strike,
} from './injection.ts';
import type { MachineTrouble, MemberView, Target, Way } from './ports.ts';
import { nowMs, pause, waitUntil } from './wait.ts';

const STUCK_BINLOG = { files: 'binlog.0', delayMs: 3_600_000, isIdle: true };
/** Members must have been healthy for 2 s to count as a replacement. */
const SETTLE_MS = 3_000;

type Work = () => Promise<void>;

class Scene {
  readonly fault: PlannedFault;
  readonly context: InjectContext;
  readonly primary: MemberView;
  readonly replicas: readonly MemberView[];
  readonly startedAtMs = nowMs();
  readonly killed: number[] = [];
  result: Pick<Injection, 'failure' | 'note' | 'failover'> = { failure: null, note: '' };

  constructor(fault: PlannedFault, context: InjectContext) {
    this.fault = fault;
    this.context = context;
    this.primary = memberNamed(context.view, context.view.primary);
    this.replicas = context.view.members.filter((it) => it !== this.primary);
  }

  /** So many replicas that the others cannot elect a primary among themselves. */
  get spares(): readonly MemberView[] {
    return this.replicas.slice(0, Math.floor(this.replicas.length / 2));
  }

  processesOf(members: readonly MemberView[]): readonly Target[] {
    return members.flatMap((it) => bothOf(it, this.fault));
  }

  kill(targets: readonly Target[]): void {
    this.killed.push(...strike(this.context, targets, 'SIGKILL').killed);
  }

  async moves(deadlineMs: number, from = this.primary): Promise<void> {
    const { prober, signal } = this.context;
    const sinceMs = nowMs();
    const hasMoved = () =>
      prober.hasAnswered(sinceMs) && prober.server?.address !== from.mysqlAddress;
    const isInTime = await waitUntil(hasMoved, { deadlineMs, signal });
    const failure = isInTime ? null : `no other member committed within ${deadlineMs} ms`;
    const note = `away from ${from.name} after ${Math.round(nowMs() - sinceMs)} ms`;
    this.result = { failure, note, failover: 'must' };
  }

  async stays(forMs: number): Promise<void> {
    await pause(forMs, this.context.signal);
    this.result = { failure: null, note: `for ${forMs} ms`, failover: 'must not' };
  }

  async withDisks(targets: readonly Target[], how: Omit<MachineTrouble, 'clockMs'>, work: Work) {
    const { cluster } = this.context;
    await cluster.trouble(targets, { ...how, clockMs: 0 });
    try {
      await work();
    } finally {
      await cluster.trouble(targets, { disk: 'works', clockMs: 0 });
    }
  }

  async withSyncs(members: readonly MemberView[], syncs: typeof STUCK_BINLOG, work: Work) {
    const names = members.map(({ name }) => name);
    if (!(await this.context.cluster.slowness?.delaySyncs(names, syncs, work)))
      throw new Error('no sync was delayed');
  }

  /** Drops what these servers send to other members. The agents still reach each other. */
  async withoutServers(servers: readonly MemberView[], work: Work): Promise<void> {
    const { cluster } = this.context;
    const ways = (it: MemberView) =>
      this.waysFrom(it).map((way) => ({ ...way, fromPort: addressOf(it).port }));
    await cluster.cut(servers.flatMap(ways));
    try {
      await work();
    } finally {
      await cluster.mend();
    }
  }

  waysFrom(member: MemberView): readonly Way[] {
    const others = this.context.view.members.filter((it) => it !== member);
    return others.map((to) => ({ from: addressOf(member).host, to: addressOf(to).host }));
  }
}

/** The agents make one such move in an hour, so a repeated fault has no time limit. */
const degrades = (slowMs: number) => async (s: Scene) => {
  const { cluster, signal } = s.context;
  const isRepeated = (await cluster.failovers()).some(({ reason }) => reason === 'SlowDisk');
  const wait = () => (isRepeated ? pause(30_000, signal) : s.moves(45_000));
  if (isRepeated) s.result = { failure: null, note: 'after an earlier move off a slow disk' };
  await s.withDisks(s.processesOf([s.primary]), { disk: 'slow', slowMs }, wait);
};

const FAULTS: Record<GrayFault, (scene: Scene) => Promise<void>> = {
  'cut-replication': (s) => s.withoutServers([s.primary], () => s.moves(20_000)),
  'cut-all-replication': (s) => s.withoutServers(s.context.view.members, () => s.stays(25_000)),
  'stuck-binlog': (s) => s.withSyncs([s.primary], STUCK_BINLOG, () => s.moves(20_000)),
  'degraded-disk': degrades(600),
  'failing-disk': degrades(1_500),
  'degraded-disks': (s) =>
    s.withDisks(s.processesOf(s.context.view.members), { disk: 'slow', slowMs: 1_400 }, () =>
      s.stays(45_000),
    ),
  'stall-all-disks': (s) =>
    s.withDisks(s.processesOf(s.context.view.members), { disk: 'stalls' }, () => s.stays(20_000)),
  async 'stall-without-spare'(s) {
    // Without its leader, raft needs a majority of working disks, or the lease expires (I7).
    const leader = await s.context.cluster.raftLeader?.();
    const followers = s.replicas.filter(({ name }) => name !== leader);
    const away = s.processesOf(followers.slice(0, s.spares.length));
    s.context.cluster.send(away, 'SIGSTOP');
    await s
      .withDisks(s.processesOf([s.primary]), { disk: 'stalls' }, () => s.stays(60_000))
      .finally(() => s.context.cluster.send(away, 'SIGCONT'));
  },
  'late-promise': (s) =>
    s.withSyncs(s.spares, { files: 'agent/member', delayMs: 1_500, isIdle: true }, async () => {
      // The primary dies with a transaction that no replica has.
      await s.withSyncs([s.primary], STUCK_BINLOG, async () => {
        await pause(500, s.context.signal);
        s.kill([mysqldOf(s.primary)]);
      });
      // A crash soon after another failover also waits for the failover delay.
      await s.moves(7_000);
    }),
  'restart-during-clone': (s) =>
    s.withSyncs(s.replicas, { files: '#ib_', delayMs: 12_000, isIdle: false }, async () => {
      const [cloning, ...others] = s.replicas;
      s.kill([...s.processesOf([cloning!]), ...others.map(mysqldOf)]);
      s.context.cluster.loseData(cloning!.name);
      await s.stays(30_000);
    }),
  async 'stall-elected'(s) {
    const { cluster, view, signal } = s.context;
    let elected = s.primary;
    // A promotion rotates the binlog, and a promise does not.
    const names = s.replicas.map(({ name }) => name);
    await cluster.slowness?.delaySyncs(
      names,
      { ...STUCK_BINLOG, files: 'binlog.index' },
      async () => {
        s.kill([mysqldOf(s.primary)]);
        await pause(5_000, signal);
        const election = (await cluster.failovers()).at(-1);
        if (election?.openedAtMs !== null) throw new Error('the promotion was not delayed');
        elected = memberNamed(view, election.to);
        await cluster.trouble(s.processesOf([elected]), { disk: 'stalls', clockMs: 0 });
      },
    );
    await s.withDisks(s.processesOf([elected]), { disk: 'stalls' }, () => s.moves(30_000, elected));
  },
  async 'flapping-primary'(s) {
    const { cluster, signal } = s.context;
    const moved = s.moves(60_000).then(() => true);
    do {
      await cluster.cut(s.waysFrom(s.primary));
      await pause(1_200, signal);
      await cluster.mend();
    } while (!(await Promise.race([moved, pause(800, signal)])));
  },
};

export async function injectGray(
  fault: PlannedFault & { readonly kind: GrayFault },
  context: InjectContext,
): Promise<Injection> {
  const { cluster, signal } = context;
  await pause(SETTLE_MS, signal);
  const scene = new Scene(fault, context);
  await FAULTS[fault.kind](scene);
  const { startedAtMs, killed, result } = scene;
  const changes = (await cluster.failovers()).filter(({ epoch }) => epoch > context.view.epoch);
  // The agents would not repeat such a move at once, unless the primary has changed in between.
  for (
    let left = changes.some((it) => it.reason === 'CommitsStalled') ? 20 : 0;
    left > 0;
    left -= 1
  ) {
    await pause(SETTLE_MS, signal);
    if ((await cluster.switchover()).done) break;
  }
  const note = [result.note, ...changes.map(({ kind, cause }) => `${kind}: ${cause}`)].join('; ');
  return { ...result, startedAtMs, endedAtMs: nowMs(), killed, note };
}

import type { NetworkFault, PlannedFault } from './fault-plan.ts';
import { addressOf, type InjectContext, type Injection } from './injection.ts';
import type { Impairment, MemberView, Way } from './ports.ts';
import { nowMs, pause } from './wait.ts';

const WORST_LOSS_PERCENT = 20;
/** 200 operations a second to two replicas take 2 to 3 Mbit/s. */
const WIDEST_MBIT = 8;
/** Farther apart a primary that does not lead raft yet would lose its lease (docs/design/states.md). */
const FARTHEST_MS = 40;

/** The members' network as it is for `stopMs`, then whole again. */
export async function cutAndMend(
  fault: PlannedFault & { readonly kind: NetworkFault },
  { cluster, view, signal }: InjectContext,
  hit: { readonly primary: MemberView; readonly replica: MemberView },
): Promise<Injection> {
  const ways = waysOf(fault.kind, { ...hit, all: view.members });
  const startedAtMs = nowMs();
  await cluster.cut(ways);
  try {
    await pause(fault.stopMs, signal);
  } finally {
    await cluster.mend();
  }
  const whom =
    fault.kind === 'isolate-replica' || fault.kind === 'cut-link' ? hit.replica : hit.primary;
  const note = `${fault.kind === 'isolate-all' ? 'all' : whom.name} for ${fault.stopMs} ms`;
  return { startedAtMs, endedAtMs: nowMs(), killed: [], failure: null, note };
}

/** All links between all members are bad for `stopMs`. */
export async function impairAndMend(
  fault: PlannedFault & { readonly kind: 'lose-packets' | 'slow-links' | 'far-links' },
  { cluster, view, signal }: InjectContext,
): Promise<Injection> {
  const { how, what, ...demand } = impairmentOf(fault);
  const startedAtMs = nowMs();
  await cluster.impair(waysBetween(view.members), how);
  try {
    await pause(fault.stopMs, signal);
  } finally {
    await cluster.mend();
  }
  const note = `${what} for ${fault.stopMs} ms`;
  return { startedAtMs, endedAtMs: nowMs(), killed: [], failure: null, note, ...demand };
}

function impairmentOf({
  kind,
  severity,
}: {
  readonly kind: 'lose-packets' | 'slow-links' | 'far-links';
  readonly severity: number;
}): { readonly how: Impairment; readonly what: string; readonly failover?: 'must not' } {
  if (kind === 'lose-packets') {
    const percent = Math.ceil(severity * WORST_LOSS_PERCENT);
    return { how: { kind: 'loss', percent }, what: `${percent} % lost` };
  }
  if (kind === 'slow-links') {
    const mbit = WIDEST_MBIT - Math.floor(severity * (WIDEST_MBIT - 1));
    return { how: { kind: 'narrow', mbit }, what: `${mbit} Mbit/s` };
  }
  const ms = Math.ceil(severity * FARTHEST_MS);
  return { how: { kind: 'delay', ms }, what: `${ms} ms each way`, failover: 'must not' };
}

/** Each member to each other one. */
export function waysBetween(members: readonly MemberView[]): readonly Way[] {
  return members.flatMap((from) =>
    members.filter((to) => to !== from).map((to) => ({ from: hostOf(from), to: hostOf(to) })),
  );
}

function hostOf(member: MemberView): string {
  return addressOf(member).host;
}

function waysOf(
  kind: NetworkFault,
  {
    primary,
    replica,
    all,
  }: { primary: MemberView; replica: MemberView; all: readonly MemberView[] },
): readonly Way[] {
  const fromOne = (one: MemberView): Way[] =>
    all.filter((it) => it !== one).map((it) => ({ from: hostOf(one), to: hostOf(it) }));
  const back = (ways: readonly Way[]): Way[] =>
    ways.map(({ from, to }) => ({ from: to, to: from }));
  const both = (ways: readonly Way[]): Way[] => [...ways, ...back(ways)];
  switch (kind) {
    case 'isolate-primary':
      return both(fromOne(primary));
    case 'mute-primary':
      return fromOne(primary);
    case 'deaf-primary':
      return back(fromOne(primary));
    case 'isolate-replica':
      return both(fromOne(replica));
    case 'cut-link':
      return both([{ from: hostOf(primary), to: hostOf(replica) }]);
    case 'isolate-all':
      return waysBetween(all);
  }
}

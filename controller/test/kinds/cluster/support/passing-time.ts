/** A cluster that is reconciled while time passes, and whose agents report more than usual. */
import type { MemberReport, MysqlClusterStatus } from '@radondb/api';
import { reconcileOnce } from './reconcile-once.ts';
import type { World } from './world.ts';

export const statusOf = (world: World) => world.cluster['status'] as MysqlClusterStatus;

/** Every reconcile starts from the stored objects alone, like one of a restarted controller. */
export async function pass(world: World, turns: number, turnMs = 1_000): Promise<void> {
  for (let turn = 0; turn < turns; turn += 1) {
    await reconcileOnce(world);
    world.settle();
    world.nowMs += turnMs;
  }
}

export function reporting(world: World, change: (report: MemberReport) => object): void {
  const usual = world.report.bind(world);
  world.report = (member) => {
    const report = usual(member);
    return report && { ...report, ...change(report) };
  };
}

export const notesOf = (world: World, reason: string): string[] =>
  world.events.filter((it) => it.reason === reason).map(({ note }) => note);

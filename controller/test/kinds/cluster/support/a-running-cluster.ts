/** Helpers to create a converged cluster, request operations and inspect the results. */
import type { MysqlClusterStatus, OperationStatus } from '@radondb/api';
import { MYSQL_CLUSTERS } from '@radondb/kube/resources';
import { converge } from './reconcile-once.ts';
import { World } from './world.ts';

export async function aRunningCluster(spec: Record<string, unknown> = {}): Promise<World> {
  const world = new World(spec);
  await converge(world);
  world.writes.length = 0;
  world.events.length = 0;
  return world;
}

export function condition(status: MysqlClusterStatus, type: string) {
  const found = status.conditions?.find((it) => it.type === type);
  return found === undefined ? undefined : `${found.status} ${found.reason}`;
}

/** Restarts, and the switchovers that come with them or were asked for. */
export const restarts = (world: World): readonly string[] =>
  world.writes.filter((it) => /^delete Pod|^switchover/.test(it));

/** Writes the annotation of an operation; null takes it away. */
export function ask(world: World, operation: string, value: string | null): void {
  world.edit(MYSQL_CLUSTERS, 'demo', {
    metadata: { annotations: { [`radondb.com/${operation}`]: value } },
  });
}

export function operations(world: World): readonly OperationStatus[] {
  return (world.cluster['status'] as MysqlClusterStatus).operations ?? [];
}

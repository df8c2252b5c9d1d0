/** Changes the spec as the person said, and waits for what the controller makes of it, telling what happens meanwhile. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Condition, MysqlCluster } from '@radondb/api';
import { MYSQL_CLUSTERS } from '@radondb/kube/resources';
import { NotDoneError } from '../exit-codes.ts';
import type { Terminal } from '../terminal.ts';
import { requireManaged } from './clusters.ts';
import type { KubeAccess } from './connect.ts';
import { mergePatch } from './field-manager.ts';
import { patientLook } from './patient-look.ts';

const LOOK_EVERY_MS = 500;

export interface SpecChange {
  readonly name: string;
  /** A merge patch of spec. */
  readonly spec: object;
  readonly subresource?: 'scale';
  readonly waitMs: number;
  /** What has come of it: a text when it is done, null while it goes on. @throws NotDoneError when it will not come */
  readonly outcome: (cluster: MysqlCluster) => string | null;
  /** What happens meanwhile; empty: nothing to say. */
  readonly progress: (cluster: MysqlCluster) => string;
}

export async function changeSpec(
  access: KubeAccess,
  terminal: Terminal,
  change: SpecChange,
): Promise<string> {
  const { name, spec, subresource } = change;
  await requireManaged(access, name);
  await mergePatch(access, MYSQL_CLUSTERS, name, { spec }, subresource && { subresource });
  return await followCluster(access, terminal, change);
}

/** Prints the progress until there is an outcome. */
export async function followCluster(
  access: KubeAccess,
  terminal: Terminal,
  change: Omit<SpecChange, 'spec'>,
): Promise<string> {
  const { name, waitMs } = change;
  const begin = performance.now();
  const look = patientLook(access, terminal, change);
  let said = '';
  for (;;) {
    const cluster = await look();
    const isSeen = (cluster.status?.observedGeneration ?? 0) >= (cluster.metadata.generation ?? 0);
    const outcome = isSeen ? change.outcome(cluster) : null;
    if (outcome !== null) return outcome;
    const now = isSeen ? change.progress(cluster) : '';
    if (now !== '' && now !== said) {
      said = now;
      terminal.err(`${name}: ${now}\n`);
    }
    if (performance.now() - begin > waitMs) {
      const why = isSeen
        ? `The change continues: follow it with ${access.command} status ${name}${access.place}`
        : `The controller has not reconciled the new spec: ${access.command} doctor${access.place}`;
      throw new NotDoneError(`${name}: not done after ${waitMs / 1_000} s. ${why}`);
    }
    await sleep(LOOK_EVERY_MS);
  }
}

export function conditionOf(
  { status }: { readonly status?: { readonly conditions?: readonly Condition[] } },
  type: string,
): Condition | undefined {
  return status?.conditions?.find((it) => it.type === type);
}

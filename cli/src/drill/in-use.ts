/** Keeps the clusters of a running drill from expiring. */
import { DRILL_LABEL, IN_USE, IN_USE_EVERY_MS } from '@radondb/api';
import { MYSQL_CLUSTERS } from '@radondb/kube/resources';
import { getIfExists } from '../kube/agent.ts';
import type { KubeAccess } from '../kube/connect.ts';
import { mergePatch } from '../kube/field-manager.ts';
import type { Plan } from './spec.ts';

export function keepInUse(access: KubeAccess, plan: Plan): Disposable {
  const renew = async (name: string): Promise<void> => {
    const { metadata } = (await getIfExists(access, MYSQL_CLUSTERS, name)) ?? {};
    if (metadata?.labels?.[DRILL_LABEL] !== plan.id) return;
    const annotations = { [IN_USE]: new Date().toISOString() };
    await mergePatch(access, MYSQL_CLUSTERS, name, {
      metadata: { uid: metadata.uid, annotations },
    });
  };
  return setInterval(() => {
    // The next renewal repeats one that has failed, and the steps report a lasting problem.
    for (const name of [plan.name, plan.copy.name]) renew(name).catch(() => undefined);
  }, IN_USE_EVERY_MS);
}

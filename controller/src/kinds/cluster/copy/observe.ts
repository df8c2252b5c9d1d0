/** Reads where a cluster runs, and what the members of a held cluster have on their volumes. */
import type { MemberClient } from '@radondb/agent-client';
import type { KubeObject, KubeReader, ObjectName, Resource } from '@radondb/kube';
import { targetOf } from '@radondb/kube/clusters';
import { NAMESPACES } from '@radondb/kube/resources';
import type { Observation } from '../observation.ts';
import { readConfig } from '../persisted-state.ts';
import { stampOf } from '../resources/stamp.ts';
import { voterClaims } from './origin.ts';

const ANSWER_WITHIN_MS = 1_500;

interface Readers {
  readonly read: (resource: Resource, name: ObjectName) => KubeObject | undefined;
  readonly client?: Pick<KubeReader, 'get'>;
  readonly members: Partial<Pick<MemberClient, 'heldVolume'>>;
}

export function homeOf(namespace: KubeObject, { localCopy }: Observation['operator']): string {
  return localCopy ? `${namespace.metadata.uid}+${localCopy}` : namespace.metadata.uid;
}

export async function observeCopy(
  { read, client, members }: Readers,
  seen: Observation,
  signal: AbortSignal,
): Promise<Pick<Observation, 'home' | 'isNamespaceTerminating' | 'heldVolumes'>> {
  const { namespace = 'default' } = seen.cluster.metadata;
  const config = readConfig(seen);
  let found = read(NAMESPACES, { name: namespace });
  // A restored Namespace may not be in the cache yet, and a copy must not start meanwhile.
  if (found === undefined && (config?.home || voterClaims(seen).some(stampOf)))
    found = await client?.get(NAMESPACES, { name: namespace }, { signal });
  const home = found && {
    home: { namespace, uid: homeOf(found, seen.operator) },
    ...(found.metadata.deletionTimestamp !== undefined && {
      isNamespaceTerminating: true as const,
    }),
  };
  if (config?.separation?.step !== 'compare') return { ...home };
  const answers = await Promise.all(
    config.members.map(async ({ name }) => {
      const target = targetOf(seen, name);
      const options = { signal, timeoutMs: ANSWER_WITHIN_MS };
      const volume = target && (await members.heldVolume?.(target, options).catch(() => null));
      return volume ? [[name, volume] as const] : [];
    }),
  );
  return { ...home, heldVolumes: new Map(answers.flat()) };
}

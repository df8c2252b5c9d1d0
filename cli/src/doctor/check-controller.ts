/** Is somebody in charge, and do its pods run? */
import { recordOf, textOf } from '@radondb/api';
import type { KubeObject } from '@radondb/kube';
import { LEASES, PODS } from '@radondb/kube/resources';
import type { KubeAccess } from '../kube/connect.ts';
import { troubleOf } from '../status/surroundings.ts';
import { type Finding, ok, problem } from './finding.ts';
import { readList, readObject } from './reading.ts';

const CHECK = 'controller';
const LEASE = 'radondb-controller';
/** Clocks of two machines may differ by so much before a lease seems to have ended. Milliseconds. */
const SKEW_MS = 5_000;

export async function checkController(
  access: KubeAccess,
  namespace: string,
): Promise<readonly Finding[]> {
  const look = `kubectl get pods -n ${namespace} -l app.kubernetes.io/name=radondb-controller`;
  const lease = await readObject(access, CHECK, LEASES, { namespace, name: LEASE });
  if (lease.is === 'hidden') return [lease.finding];
  const pods = await troubles(access, namespace);
  if (lease.is === 'there') return [judgeLease(lease.value, Date.now(), look), ...pods];
  return [
    problem(
      CHECK,
      `No controller has run in namespace ${namespace}: there is no Lease ${LEASE}.`,
      `kubectl apply -k manifests installs it; --operator-namespace names another namespace; ${look}`,
    ),
    ...pods,
  ];
}

export function judgeLease(lease: KubeObject, nowMs: number, look: string): Finding {
  const spec = recordOf(lease['spec']);
  const holder = textOf(spec['holderIdentity']);
  const agoMs = nowMs - Date.parse(textOf(spec['renewTime']));
  const seconds = Number(spec['leaseDurationSeconds'] ?? 15);
  const ago = `${Math.max(0, Math.round(agoMs / 1_000))} s`;
  if (holder === '')
    return problem(CHECK, `No controller is the leader: the Lease ${LEASE} has no holder.`, look);
  if (agoMs <= seconds * 1_000 + SKEW_MS)
    return ok(CHECK, `${holder} is the leader, renewed ${ago} ago.`);
  const message = `${holder} has not renewed its Lease for ${ago}: no controller is active. Databases keep running and can still fail over.`;
  return problem(CHECK, message, look);
}

async function troubles(access: KubeAccess, namespace: string): Promise<readonly Finding[]> {
  const labelSelector = 'app.kubernetes.io/part-of=radondb-mysql';
  const pods = await readList(access, CHECK, PODS, { namespace, labelSelector });
  if (pods.is !== 'there') return [];
  return pods.value
    .map((pod) => troubleOf(pod))
    .filter((it) => it !== null)
    .map(({ pod, reason, message }) => {
      const text = `${pod} is not running: ${reason} ${message}`.trim();
      return problem(CHECK, text, `kubectl describe pod -n ${namespace} ${pod}`);
    });
}

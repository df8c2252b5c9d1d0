/**
 * Maintains the role labels that the Services select pods by. It is best effort: no failover waits
 * for it, and the proxies route without the Kubernetes API.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { READS_LABEL, ROLE_LABEL, type Route } from '@radondb/api';
import type { RouteTable } from '@radondb/proxy';
import type { Logger } from '@radondb/runtime';
import { anySignal } from '@radondb/runtime';
import type { PodIdentity } from '../../config/pod-settings.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { OVERLAP_MS } from '../cluster/read-fallback.ts';
import { type ClusterState, currentPrimaryTerm, delayOf } from '../core/cluster-log.ts';
import { type PodPatch, patchPod } from './patch-pod.ts';
import { notReady } from './silent-pods.ts';
import type { WriteService } from './write-service.ts';

/** Labels are rewritten in case one was edited or a pod was recreated. */
const REPEAT_MS = 30_000;
const RETRY_MS = 2_000;
const DOUBT_MS = 100;

/** Services select by the first two. Null removes the label. */
export type PodRole = 'primary' | 'replica' | 'delayed' | null;

/**
 * The labels that this member writes: its own, and as the primary those of all voters, because a
 * former primary may be unable to. It writes none unless it knows of a serving primary, so a member
 * with an outdated cluster log changes nothing.
 */
export function rolesToWrite(
  state: ClusterState,
  member: string,
  route: Pick<Route, 'open' | 'epoch' | 'activeSite'>,
  isInWriteService: (member: string) => boolean = () => false,
): ReadonlyMap<string, PodRole> {
  const primary = currentPrimaryTerm(state)?.primary;
  const serves = route.open && route.epoch === state.epoch;
  if (state.phase !== 'open' || primary === undefined || !serves) return new Map();
  const names = primary === member ? state.config.voters : [member];
  // The new primary's label comes first: clients that come through a Service wait for nothing else.
  const ordered = [...names].sort((a, b) => Number(b === member) - Number(a === member));
  const roleOf = (name: string): PodRole => {
    if (name === primary && route.activeSite === undefined) return 'primary';
    // It still refuses clients, so it must not enter the read Service.
    if (isInWriteService(name)) return null;
    return delayOf(state, name) > 0 ? 'delayed' : 'replica';
  };
  return new Map(ordered.map((name) => [name, roleOf(name)]));
}

/**
 * An unreachable former primary loses its label and its readiness in one write. It then never enters
 * the read Service, and kube-proxy, which applies changes once a second, has one change fewer.
 */
function rolePatch(
  pod: string,
  role: PodRole,
  isUnreachable: boolean,
  readsFromPrimary: boolean,
): PodPatch {
  const servesReads = role === 'replica' || (role === 'primary' && readsFromPrimary);
  const metadata = { labels: { [ROLE_LABEL]: role, [READS_LABEL]: servesReads ? 'true' : null } };
  if (!isUnreachable) return { pod, value: { metadata } };
  const patch = notReady(pod, new Date().toISOString());
  return { ...patch, value: { metadata, ...patch.value } };
}

/** Resolves when the signal aborts. */
export async function keepPodRoles(options: {
  readonly cluster: Pick<Cluster, 'state'>;
  readonly routes: Pick<RouteTable, 'current' | 'subscribe'>;
  readonly member: string;
  /** Whether this member holds the primary's lease. */
  readonly holdsLease: () => boolean;
  /** The former primary, if it was replaced for its silence and has not been heard since. */
  readonly deposed?: () => string | null;
  /** Whether the primary should be an endpoint of `NAME-replicas`. */
  readonly readsFromPrimary?: () => boolean;
  readonly writeService?: WriteService;
  readonly isInWriteService?: (member: string) => boolean;
  readonly identity: PodIdentity;
  readonly log: Logger;
  readonly signal: AbortSignal;
  readonly patch?: typeof patchPod;
}): Promise<void> {
  const { cluster, routes, member, holdsLease, identity, log, signal } = options;
  const { patch = patchPod, deposed = () => null, writeService } = options;
  let readsUntilMs = 0;
  const readsForMs = (): number => {
    const nowMs = performance.now();
    const isWanted = isPrimary() && options.readsFromPrimary?.() === true;
    readsUntilMs = isWanted ? Infinity : Math.min(readsUntilMs, nowMs + OVERLAP_MS);
    return Math.max(0, readsUntilMs - nowMs);
  };
  const write = ([pod, role]: [string, PodRole], reads: boolean): Promise<unknown> => {
    const send = () => patch(identity, rolePatch(pod, role, pod === deposed(), reads), signal);
    return pod === member && writeService ? writeService.label(role === 'primary', send) : send();
  };
  const wantedNow = () =>
    rolesToWrite(cluster.state, member, routes.current(), options.isInWriteService);
  const isPrimary = () => currentPrimaryTerm(cluster.state)?.primary === member;
  let wake = new AbortController();
  let shown = '';
  let wasWritten = true;
  const stop = routes.subscribe(() => {
    const wanted = JSON.stringify([...wantedNow(), readsForMs() === Infinity]);
    if (wanted === shown) return;
    shown = wanted;
    wake.abort();
  });
  try {
    while (!signal.aborted) {
      wake = new AbortController();
      // After a freeze, a former primary has an old epoch and would relabel the new primary.
      const isInDoubt = isPrimary() && !holdsLease();
      const roles = isInDoubt ? new Map<string, PodRole>() : wantedNow();
      const readsMs = readsForMs();
      const results = await Promise.allSettled([...roles].map((it) => write(it, readsMs > 0)));
      const failed = results.find((result) => result.status === 'rejected');
      if (failed !== undefined && !signal.aborted)
        log[wasWritten ? 'warn' : 'debug'](
          { error: String(failed.reason) },
          'cannot update the role label of a pod, so Services may have wrong endpoints; retrying',
        );
      wasWritten = failed === undefined;
      const dueMs = Math.max(DOUBT_MS, writeService?.remainingMs() ?? REPEAT_MS);
      const againMs = failed === undefined ? Math.min(dueMs, readsMs || dueMs) : RETRY_MS;
      await pause(isInDoubt ? DOUBT_MS : againMs, undefined, {
        signal: anySignal(signal, wake.signal),
      }).catch(() => {});
    }
  } finally {
    stop();
  }
}

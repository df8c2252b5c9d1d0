/** The part of a cluster's reconcile that checks its accounts. */
import { isDeepStrictEqual } from 'node:util';
import type { MemberClient, MemberTarget } from '@radondb/agent-client';
import { FIRST_DEFAULTS_VERSION, type MysqlClusterStatus, recordOf } from '@radondb/api';
import type { MarkedAccounts } from '@radondb/api/agent-protocol';
import { type ConditionDraft, isMigrating } from '@radondb/api/status';
import { type EventRecorder, type KubeObject, keyOf } from '@radondb/kube';
import { targetOf } from '@radondb/kube/clusters';
import { MYSQL_CLUSTERS } from '@radondb/kube/resources';
import { messageOf } from '@radondb/runtime';
import { contentDigest } from '../../../content-digest.ts';
import { storedStatus, withAddedConditions } from '../../cluster/facts/stored-status.ts';
import type { Observation } from '../../cluster/observation.ts';
import { persistedState } from '../../cluster/persisted-state.ts';
import { moveRequest } from '../copies.ts';
import { activeSiteOf } from '../observe-cluster.ts';
import { checkFailed, conditionsOf, eventsOf, type SweepEvent } from './describe.ts';
import { cachedObjects, liveObjects, type SweepReaders } from './observe.ts';
import { type Decision, isChange, namespaceOf, planSweep } from './plan.ts';

/** The interval between checks while no object changes. */
const EVERY_MS = 60_000;
const RETRY_MS = 5_000;
/** Limits each request and all changes together, because they block the cluster's reconcile. */
const TIMEOUT_MS = 5_000;
/** A failover or a busy server fails a check or two. */
const FAILURES_TOLERATED = 2;

export interface SweepDeps extends SweepReaders {
  /** The cached MysqlUsers of a cluster (`namespace/name`). */
  readonly usersIn: (cluster: string) => readonly KubeObject[];
  readonly members: Pick<MemberClient, 'accounts' | 'markedAccounts'>;
  readonly events: EventRecorder<SweepEvent['reason']>;
  readonly now: () => number;
}

interface Sweep {
  readonly uid: string;
  readonly dueMs: number;
  readonly namespaces: readonly string[];
  /** A digest of the objects that the check was based on. */
  readonly inputs: string;
  readonly failures: number;
  /** Undefined until a check has finished. */
  readonly conditions: readonly ConditionDraft[] | undefined;
}

export class AccountSweeps {
  readonly #deps: SweepDeps;
  readonly #last = new Map<string, Sweep>();

  constructor(deps: SweepDeps) {
    this.#deps = deps;
  }

  forget(key: string): void {
    this.#last.delete(key);
  }

  /** Adds the result of the last check, which can be that of an earlier controller. */
  withConditions(observation: Observation, status: MysqlClusterStatus): MysqlClusterStatus {
    const { conditions: before = [] } = storedStatus(observation);
    const types: readonly string[] = ['AccountsChecked', 'AccountsUnclaimed'];
    const last =
      this.#lastOf(observation)?.conditions ??
      before.filter(({ type, status: is }) => types.includes(type) && is !== 'Unknown');
    // The active site reports on the accounts.
    const found = status.sites?.role === 'Standby' ? [] : last;
    const drafts = types.flatMap((type) => found.find((it) => it.type === type) ?? []);
    return withAddedConditions(observation, status, drafts);
  }

  /**
   * Checks the accounts if an object has changed, or if it is time.
   * @returns whether the cluster should be reconciled again soon
   */
  async run(
    observation: Observation,
    status: MysqlClusterStatus,
    signal: AbortSignal,
  ): Promise<boolean> {
    const target = primaryOf(observation, status);
    if (target === null) return false;
    const { metadata, spec } = observation.cluster;
    const inputsOf = (namespaces: readonly string[]): string =>
      contentDigest([
        [recordOf(spec)['accounts'], status.clusterId, status.primary],
        [...cachedObjects(this.#deps, namespaces).values()].map(({ labels, users, databases }) => [
          labels,
          [...(users ?? []), ...databases].map((it) => it.metadata.resourceVersion),
        ]),
        this.#deps.usersIn(keyOf(metadata)).map((it) => it.metadata.resourceVersion),
      ]);
    const last = this.#lastOf(observation);
    let namespaces = last?.namespaces ?? [];
    // Before the accounts are read, so that a change in the meantime causes another check.
    const inputs = inputsOf(namespaces);
    if (last?.inputs === inputs && observation.nowMs < last.dueMs) return false;
    let [conditions, failures, waitMs] = [last?.conditions, 0, EVERY_MS];
    try {
      const options = { signal, timeoutMs: TIMEOUT_MS };
      await this.#moveOwners({ ...observation.cluster, status }, target, signal);
      const marked = await this.#deps.members.markedAccounts(target, options);
      namespaces = [...new Set(marked.accounts.map(({ owner }) => namespaceOf(owner.name)))];
      const decisions = await this.#decide(observation, marked, namespaces, signal);
      if (decisions !== null && (await this.#carryOut(observation, target, decisions, signal)))
        conditions = conditionsOf(decisions);
      else waitMs = 0;
    } catch (error) {
      signal.throwIfAborted();
      [failures, waitMs] = [(last?.failures ?? 0) + 1, RETRY_MS];
      if (failures > FAILURES_TOLERATED)
        conditions = [checkFailed(messageOf(error)), ...(conditions ?? []).slice(-1)];
    }
    const dueMs = this.#deps.now() + waitMs;
    const sweep = { uid: metadata.uid, dueMs, namespaces, inputs, failures, conditions };
    this.#last.set(keyOf(metadata), sweep);
    return waitMs === 0 || !isDeepStrictEqual(conditions ?? [], last?.conditions ?? []);
  }

  async #moveOwners(cluster: KubeObject, target: MemberTarget, signal: AbortSignal): Promise<void> {
    const request = moveRequest(cluster, TIMEOUT_MS);
    if (request === null) return;
    const options = { signal, timeoutMs: TIMEOUT_MS + 1_000 };
    const { done, problems } = await this.#deps.members.accounts(target, request, options);
    if (!done) throw new Error(problems[0]?.message);
  }

  #lastOf({ cluster: { metadata } }: Observation): Sweep | undefined {
    const last = this.#last.get(keyOf(metadata));
    return last?.uid === metadata.uid ? last : undefined;
  }

  /**
   * Every change is confirmed against the API server. Objects are read after the accounts, so a
   * missing object has really been deleted. Returns null if the cached cluster is out of date.
   */
  async #decide(
    observation: Observation,
    marked: MarkedAccounts,
    names: readonly string[],
    signal: AbortSignal,
  ): Promise<readonly Decision[] | null> {
    const { cluster } = observation;
    const namespaces = new Map(cachedObjects(this.#deps, names));
    const isOfFirstRelease =
      persistedState(observation, null)?.defaultsVersion === FIRST_DEFAULTS_VERSION;
    const seen = { ...marked, cluster, isOfFirstRelease, namespaces };
    const cached = planSweep(seen);
    const changing = cached.filter(isChange).map(({ account }) => namespaceOf(account.owner.name));
    if (changing.length === 0) return cached;
    for (const name of new Set(changing))
      namespaces.set(name, await liveObjects(this.#deps, name, signal));
    const { metadata } = await this.#deps.client.get(MYSQL_CLUSTERS, cluster.metadata, { signal });
    const isCurrent =
      metadata.uid === cluster.metadata.uid &&
      metadata.generation === cluster.metadata.generation &&
      metadata.deletionTimestamp === undefined;
    return isCurrent ? planSweep(seen) : null;
  }

  /**
   * @returns false if some changes are left for the next reconcile
   * @throws Error with the first statement that MySQL refused, after the other changes
   */
  async #carryOut(
    { cluster }: Observation,
    target: MemberTarget,
    decisions: readonly Decision[],
    signal: AbortSignal,
  ): Promise<boolean> {
    const { members, events, now } = this.#deps;
    const endMs = now() + TIMEOUT_MS;
    const changes = decisions
      .filter(isChange)
      .toSorted((a, b) => eventsOf(b).length - eventsOf(a).length);
    let refusal: string | undefined;
    for (const decision of changes) {
      if (now() > endMs) return false;
      const { account, lock, revoke, withdrawBinlog, note } = decision;
      const { user, host, owner, retained } = account;
      const answer = await members.accounts(
        target,
        {
          kind: 'restrictAccount',
          timeoutMs: TIMEOUT_MS,
          user,
          host,
          owner,
          retained,
          revoke,
          note,
          ...(withdrawBinlog && { withdrawBinlog }),
          locked: lock?.locked ?? null,
        },
        { signal, timeoutMs: TIMEOUT_MS + 1_000 },
      );
      refusal ??= answer.problems[0]?.message;
      if (!answer.done) continue;
      // The account has changed since it was listed.
      if (answer.changes.length === 0) return false;
      for (const event of eventsOf(decision))
        events.record({ regarding: cluster, action: 'Reconcile', ...event });
    }
    if (refusal !== undefined) throw new Error(refusal);
    return true;
  }
}

/** Null unless the cluster's accounts may be changed now. */
function primaryOf(observation: Observation, status: MysqlClusterStatus): MemberTarget | null {
  const { cluster } = observation;
  const { primary = '', conditions = [] } = status;
  const isChangeable =
    conditions.some((it) => it.type === 'Available' && it.status === 'True') &&
    recordOf(cluster['spec'])['paused'] !== true &&
    activeSiteOf({ ...cluster, status }).activeSite === undefined &&
    !isMigrating({ status });
  return isChangeable ? targetOf(observation, primary) : null;
}

/**
 * A simulated cluster with volumes. Claims are bound, protected and resized, members join and
 * leave one step at a time, and a member has data only once it has cloned onto its current claim.
 */
import assert from 'node:assert/strict';
import { ApiError } from '@radondb/kube';
import {
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  MYSQL_CLUSTERS,
  PERSISTENT_VOLUMES,
  PODS,
} from '@radondb/kube/resources';
import { observe } from '../../../../src/kinds/cluster/observe.ts';
import { bytesOf, GIB } from '../../../../src/kinds/cluster/storage/volume.ts';
import { reconcileOnce } from '../support/reconcile-once.ts';
import { at, World } from '../support/world.ts';

const HOSTNAME = 'kubernetes.io/hostname';
export const PARTS = ['stateful-set', 'kubelet-stop', 'kubelet-start', 'agents', 'volumes'];
const isReader = (name) => name.includes('-reader-');
const memberOf = (claim) => claim.metadata.name.slice('data-'.length);

export class StorageWorld extends World {
  dataBytes = GIB;
  /** Member → the bytes in use on its volume, where that is not `dataBytes`. */
  used = new Map();
  /** The size of a file system that all volumes share. */
  measuresVolumes = true;
  sharedBytes = null;
  /** False: the provider leaves the status of a resized claim to the test. */
  resizes = true;
  /** Members whose agent has crashed. Their data stays. */
  down = new Set();
  /** Each volume has a node of its own, named after the UID of its claim. */
  goneNodes = new Set();
  /** What the API server still lists for such a node. */
  keptNodes = [];
  nodesForbidden = false;
  raft = [];
  /** The UIDs of the claims that hold a complete copy. */
  copies = new Set();
  /** Kind → the objects that the controller's cache still shows. */
  staleCaches = new Map();
  /** Called with the member before the controller deletes a claim. */
  onDeleteClaim = (_member) => {};

  constructor(spec) {
    super(spec);
    const { get, delete: remove } = this.client;
    const fresh = this.readCached;
    this.readCached = (resource, name) => {
      const stale = this.staleCaches.get(resource.kind);
      return stale === undefined ? fresh(resource, name) : stale.get(name.name);
    };
    this.freezeCache = (resource) => {
      const entries = this.all(resource).map(({ metadata }) => [
        metadata.name,
        fresh(resource, metadata),
      ]);
      this.staleCaches.set(resource.kind, new Map(entries));
    };
    Object.assign(this.client, {
      get: async (resource, name) =>
        resource === PERSISTENT_VOLUMES ? this.#volume(name.name) : await get(resource, name),
      list: async (_nodes, { labelSelector }) => ({
        items: this.goneNodes.has(labelSelector.split('=')[1]) ? this.keptNodes : [{ spec: {} }],
      }),
      delete: async (resource, name, options) =>
        resource === CLAIMS
          ? this.#deleteClaim(name.name, options.preconditions)
          : await remove(resource, name, options),
    });
  }

  async observe() {
    const { readCached: read, members, operator, client } = this;
    const cluster = read(MYSQL_CLUSTERS, { namespace: 'shop', name: 'demo' });
    const deps = { read, members, operator, client, now: () => this.nowMs };
    return await observe(deps, cluster, new AbortController().signal);
  }

  claim = (member) => this.get(CLAIMS, `data-${member}`);
  requestOf = (member) => at(this.claim(member), 'spec', 'resources', 'requests', 'storage');
  hasData = (member) => this.copies.has(this.claim(member)?.metadata.uid);
  /** The voters whose copy is on a claim that is not being deleted. */
  completeVoters = () =>
    this.voters.filter((it) => this.hasData(it) && !this.claim(it).metadata.deletionTimestamp);

  /** `member size class` of every claim. */
  volumes() {
    return this.all(CLAIMS)
      .map((it) => `${memberOf(it)} ${this.requestOf(memberOf(it))} ${it.spec.storageClassName}`)
      .sort((a, b) => a.localeCompare(b));
  }

  condition(type) {
    return this.cluster.status.conditions.find((it) => it.type === type);
  }

  loseNode(member) {
    this.goneNodes.add(this.claim(member).metadata.uid);
    this.remove(PODS, member);
  }

  running() {
    return super.running().filter((name) => !this.down.has(name));
  }

  report(member) {
    const report = super.report(member);
    const capacity = at(this.claim(member), 'status', 'capacity', 'storage');
    if (report === null) return null;
    const totalBytes = this.sharedBytes ?? bytesOf(capacity ?? '0');
    const freeBytes = totalBytes - (this.used.get(member) ?? this.dataBytes);
    const raftMembers = [...this.raft, ...this.readers.map(({ name }) => name)];
    return {
      ...report,
      ...(!this.hasData(member) && { state: 'cloning', mysql: null, amnesiac: true }),
      ...(this.measuresVolumes && { volume: { totalBytes, freeBytes, dataBytes: this.dataBytes } }),
      log: { ...report.log, w: this.#acknowledgements(), raftMembers },
    };
  }

  tick(part) {
    if (part === 'volumes') return this.#moveVolumes();
    const stuck = part === 'kubelet-start' ? this.all(PODS).filter(this.#whyUnschedulable) : [];
    for (const pod of stuck) this.remove(PODS, pod.metadata.name);
    super.tick(part);
    for (const { metadata, spec, status } of this.all(PODS))
      if (status?.containerStatuses && !spec.nodeName)
        this.edit(PODS, metadata.name, { spec: { nodeName: metadata.name } });
    for (const pod of stuck) {
      const message = this.#whyUnschedulable(pod);
      const conditions = [{ type: 'PodScheduled', status: 'False', message }];
      this.put(PODS, { ...pod, status: { conditions } });
    }
  }

  /** Reconciles and moves the world, a second at a time. */
  async run(turns, isDone = () => false) {
    for (let turn = 0; turn < turns && !isDone(); turn += 1) {
      await reconcileOnce(this);
      for (const part of PARTS) this.tick(part);
      this.nowMs += 1_000;
    }
  }

  async until(isDone) {
    await this.run(150, isDone);
    assert.ok(isDone(), this.cluster.status?.conditions.map((it) => it.message).join('\n'));
  }

  /** One step of the agents: an election, a clone or a change of the members. */
  elect() {
    const running = this.running();
    if (this.voters === null) {
      if (running.filter((it) => !isReader(it)).length < (this.cluster.spec.replicas ?? 3)) return;
      this.voters = running.filter((it) => !isReader(it));
      this.raft = this.voters;
      for (const name of this.voters) this.copies.add(this.claim(name).metadata.uid);
    }
    const able = this.voters.filter((it) => running.includes(it) && this.hasData(it));
    const hasMajority = able.length * 2 > this.voters.length;
    if (!able.includes(this.primary) || !hasMajority) this.primary = null;
    if (this.primary !== null) return this.#changeMembers(running, able);
    if (!hasMajority) return;
    this.primary = able.at(this.epoch === 0 ? 0 : -1);
    this.epoch += 1;
  }

  #changeMembers(running, able) {
    const wanted = this.wanted ?? this.voters;
    const known = [...wanted, ...this.readers.map(({ name }) => name)];
    const empty = known.find((it) => running.includes(it) && !this.hasData(it));
    const joiner = wanted.find((it) => !this.voters.includes(it) && running.includes(it));
    const leaver = this.voters.find((it) => !wanted.includes(it));
    const raft = [...new Set([...this.voters, ...wanted])];
    if (raft.length !== this.raft.length || raft.some((it) => !this.raft.includes(it)))
      this.raft = raft;
    else if (empty !== undefined) this.copies.add(this.claim(empty).metadata.uid);
    else if (joiner !== undefined) this.voters = [...this.voters, joiner];
    else if (leaver === this.primary) this.#handOver(able.find((it) => wanted.includes(it)));
    else if (leaver !== undefined && this.voters.length > wanted.length)
      this.voters = this.voters.filter((it) => it !== leaver);
  }

  #handOver(to) {
    if (to === undefined) return;
    this.primary = to;
    this.epoch += 1;
  }

  #acknowledgements() {
    const count = this.voters?.length ?? 1;
    return count === 1 ? 0 : Math.max(1, count - Math.floor(count / 2) - 1);
  }

  #whyUnschedulable = (pod) => {
    const { name, deletionTimestamp } = pod.metadata;
    const claim = this.claim(name);
    if (pod.status?.containerStatuses !== undefined || deletionTimestamp) return null;
    if (claim === undefined || claim.metadata.deletionTimestamp)
      return `persistentvolumeclaim "data-${name}" not found`;
    if (claim.spec.volumeName === undefined) return 'pod has unbound PersistentVolumeClaims';
    return this.goneNodes.has(claim.metadata.uid) ? 'volume node affinity conflict' : null;
  };

  #moveVolumes() {
    for (const { metadata, spec, status } of this.all(CLAIMS)) {
      const { name, uid, deletionTimestamp } = metadata;
      const { storage } = spec.resources.requests;
      const isUsed = this.get(PODS, name.slice('data-'.length))?.status?.containerStatuses;
      if (deletionTimestamp !== undefined) {
        if (!isUsed) this.remove(CLAIMS, name);
      } else if (status === undefined && spec.storageClassName !== 'misspelt') {
        const bound = { volumeName: uid, storageClassName: spec.storageClassName ?? 'standard' };
        this.edit(CLAIMS, name, { spec: bound, status: { capacity: { storage } } });
      } else if (this.resizes && bytesOf(storage) > bytesOf(status?.capacity.storage ?? storage))
        this.put(CLAIMS, { ...this.get(CLAIMS, name), status: { capacity: { storage } } });
    }
  }

  #volume(name) {
    if (this.nodesForbidden)
      throw new ApiError({ code: 403, reason: 'Forbidden', message: 'it is forbidden' });
    const matchExpressions = [{ key: HOSTNAME, operator: 'In', values: [name] }];
    return { spec: { nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } } } };
  }

  #deleteClaim(name, preconditions) {
    const claim = this.get(CLAIMS, name);
    if (claim === undefined) throw new ApiError({ code: 404, reason: 'NotFound', message: name });
    if (Object.entries(preconditions).some(([field, value]) => claim.metadata[field] !== value))
      throw new ApiError({ code: 409, reason: 'Conflict', message: 'it has changed' });
    if (claim.metadata.deletionTimestamp !== undefined) return;
    this.onDeleteClaim(memberOf(claim));
    this.writes.push(`delete claim of ${memberOf(claim)}`);
    this.edit(CLAIMS, name, { metadata: { deletionTimestamp: 'now' } });
  }
}

export async function aClusterWithVolumes(spec) {
  const world = new StorageWorld(spec);
  await world.until(() => world.cluster.status && world.condition('Ready').status === 'True');
  await world.run(3);
  world.writes.length = 0;
  world.events.length = 0;
  return world;
}

export const deletions = (world) =>
  world.writes.flatMap((it) => /^delete claim of (.*)/.exec(it)?.[1] ?? []);

export const notes = (world, reason) =>
  world.events.filter((it) => it.reason === reason).map(({ note }) => note);

/** The replacement has ended, and no storage condition is left. */
export const isAtRest = (world) => () =>
  world.cluster.status.observedGeneration === world.cluster.metadata.generation &&
  world.cluster.status.storage?.replacement === undefined &&
  world.condition('Ready').status === 'True' &&
  world.cluster.status.conditions.every(({ type }) => !/^(Volumes|LostMembers)/.test(type));

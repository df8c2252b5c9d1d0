/** Runs every pod as local processes and reports its status to the API server. */
import { rm, rmdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import {
  isNotFound,
  type KubeClient,
  type KubeObject,
  keyOf,
  nameOfKey,
  onlyVersion,
  Reflector,
} from '@radondb/kube';
import { CONFIG_MAPS, PODS, SECRETS } from '@radondb/kube/resources';
import { messageOf } from '@radondb/runtime';
import type { Logger } from 'pino';
import { podSpecOf } from '../kube/pod-spec.ts';
import type { PodAddresses } from './addresses.ts';
import { PodRunner } from './pod-runner.ts';
import { runsOnce } from './pod-status.ts';

export interface KubeletOptions {
  readonly client: KubeClient;
  readonly logger: Logger;
  readonly folders: PodFolders;
  readonly addresses: PodAddresses;
  readonly imageRoot: (image: string) => string | Promise<string>;
  /** Additional environment variables that a pod needs to run locally. */
  readonly extraEnv: (pod: KubeObject) => Promise<Readonly<Record<string, string>>>;
  readonly setpriv: string | null;
}

/** Where the files of pods are. */
export interface PodFolders {
  /** Specific to the pod's UID, and removed with the pod. */
  pod(pod: KubeObject): string;
  /** Stays until the claim is deleted. */
  claim(namespace: string, claim: string): string;
  log(pod: KubeObject, container: string): string;
  /** The file in which a container reports a fatal error before it exits. */
  fatalFile(pod: KubeObject, container: string): string;
}

const MANAGER = 'kubelet';
const CALL_MS = 10_000;

export class Kubelet {
  readonly #options: KubeletOptions;
  readonly #runners = new Map<string, PodRunner>();
  /** Serializes starts and stops by pod name, so a new pod waits until the old one has exited. */
  readonly #queues = new Map<string, Promise<void>>();
  /** The last status that was sent for each pod. */
  readonly #written = new Map<string, string>();
  /** The last status write of each pod. An older write must not overtake a newer one. */
  readonly #writing = new Map<string, Promise<void>>();
  /** The pods whose status write is scheduled but has not started. */
  readonly #dirty = new Set<string>();
  readonly #end = new AbortController();
  #pods: Reflector<KubeObject> | null = null;
  #stopping = false;

  constructor(options: KubeletOptions) {
    this.#options = options;
  }

  start(): void {
    const { client, logger } = this.#options;
    const project = (object: KubeObject): KubeObject => object;
    const pods = new Reflector({ client, resource: PODS, project, logger });
    this.#pods = pods;
    pods.onEvent(({ type, key, object }) => {
      if (type === 'deleted') this.#onPodDeleted(key, object);
      else this.#onPodUpdated(key, object);
    });
    void pods.run(this.#end.signal);
    for (const resource of [CONFIG_MAPS, SECRETS]) {
      // Their content is read when a volume is made, so none of it is kept here.
      const source = new Reflector({ client, resource, project: onlyVersion, logger });
      source.onEvent(({ key }) => this.#refreshVolumes(nameOfKey(key).namespace));
      void source.run(this.#end.signal);
    }
  }

  runner(key: string): PodRunner | undefined {
    return this.#runners.get(key);
  }

  /** Whether a pod, even a terminating one, mounts the claim. True until the cache has synced. */
  uses(namespace: string, claim: string): boolean {
    if (this.#pods?.hasSynced !== true) return true;
    return [...this.#runners].some(
      ([key, runner]) => nameOfKey(key).namespace === namespace && runner.mounts(claim),
    );
  }

  /**
   * Stops all pods in parallel. A primary can finish archiving its binlog only if it shuts down
   * while it still has its lease.
   */
  async stop(graceMs: number): Promise<void> {
    this.#stopping = true;
    await Promise.all([...this.#runners.values()].map((it) => it.stop(graceMs, 'SIGINT')));
    this.#end.abort();
  }

  kill(): void {
    this.#stopping = true;
    this.#end.abort();
    for (const runner of this.#runners.values()) runner.kill();
  }

  #onPodUpdated(key: string, pod: KubeObject): void {
    if (this.#stopping) return;
    const known = this.#runners.get(key);
    if (known !== undefined && known.uid === pod.metadata.uid) {
      known.update(pod);
      // Write the status if it differs from the last one that this kubelet wrote.
      this.#scheduleStatusWrite(key);
      // A graceful deletion stops the processes, and then removes the Pod object.
      if (pod.metadata.deletionTimestamp !== undefined)
        this.#stopRunner(key, known, pod, () => this.#deletePodObject(pod));
      return;
    }
    if (pod.metadata.deletionTimestamp !== undefined) {
      this.#deletePodObject(pod);
      return;
    }
    const runner = this.#createRunner(key, pod);
    this.#runners.set(key, runner);
    this.#enqueue(key, async () => {
      if (this.#stopping || this.#runners.get(key) !== runner) return;
      await this.#options.addresses.save();
      runner.start();
    });
  }

  #createRunner(key: string, pod: KubeObject): PodRunner {
    const { client, folders, addresses, imageRoot, extraEnv, setpriv } = this.#options;
    const { namespace = '' } = pod.metadata;
    return new PodRunner(pod, {
      client,
      podIp: addresses.of(key),
      folders: {
        podFolder: folders.pod(pod),
        claimFolder: (claim) => folders.claim(namespace, claim),
      },
      logFile: (container) => folders.log(pod, container),
      fatalFile: (container) => folders.fatalFile(pod, container),
      imageRoot,
      extraEnv: () => extraEnv(pod),
      setpriv,
      onChange: () => this.#scheduleStatusWrite(key),
    });
  }

  /** Handles a forced deletion, in which the Pod object is gone before its processes. */
  #onPodDeleted(key: string, pod: KubeObject): void {
    const runner = this.#runners.get(key);
    if (runner?.uid === pod.metadata.uid) this.#stopRunner(key, runner, pod, () => {});
  }

  #stopRunner(key: string, runner: PodRunner, pod: KubeObject, then: () => void): void {
    if (runner.ending) return;
    runner.ending = true;
    const { metadata } = pod;
    const asked = (metadata as { readonly deletionGracePeriodSeconds?: number })
      .deletionGracePeriodSeconds;
    const seconds = asked ?? podSpecOf(pod).terminationGracePeriodSeconds ?? 30;
    this.#enqueue(key, async () => {
      await runner.stop(seconds * 1_000, 'SIGTERM');
      // The controller reads the termination message from the deleted object.
      await this.#writing.get(key);
      if (this.#runners.get(key) === runner) this.#runners.delete(key);
      await rm(runner.folder, { recursive: true, force: true });
      if (runsOnce(pod)) {
        // A Job never uses the name again.
        this.#options.addresses.release(key);
        this.#written.delete(key);
        this.#writing.delete(key);
        await rmdir(dirname(runner.folder)).catch(() => {});
      }
      then();
    });
  }

  #deletePodObject(pod: KubeObject): void {
    const { client, logger } = this.#options;
    const { uid } = pod.metadata;
    client
      .delete(PODS, pod.metadata, {
        preconditions: { uid },
        gracePeriodSeconds: 0,
        signal: this.#end.signal,
        timeoutMs: CALL_MS,
      })
      .catch((error: unknown) => {
        if (!isNotFound(error) && !this.#end.signal.aborted)
          logger.warn(
            { pod: keyOf(pod.metadata), reason: messageOf(error) },
            'cannot delete the pod',
          );
      });
  }

  #enqueue(key: string, work: () => Promise<void>): void {
    const { logger } = this.#options;
    const task = (this.#queues.get(key) ?? Promise.resolve()).then(work).catch((error: unknown) => {
      logger.error({ pod: key, reason: messageOf(error) }, 'cannot start or stop the pod');
    });
    this.#queues.set(key, task);
  }

  #refreshVolumes(namespace: string | undefined): void {
    for (const [key, runner] of this.#runners) {
      if (nameOfKey(key).namespace !== namespace) continue;
      runner.refresh().catch((error: unknown) => {
        if (!this.#end.signal.aborted)
          this.#options.logger.warn(
            { pod: key, reason: messageOf(error) },
            'cannot update volumes',
          );
      });
    }
  }

  /** Schedules a status write. Changes that occur before it starts share that write. */
  #scheduleStatusWrite(key: string): void {
    if (this.#dirty.has(key)) return;
    this.#dirty.add(key);
    const write = async (): Promise<void> => {
      await Promise.all([this.#writing.get(key), nextTurn()]);
      this.#dirty.delete(key);
      await this.#writeStatus(key);
    };
    this.#writing.set(key, write());
  }

  async #writeStatus(key: string): Promise<void> {
    const runner = this.#runners.get(key);
    if (runner === undefined || this.#end.signal.aborted) return;
    const status = runner.status();
    const text = `${runner.uid} ${JSON.stringify(status)}`;
    if (this.#written.get(key) === text) return;
    this.#written.set(key, text);
    try {
      const patch = { type: 'merge', value: { status } } as const;
      await this.#options.client.patch(PODS, nameOfKey(key), patch, {
        subresource: 'status',
        fieldManager: MANAGER,
        preconditions: { uid: runner.uid },
        signal: this.#end.signal,
        timeoutMs: CALL_MS,
      });
    } catch (error) {
      if (this.#end.signal.aborted || isNotFound(error)) return;
      this.#written.delete(key);
      this.#options.logger.warn(
        { pod: key, reason: messageOf(error) },
        'cannot write the pod status',
      );
      setTimeout(() => this.#scheduleStatusWrite(key), 1_000).unref();
    }
  }
}

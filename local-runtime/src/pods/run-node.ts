/** Starts the kubelet, the Service proxy, and the controllers of StatefulSets, Jobs and claims. */
import { runJobs } from '../job/controller.ts';
import { runServices } from '../services/run-services.ts';
import { runStatefulSets } from '../stateful-set/controller.ts';
import { runClaims } from './claims.ts';
import { Kubelet, type KubeletOptions } from './kubelet.ts';

export interface NodeOptions extends KubeletOptions {
  /** Where the addresses of Services are written for pods. */
  readonly hostsFile?: string;
}

export interface RunningNode {
  readonly kubelet: Kubelet;
  /** Stops all pods and keeps their objects. `graceMs` counts the time without progress. */
  stop(graceMs: number): Promise<void>;
  /** Kills all pods immediately. */
  kill(): void;
}

export function runNode(options: NodeOptions): RunningNode {
  const { client, logger } = options;
  const end = new AbortController();
  const sets = runStatefulSets({ client, logger, signal: end.signal });
  const jobs = runJobs({ client, logger, signal: end.signal });
  const kubelet = new Kubelet(options);
  kubelet.start();
  const claims = runClaims({
    client,
    logger,
    signal: end.signal,
    folderOf: (namespace, claim) => options.folders.claim(namespace, claim),
    isInUse: (namespace, claim) => kubelet.uses(namespace, claim),
  });
  runServices(client, logger, end.signal, options.hostsFile);
  return {
    kubelet,
    stop: async (graceMs) => {
      // Stop the controllers first, or they would recreate the stopped pods.
      end.abort();
      await Promise.all([sets.done, jobs.done, claims.done]);
      await kubelet.stop(graceMs);
    },
    kill: () => {
      end.abort();
      kubelet.kill();
    },
  };
}

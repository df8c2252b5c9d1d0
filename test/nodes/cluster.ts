/** A whole Kubernetes with real nodes, all on this machine and apart from it. */
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCommand } from '@radondb/binaries';
import { eventually } from '../support/wait.ts';
import { controlGroupTops, createNodeGroups } from './control-groups.ts';
import { type ControlPlane, startControlPlane } from './control-plane.ts';
import { hireJanitor } from './janitor.ts';
import { openNetwork } from './network.ts';
import { RealNode } from './node.ts';
import { pauseImage } from './pause-image.ts';
import { placesOf } from './places.ts';
import type { Programs } from './programs.ts';
import { makeVolumes } from './volumes.ts';
import { saveLogs } from './witness.ts';

const READY_WITHIN_MS = 180_000;

export interface NodeCluster {
  /** State and logs of everything; gone after `down`. */
  readonly folder: string;
  readonly nodes: readonly RealNode[];
  readonly controlPlane: ControlPlane;
  readonly kubectl: ControlPlane['kubectl'];
  readonly enforcesPolicies: boolean;
  /** Of the run: what waits ends with it. */
  readonly signal: AbortSignal;
  /** An archive with OCI images, onto every node. */
  importImages(archive: string): Promise<void>;
  /** @throws Error naming what stays */
  down(): Promise<void>;
}

/** Call `enterOwnMachine` first. @param onStep is told what has been reached. @throws Error with a log's end; nothing is left then */
export async function startNodeCluster(options: {
  readonly nodes: number;
  /** Gives each node a disk of this size, such as `4G`, and the kubelet's default thresholds. */
  readonly diskSize?: string;
  readonly programs: Programs;
  readonly signal: AbortSignal;
  readonly onStep: (what: string) => void;
}): Promise<NodeCluster> {
  const { programs, signal, onStep } = options;
  const janitor = await hireJanitor(await controlGroupTops());
  const { folder } = janitor;
  const nodes: RealNode[] = [];
  const down = async (): Promise<void> => {
    await Promise.all(nodes.map((node) => node.losePower()));
    await controlPlane?.end();
    await janitor.clean();
  };
  let controlPlane: ControlPlane | null = null;
  try {
    const places = placesOf(options.nodes);
    await createNodeGroups(
      janitor.controlGroup,
      places.map(({ name }) => name),
    );
    await openNetwork(places);
    const pause = join(folder, 'pause.tar');
    await pauseImage(pause);
    const plane = await startControlPlane({ folder, programs, signal });
    controlPlane = plane;
    onStep('the API is ready');
    const { kubeconfig, caFile, kubectl } = plane;
    for (const place of places) {
      const controlGroup = `${janitor.controlGroup}/${place.name}`;
      const hasOwnDisk = options.diskSize !== undefined;
      if (hasOwnDisk) await mountDisk(join(folder, place.name), options.diskSize);
      const more = { programs, kubeconfig, caFile, controlGroup, hasOwnDisk, signal };
      nodes.push(new RealNode({ place, places, folder: join(folder, place.name), ...more }));
    }
    await Promise.all(
      nodes.map(async (node) => {
        await node.boot();
        await node.importImages(pause);
        await node.join();
      }),
    );
    await makeVolumes(plane.kubectl, nodes);
    await untilTrue('every node is Ready', signal, async () => {
      const { stdout } = await kubectl(['get', 'nodes', '-o', READY]);
      return stdout === nodes.map(() => 'True').join(' ');
    });
    onStep(`${nodes.length} nodes are Ready`);
    const importImages = async (archive: string): Promise<void> => {
      await Promise.all(nodes.map((node) => node.importImages(archive)));
    };
    const enforcesPolicies = programs.kubeRouter !== undefined;
    const parts = { folder, nodes, controlPlane: plane, kubectl };
    return { ...parts, enforcesPolicies, signal, importImages, down };
  } catch (cause) {
    const logs = join(tmpdir(), `radondb-nodes-logs-${process.pid}`);
    await saveLogs({ folder, nodes }, logs);
    await down();
    const why = cause instanceof Error ? cause.message : String(cause);
    throw new Error(`${why}\nlogs were saved: ${logs}`, { cause });
  }
}

/** The janitor unmounts it, which also frees its loop device. */
async function mountDisk(folder: string, size: string): Promise<void> {
  const script = 'mkdir "$0" && mkfs.ext4 -q "$0.img" "$1" && mount -o loop "$0.img" "$0"';
  const { code, stderr } = await runCommand({ file: 'sh', args: ['-c', script, folder, size] });
  if (code !== 0) throw new Error(`Cannot create the disk of a node: ${stderr}`);
}

const READY = 'jsonpath={.items[*].status.conditions[?(@.type=="Ready")].status}';

/** @throws Error at the deadline */
export async function untilTrue(
  what: string,
  signal: AbortSignal,
  ask: () => Promise<boolean>,
  withinMs = READY_WITHIN_MS,
): Promise<void> {
  const look = async (): Promise<boolean> => {
    if (await ask()) return true;
    signal.throwIfAborted();
    return false;
  };
  await eventually(what, look, { withinMs, everyMs: 200 });
}

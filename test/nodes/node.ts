/** One node: containerd, kubelet and kube-proxy on a machine of their own, which can lose its power, boot again, and be cut off. */
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type KubeProcess, startProcess } from '../../local-runtime/src/kube/kube-process.ts';
import {
  CONTAINERD_SOCKET,
  containerdConfig,
  kubeletConfig,
  networkConfig,
  proxyConfig,
} from './configuration.ts';
import { type Namespaces, openNamespaces } from './namespaces.ts';
import { connect, cut, mend, unplug } from './network.ts';
import { type Place, POD_NETWORK, SERVICE_NETWORK } from './places.ts';
import type { Programs } from './programs.ts';

const READY_WITHIN_MS = 180_000;
const IMPORT_WITHIN_MS = 300_000;

export interface NodeOptions {
  readonly place: Place;
  readonly places: readonly Place[];
  /** Its disk: containers, pods, volumes, logs. It survives the loss of power. */
  readonly folder: string;
  readonly programs: Programs;
  readonly kubeconfig: string;
  readonly caFile: string;
  /** Of this node alone: its kubelet ends whatever it does not know below it. */
  readonly controlGroup: string;
  /** The folder is a file system of its own. */
  readonly hasOwnDisk: boolean;
  readonly signal: AbortSignal;
}

export class RealNode {
  readonly place: Place;
  readonly folder: string;
  readonly #options: NodeOptions;
  #namespaces: Namespaces | null = null;
  #kubelet: KubeProcess | null = null;

  constructor(options: NodeOptions) {
    this.#options = options;
    this.place = options.place;
    this.folder = options.folder;
  }

  /** The machine with its container runtime, which images can be imported into. */
  async boot(): Promise<void> {
    const { place, places, folder, programs, signal } = this.#options;
    await mkdir(join(folder, 'cni'), { recursive: true });
    await writeFile(
      join(folder, 'cni/10-pods.conflist'),
      JSON.stringify(networkConfig(folder, place)),
    );
    await writeFile(join(folder, 'containerd.toml'), containerdConfig(folder, programs));
    await writeFile(join(folder, 'resolv.conf'), '');
    this.#namespaces = await openNamespaces(signal);
    await connect(place, places, this.#namespaces.init);
    const path = `${dirname(programs['containerd-shim-runc-v2'])}:/usr/sbin:/usr/bin:/sbin:/bin`;
    const containerd = await this.#start('containerd', [
      ...['env', `PATH=${path}`, programs.containerd, '--config', join(folder, 'containerd.toml')],
    ]);
    const answers = async () => (await this.#ctr(['version'])).code === 0;
    await containerd.waitUntil(answers, READY_WITHIN_MS, signal);
  }

  /** From here on it takes pods. */
  async join(): Promise<void> {
    const { place, folder, programs, kubeconfig, caFile, controlGroup, hasOwnDisk } = this.#options;
    const write = async (name: string, value: object): Promise<string> => {
      const path = join(folder, name);
      await writeFile(path, JSON.stringify(value));
      return path;
    };
    const config = kubeletConfig({ folder, place, caFile, controlGroup, hasOwnDisk });
    const kubelet = await this.#start('kubelet', [
      programs.kubelet,
      `--config=${await write('kubelet.json', config)}`,
      `--kubeconfig=${kubeconfig}`,
      `--hostname-override=${place.name}`,
      `--node-ip=${place.address}`,
      `--root-dir=${join(folder, 'kubelet')}`,
      `--cert-dir=${join(folder, 'kubelet-pki')}`,
    ]);
    this.#kubelet = kubelet;
    void kubelet.ended.then(() => {
      if (this.#kubelet === kubelet) this.#kubelet = null;
    });
    await this.#start('kube-proxy', [
      programs['kube-proxy'],
      `--config=${await write('kube-proxy.json', proxyConfig(kubeconfig, place.address))}`,
      `--hostname-override=${place.name}`,
    ]);
    if (programs.kubeRouter === undefined) return;
    await this.#start('kube-router', [
      // It exits until the kubelet has registered the node.
      ...['sh', '-c', 'until "$@"; do sleep 1; done', 'sh'],
      ...[programs.kubeRouter, '--run-router=false', '--run-service-proxy=false'],
      `--kubeconfig=${kubeconfig}`,
      `--hostname-override=${place.name}`,
      `--service-cluster-ip-range=${SERVICE_NETWORK}`,
    ]);
  }

  /** An archive with OCI images. */
  async importImages(archive: string): Promise<void> {
    const { code, stderr, stdout } = await this.#ctr(
      ['-n', 'k8s.io', 'images', 'import', archive],
      IMPORT_WITHIN_MS,
    );
    if (code !== 0) throw new Error(`${archive} cannot be imported: ${stdout}${stderr}`);
  }

  /** Another name for an image that it has. */
  async nameImage(image: string, another: string): Promise<void> {
    const words = ['-n', 'k8s.io', 'images', 'tag', '--force', image, another];
    const { code, stderr } = await this.#ctr(words);
    if (code !== 0) throw new Error(`${image} on ${this.place.name}: ${stderr}`);
  }

  /** Packets between a pod here and `others` are dropped, or let through again. As a NetworkPolicy does. */
  async isolate(
    podAddress: string,
    isolated: boolean,
    others: string = POD_NETWORK,
  ): Promise<void> {
    for (const [from, to] of [
      [podAddress, others],
      [others, podAddress],
    ] as const) {
      const rule = ['FORWARD', '-s', from, '-d', to, '-j', 'DROP'];
      const { code, stderr } = await this.run(['iptables', isolated ? '-I' : '-D', ...rule]);
      if (code !== 0) throw new Error(`iptables on ${this.place.name}: ${stderr}`);
    }
  }

  /** Everything on it ends at once, and nobody is told: a socket of a killed process would say goodbye. */
  async losePower(): Promise<void> {
    if (this.#namespaces === null) return;
    this.thawKubelet();
    await unplug(this.place).catch(() => {});
    await this.#namespaces.end();
    this.#namespaces = null;
  }

  /** Pods run on, and nobody looks after them. */
  async freezeKubelet(): Promise<void> {
    await this.run(['pkill', '-STOP', '-x', 'kubelet']);
  }

  thawKubelet(): void {
    // nsenter stops itself with what it has started, and wakes it when it is woken.
    if (this.#kubelet !== null) process.kill(this.#kubelet.pid, 'SIGCONT');
  }

  /** Everything on it goes on, and nobody hears of it. */
  async cutOff(): Promise<void> {
    await cut(this.place);
  }

  async connectAgain(): Promise<void> {
    await mend(this.place);
  }

  /** A program on the node, with the ids of its processes. */
  async run(words: readonly string[], timeoutMs = 60_000) {
    if (this.#namespaces === null) throw new Error(`${this.place.name} has no power`);
    return await this.#namespaces.run(words, { timeoutMs });
  }

  async #ctr(args: readonly string[], timeoutMs = 60_000) {
    const { programs } = this.#options;
    return await this.run([programs.ctr, '--address', CONTAINERD_SOCKET, ...args], timeoutMs);
  }

  async #start(name: string, words: readonly string[]): Promise<KubeProcess> {
    if (this.#namespaces === null) throw new Error(`${this.place.name} has no power`);
    const [file = '', ...args] = this.#namespaces.enter(words);
    const logFile = join(this.folder, `${name}.log`);
    return await startProcess({ name: `${name} of ${this.place.name}`, file, args, logFile });
  }
}

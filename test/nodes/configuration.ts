/** The files that a node's and the control plane's programs read. */

import { CLUSTER_DOMAIN, HOST_ADDRESS, IS_IPV6, type Place, POD_NETWORK } from './places.ts';
import type { Programs } from './programs.ts';

/** The image of a pod's sandbox; see pause-image.ts. */
export const PAUSE = 'localhost/pause:1';
/** Every node has a /run of its own. */
export const CONTAINERD_SOCKET = '/run/containerd/containerd.sock';

/** containerd's, version 3. Without CAP_SYS_RESOURCE nobody may lower an OOM score, and runc would fail at it. */
export function containerdConfig(folder: string, programs: Programs): string {
  return `version = 3
root = "${folder}/containerd"
state = "/run/containerd"
disabled_plugins = ["io.containerd.nri.v1.nri", "io.containerd.snapshotter.v1.devmapper", "io.containerd.snapshotter.v1.zfs", "io.containerd.snapshotter.v1.btrfs"]

[grpc]
  address = "${CONTAINERD_SOCKET}"

[plugins."io.containerd.internal.v1.opt"]
  path = "${folder}/opt"

[plugins."io.containerd.cri.v1.images"]
  snapshotter = "overlayfs"

[plugins."io.containerd.cri.v1.images".pinned_images]
  sandbox = "${PAUSE}"

[plugins."io.containerd.cri.v1.runtime"]
  restrict_oom_score_adj = true

[plugins."io.containerd.cri.v1.runtime".cni]
  bin_dirs = ["${programs.networkPlugins}"]
  conf_dir = "${folder}/cni"

[plugins."io.containerd.cri.v1.runtime".containerd.runtimes.runc]
  runtime_type = "io.containerd.runc.v2"

[plugins."io.containerd.cri.v1.runtime".containerd.runtimes.runc.options]
  BinaryName = "${programs.runc}"
  SystemdCgroup = false
`;
}

/** A link for each pod, and everything between pods is routed: packets to a Service that ends on the same node come back through its rules, too. */
export function networkConfig(folder: string, { podNetwork }: Place): object {
  return {
    cniVersion: '1.0.0',
    name: 'pods',
    plugins: [
      {
        type: 'ptp',
        ipMasq: false,
        ipam: {
          type: 'host-local',
          dataDir: `${folder}/ipam`,
          ranges: [[{ subnet: podNetwork }]],
          routes: [{ dst: IS_IPV6 ? '::/0' : '0.0.0.0/0' }],
        },
      },
      { type: 'portmap', capabilities: { portMappings: true } },
    ],
  };
}

/** As little as possible differs from a kubelet as others run it: what is measured here is meant to hold there. */
export function kubeletConfig(parts: {
  readonly folder: string;
  readonly place: Place;
  readonly caFile: string;
  readonly controlGroup: string;
  /** It then has the default thresholds for evictions and image removal. */
  readonly hasOwnDisk: boolean;
}): object {
  const { folder, place, caFile, controlGroup } = parts;
  return {
    apiVersion: 'kubelet.config.k8s.io/v1beta1',
    kind: 'KubeletConfiguration',
    address: place.address,
    failCgroupV1: false,
    cgroupDriver: 'cgroupfs',
    cgroupRoot: controlGroup,
    enforceNodeAllocatable: [],
    ...(!parts.hasOwnDisk && {
      evictionHard: {
        'memory.available': '50Mi',
        'nodefs.available': '1%',
        'imagefs.available': '1%',
      },
      imageGCHighThresholdPercent: 100,
    }),
    containerRuntimeEndpoint: `unix://${CONTAINERD_SOCKET}`,
    failSwapOn: false,
    clusterDomain: CLUSTER_DOMAIN,
    clusterDNS: [HOST_ADDRESS],
    resolvConf: `${folder}/resolv.conf`,
    podLogsDir: `${folder}/pod-logs`,
    volumePluginDir: `${folder}/volume-plugins`,
    authentication: {
      anonymous: { enabled: false },
      webhook: { enabled: true },
      x509: { clientCAFile: caFile },
    },
    authorization: { mode: 'Webhook' },
  };
}

/** @param address of the machine that it runs on */
export function proxyConfig(kubeconfig: string, address: string): object {
  return {
    apiVersion: 'kubeproxy.config.k8s.io/v1alpha1',
    kind: 'KubeProxyConfiguration',
    mode: 'iptables',
    bindAddress: address,
    clientConnection: { kubeconfig },
    clusterCIDR: POD_NETWORK,
    // Of the whole machine: not ours to set.
    conntrack: { maxPerCore: 0, min: 0, tcpEstablishedTimeout: '0s', tcpCloseWaitTimeout: '0s' },
  };
}

/** As kubeadm installs it, without the way to the outside. */
export function dnsConfig(kubeconfig: string): string {
  return `.:53 {
  errors
  kubernetes ${CLUSTER_DOMAIN} in-addr.arpa ip6.arpa {
    kubeconfig ${kubeconfig}
    pods insecure
    ttl 30
  }
  cache 30 {
    disable success ${CLUSTER_DOMAIN}
    disable denial ${CLUSTER_DOMAIN}
  }
}
`;
}

/** What the images are: the one list that the builder, the Dockerfile and the tests read. */

import { DEFAULT_REGISTRY } from '@radondb/api';
import type { DebianArchitecture } from '@radondb/binaries';
import { AGENT_PROGRAMS, type Program } from '@radondb/binaries/bundle';

export interface ImageSpec {
  readonly name: 'operator' | 'agent';
  readonly repository: string;
  readonly title: string;
  readonly description: string;
  readonly programs: readonly Program[];
  readonly entrypoint: readonly string[];
  readonly cmd: readonly string[];
}

/** Where node and the programs are, in the images and, as a volume, in members' pods. */
export const FOLDER = '/radondb';
export const NODE = `${FOLDER}/node`;

/** Nobody in particular, as the manifests say; a member's pod runs the agent's image as its own user. */
export const NONROOT = Object.freeze({ name: 'nonroot', id: 65_532 });

export const OPERATOR: ImageSpec = {
  name: 'operator',
  repository: `${DEFAULT_REGISTRY}/mysql-operator`,
  title: 'RadonDB MySQL operator',
  description: 'Controller and admission webhook of RadonDB MySQL for Kubernetes.',
  programs: [
    { source: 'scripts/src/images/operator.ts', file: 'operator.mjs' },
    { source: 'controller/src/main.ts', file: 'controller.mjs' },
    { source: 'webhook/src/main.ts', file: 'webhook.mjs' },
  ],
  entrypoint: [NODE, `${FOLDER}/operator.mjs`],
  cmd: ['--help'],
};

/** Apart from the operator's, so that another operator alone changes no pod of a database (ADR 0038). */
export const AGENT: ImageSpec = {
  name: 'agent',
  repository: `${DEFAULT_REGISTRY}/mysql-agent`,
  title: 'RadonDB MySQL agent',
  description: 'Copies node and the agent into a volume, for the container of a stock MySQL image.',
  programs: [...AGENT_PROGRAMS, { source: 'lib/proxy/src/standalone/main.ts', file: 'proxy.mjs' }],
  entrypoint: [NODE, `${FOLDER}/install.mjs`],
  cmd: ['/payload'],
};

export const IMAGES: readonly ImageSpec[] = [OPERATOR, AGENT];

/** Packages that the roots are made of; nothing else of Debian is in them. */
export const DEBIAN_PACKAGES = [
  'ca-certificates',
  'gcc-14-base',
  'libatomic1',
  'libc6',
  'libgcc-s1',
  'libstdc++6',
];
export const DEBIAN_SUITE = 'trixie';

/** Of these packages, what node needs (`ldd node`), and name resolution beside it. From usr/lib/TRIPLET. */
export const LIBRARIES = [
  'libatomic.so.1',
  'libc.so.6',
  'libdl.so.2',
  'libgcc_s.so.1',
  'libm.so.6',
  'libpthread.so.0',
  'libresolv.so.2',
  'libstdc++.so.6',
] as const;

/** Where the kernel looks for node's loader, from the root of libc6. */
export const LOADERS: Readonly<Record<DebianArchitecture['name'], string>> = {
  amd64: 'usr/lib64/ld-linux-x86-64.so.2',
  arm64: 'usr/lib/ld-linux-aarch64.so.1',
};

/** Where OpenSSL and others look for authorities. */
export const CERTIFICATES = 'etc/ssl/certs/ca-certificates.crt';

/** `org.opencontainers.image.*`, all but the revision, which the builder is told. */
export function labelsOf(image: ImageSpec, version: string): Record<string, string> {
  const label = (key: string) => `org.opencontainers.image.${key}`;
  return {
    [label('base.name')]: 'scratch',
    [label('description')]: image.description,
    [label('licenses')]: 'Apache-2.0',
    [label('title')]: image.title,
    [label('vendor')]: 'RadonDB',
    [label('version')]: version,
  };
}

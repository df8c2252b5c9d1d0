/**
 * The ConfigMap and the two Secrets of a proxy pod. The kubelet replaces their files at any time.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { TlsFiles } from '@radondb/agent-client';
import { CLUSTER_CONFIG_FILE, PROXY_FILES, recordOf, TLS_FILES } from '@radondb/api';
import type { EventLog } from '@radondb/runtime';
import type { KnownAccounts } from '../known-accounts.ts';
import { podNamespace } from './pod-namespace.ts';

export interface MemberList {
  /** It changes with a restore in place and with a quorum recovery. */
  readonly clusterId: string;
  /** DNS names, by member. */
  readonly hosts: ReadonlyMap<string, string>;
}

/** Reads only what a proxy needs, because it outlives upgrades of the operator and of MySQL. */
export function parseMemberList(text: string): MemberList {
  const { clusterId, members, readers } = recordOf(JSON.parse(text));
  const hosts = new Map<string, string>();
  for (const { name, host } of [members, recordOf(readers)['members']].flat().map(recordOf))
    if (typeof name === 'string' && typeof host === 'string') hosts.set(name, host);
  if (hosts.size === 0) throw new Error(`${CLUSTER_CONFIG_FILE} lists no members`);
  return { clusterId: typeof clusterId === 'string' ? clusterId : '', hosts };
}

/** A copied ConfigMap names the members of the original, and clients must not be sent there. */
export function withinNamespace(list: MemberList, namespace: string | undefined): MemberList {
  const isForeign = (host: string): boolean =>
    namespace !== undefined && host.endsWith('.svc') && !host.endsWith(`.${namespace}.svc`);
  return { ...list, hosts: new Map([...list.hosts].filter(([, host]) => !isForeign(host))) };
}

export class Mounts {
  /** For the agents' API. */
  readonly identity: TlsFiles;
  /** The certificate for clients, and the CAs of mysqld. */
  readonly server: TlsFiles;
  readonly accounts: KnownAccounts = {
    passwordOf: async (user) =>
      user === (await this.#credential('username')) ? await this.#credential('password') : null,
    authority: async () => this.server.current().ca.toString(),
  };
  readonly #root: string;
  readonly #namespace = podNamespace();

  /** @throws if the certificates cannot be used */
  constructor(root: string, log: EventLog) {
    this.#root = root;
    const at = (file: string): string => join(root, 'tls', file);
    const open = (ca: string, cert: string, key: string): TlsFiles =>
      new TlsFiles({ caFile: at(ca), certFile: at(cert), keyFile: at(key) }, { log });
    this.identity = open(TLS_FILES.ca, PROXY_FILES.certificate, PROXY_FILES.key);
    this.server = open(TLS_FILES.mysqlCa, TLS_FILES.serverCertificate, TLS_FILES.serverKey);
  }

  async members(): Promise<MemberList> {
    const list = parseMemberList(await this.#read('config', CLUSTER_CONFIG_FILE));
    return withinNamespace(list, this.#namespace);
  }

  /** Empty if the files are not in use. It is read first, so it is never newer than they are. */
  async tlsRevision(): Promise<string> {
    const revision = await this.#read('tls', TLS_FILES.revision);
    return (await this.identity.refresh()) && (await this.server.refresh()) ? revision : '';
  }

  #credential(key: string): Promise<string | null> {
    return this.#read('credentials', key).catch(() => null);
  }

  #read(volume: string, file: string): Promise<string> {
    return readFile(join(this.#root, volume, file), 'utf8');
  }
}

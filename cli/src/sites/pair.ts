/** Gives a cluster a standby. Each step keeps what already exists, so the command can be repeated. */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  LINK_PORT,
  linkServiceName,
  type MysqlCluster,
  recordOf,
  validateMysqlCluster,
} from '@radondb/api';
import { comparedSettings } from '@radondb/api/my-cnf';
import { formerSiteIn } from '@radondb/api/status';
import type { Sites } from '@radondb/api/v1';
import { isNotFound, type ObjectToWrite, unless } from '@radondb/kube';
import { MYSQL_CLUSTERS, SERVICES } from '@radondb/kube/resources';
import {
  copyCredentials,
  isPasswordPending,
  type PairedSite,
  pairLinkSecrets,
} from '@radondb/local-runtime/sites';
import { NotDoneError, UsageError } from '../exit-codes.ts';
import { conditionOf } from '../kube/await-spec.ts';
import { getCluster, listClusters } from '../kube/clusters.ts';
import type { KubeAccess } from '../kube/connect.ts';
import { FIELD_MANAGER } from '../kube/field-manager.ts';
import type { Terminal } from '../terminal.ts';
import { awaitSite, patchSites } from './change.ts';
import { warnOfGaps } from './gaps.ts';
import { findPeer, isElsewhere, type PeerOptions, type Site } from './peer.ts';

type LinkService = NonNullable<Sites['service']>;

export interface PairOptions extends PeerOptions {
  readonly site?: string;
  readonly peerSite?: string;
  readonly address?: string;
  readonly peerAddress?: string;
  readonly serviceType?: NonNullable<LinkService['type']>;
  readonly serviceAnnotation?: Readonly<Record<string, string>>;
  readonly secretsOnly?: true;
  readonly renew?: true;
  readonly timeout: number;
}

/** @returns what to tell the user */
export async function pairSites(
  [here, there]: readonly [KubeAccess, KubeAccess],
  name: string,
  options: PairOptions,
  terminal: Terminal,
): Promise<string> {
  const declared = activeSite(here, await getCluster(here, name), options);
  const { self } = declared.sites;
  const peer = { name: options.peerSite ?? declared.sites.peer.name };
  const existing = await findPeer(there, { name, self, peer: peer.name }, options.peerCluster);
  const isNew = declared.cluster.spec.sites === undefined;
  const isRenamed = peer.name !== declared.sites.peer.name;
  const isReplaced = !isNew && (existing === null || isRenamed);
  if (isReplaced && (isRenamed || options.secretsOnly !== true)) requireReplaceable(declared);
  if (isReplaced) requireLocation(declared, options);
  const active = isReplaced ? { ...declared, sites: { ...declared.sites, peer } } : declared;
  const standby = existing ?? (await newStandby(there, active, options));
  if (existing === null) requireValid(standby.cluster);
  else requireCompatible(active, standby);
  const hasNewKeys = await pairLinkSecrets(secretsOf(active), secretsOf(standby), options.renew);
  if (isReplaced && hasNewKeys) warnOfNewKeys(declared, terminal);
  await untilPasswordPublished(secretsOf(active), options.timeout, terminal);
  await copyCredentials(secretsOf(active), secretsOf(standby));
  const secrets = `${hasNewKeys ? 'wrote' : 'kept'} the link Secret ${active.sites.secretName} at ${self} and ${standby.sites.secretName} at ${peer.name}, and copied the application password`;
  if (options.secretsOnly === true) return secrets;
  await warnOfGaps(active, standby, terminal);
  terminal.err(`${name}: ${secrets}\n`);
  if (isNew) {
    await patchSites(active, active.sites);
    terminal.err(`${name}: members restart one at a time to mount the link Secret\n`);
  }
  // Before the standby exists, so that an interrupted command cannot leave the old address behind.
  if (isReplaced) await patchSites(active, { peer: { ...peer, address: null } });
  if (existing === null) {
    const write = { ...there.call, fieldManager: FIELD_MANAGER };
    await there.client.create(MYSQL_CLUSTERS, standby.cluster as ObjectToWrite, write);
  }
  for (const site of [active, standby].filter(({ sites }) => sites.waitForPeer !== true))
    await patchSites(site, { waitForPeer: true });
  await tellAddress({ of: active, to: standby, given: options.address }, options);
  await tellAddress({ of: standby, to: active, given: options.peerAddress }, options);
  const wait = { terminal, waitMs: options.timeout };
  await awaitSite(active, { ...wait, isDone: reports('SiteLinked') });
  await awaitSite(standby, { ...wait, isDone: reports('SiteLinked', 'StandbyCurrent') });
  return `${peer.name} is the standby of ${self}`;
}

/** Whether these conditions are true for the current spec. */
function reports(...types: readonly string[]): (cluster: MysqlCluster) => boolean {
  return (cluster) =>
    (cluster.status?.observedGeneration ?? 0) >= (cluster.metadata.generation ?? 0) &&
    types.every((type) => conditionOf(cluster, type)?.status === 'True');
}

/** New link keys shut the other site out, which must not happen to one that is still in use. */
function requireReplaceable({ access, cluster, sites }: Site): void {
  const { name } = cluster.metadata;
  const { role, link } = cluster.status?.sites ?? {};
  if (role === 'Standby')
    throw new NotDoneError(
      `${name} is still a standby. If ${sites.peer.name} is lost, run ${access.command} site promote ${name}${access.place} first`,
    );
  if (link === 'Up')
    throw new NotDoneError(
      `Cannot pair a new standby: ${sites.self} is still linked to ${sites.peer.name}. To keep that site, select it with --peer-context or --peer-namespace. To replace it, delete its MysqlCluster first`,
    );
}

/** A forgotten option must not replace a remote standby with one next to the active site. */
function requireLocation({ access, sites: { peer } }: Site, options: PairOptions): void {
  const { peerSite = peer.name, peerNamespace, peerCluster } = options;
  if (peer.address === undefined || peerSite !== peer.name) return;
  if (isElsewhere(options) || (peerNamespace ?? peerCluster) !== undefined) return;
  const [service = '', namespace = access.namespace] = peer.address.replace(/:\d+$/, '').split('.');
  if (service.endsWith(linkServiceName('')) && namespace === access.namespace) return;
  throw new UsageError(
    `Site ${peer.name} is at ${peer.address}, not in this namespace: select its location with --peer-context or --peer-namespace. To create a new standby here instead, pass --peer-namespace ${access.namespace}`,
  );
}

function warnOfNewKeys({ cluster, sites }: Site, terminal: Terminal): void {
  if (cluster.status?.sites?.link === 'Up')
    terminal.err(
      `${cluster.metadata.name}: warning: the MysqlCluster of the standby was not found, and the link to ${sites.peer.name} breaks unless it uses the new Secret\n`,
    );
  // The loss of a forced promotion becomes exact when the other site has fenced itself.
  if (cluster.status?.sites?.loss?.exact !== false) return;
  terminal.err(
    `${cluster.metadata.name}: warning: the former site ${sites.peer.name} has not learned of the promotion, and no longer can through the link. If it returns, it accepts writes: keep its clients away, and delete its MysqlCluster\n`,
  );
}

function requireCompatible(active: Site, standby: Site): void {
  const [wanted, found] = [active, standby].map(
    ({ cluster }) => comparedSettings(cluster.spec.mysql?.config ?? {}).fixed,
  );
  if (wanted === found) return;
  throw new NotDoneError(
    `Cannot pair the sites: ${active.sites.self} has ${wanted}, and ${standby.sites.self} has ${found}. These settings cannot be changed. Create the standby again with the same values in spec.mysql.config`,
  );
}

/** Refuses bad names before anything is written. */
function requireValid(standby: MysqlCluster): void {
  const { problems } = validateMysqlCluster(standby, standby.spec.mysql?.config);
  if (problems.length === 0) return;
  const list = problems.map(({ field, message }) => `${field} ${message}`).join('; ');
  throw new UsageError(`The standby would be invalid: ${list}`);
}

function activeSite(access: KubeAccess, cluster: MysqlCluster, options: PairOptions): Site {
  const { name } = cluster.metadata;
  const { sites } = cluster.spec;
  if (sites !== undefined && sites.active !== sites.self)
    throw new UsageError(
      `${name} is a standby: run this command at the site ${sites.active}, or promote ${name} first if that site is lost`,
    );
  const former = formerSiteIn(cluster.status);
  const self = sites?.self ?? former?.name ?? options.site ?? name;
  if (self !== (options.site ?? self))
    throw new UsageError(`${name} is the site ${self}, and cannot be renamed: omit --site`);
  const peerSite = options.peerSite ?? sites?.peer.name ?? options.peerCluster;
  if (peerSite === undefined || peerSite === self)
    throw new UsageError('Give the two sites different names, as in --site east --peer-site west');
  if (sites !== undefined) return { access, cluster, sites };
  const needsBalancer = isElsewhere(options) && !access.isLocal;
  const service = serviceOf({ type: needsBalancer ? 'LoadBalancer' : 'ClusterIP' }, options);
  const secretName = linkServiceName(name);
  const first = { active: self, term: former?.term ?? 1, service };
  return { access, cluster, sites: { self, peer: { name: peerSite }, secretName, ...first } };
}

function serviceOf(usual: LinkService | undefined, options: PairOptions): LinkService {
  const { serviceType: type, serviceAnnotation: annotations } = options;
  return { ...usual, ...(type && { type }), ...(annotations && { annotations }) };
}

/** A copy of the active cluster's spec, without what refers to Secrets and stores of that site. */
async function newStandby(access: KubeAccess, active: Site, options: PairOptions): Promise<Site> {
  const { apiVersion, kind, metadata, spec } = active.cluster;
  const { self, peer, term, service } = active.sites;
  const isBeside = !isElsewhere(options) && access.namespace === active.access.namespace;
  const name = options.peerCluster ?? (isBeside ? peer.name : metadata.name);
  if ((await listClusters(access, access.namespace)).some((it) => it.metadata.name === name))
    throw new UsageError(
      `MysqlCluster ${name} exists and is not the standby of ${self}. A standby starts as a new, empty cluster: choose another name with --peer-cluster`,
    );
  const sites: Sites = {
    self: peer.name,
    peer: { name: self },
    secretName: linkServiceName(name),
    active: self,
    term,
    service: serviceOf(service, options),
  };
  const dropped = ['bootstrap', 'paused', ...(isBeside ? [] : ['backup'])];
  const copied = Object.entries(spec).filter(([field]) => !dropped.includes(field));
  const cluster = {
    apiVersion,
    kind,
    metadata: { name, namespace: access.namespace },
    spec: { ...Object.fromEntries(copied), sites },
  };
  return { access, cluster, sites };
}

async function untilPasswordPublished(
  site: PairedSite,
  waitMs: number,
  terminal: Terminal,
): Promise<void> {
  if (!(await isPasswordPending(site))) return;
  terminal.err(`${site.cluster}: Waiting for the new application password to be published\n`);
  const endMs = performance.now() + waitMs;
  while (await isPasswordPending(site)) {
    if (performance.now() > endMs)
      throw new NotDoneError(
        `Cannot copy the application password of ${site.cluster}: its change is still pending after ${waitMs / 1_000} s. Check the condition PasswordChangePending, and run the command again`,
      );
    await sleep(500);
  }
}

function secretsOf({ access, cluster, sites }: Site): PairedSite {
  const { client, call, namespace } = access;
  const { self: site, secretName } = sites;
  return { client, call, namespace, cluster: cluster.metadata.name, site, secretName };
}

async function tellAddress(
  link: { readonly of: Site; readonly to: Site; readonly given: string | undefined },
  options: PairOptions,
): Promise<void> {
  const { of, to, given } = link;
  if (given === undefined && to.sites.peer.address !== undefined) return;
  const address = given ?? `${await hostOf(of, options)}:${LINK_PORT}`;
  await patchSites(to, { peer: { address } });
}

/** Where the other site reaches this site's link Service. */
async function hostOf({ access, cluster, sites }: Site, options: PairOptions): Promise<string> {
  const { client, call, namespace, isLocal } = access;
  const name = linkServiceName(cluster.metadata.name);
  if (!isElsewhere(options)) return `${name}.${namespace}.svc`;
  const canBeFound = isLocal || sites.service?.type === 'LoadBalancer';
  const endMs = performance.now() + Math.min(options.timeout, 300_000);
  while (canBeFound && performance.now() < endMs) {
    const service = await client.get(SERVICES, { namespace, name }, call).catch(unless(isNotFound));
    const ingress = recordOf(recordOf(service?.['status'])['loadBalancer'])['ingress'];
    const { hostname, ip } = recordOf(Array.isArray(ingress) ? ingress[0] : undefined);
    const host = isLocal ? recordOf(service?.['spec'])['clusterIP'] : (hostname ?? ip);
    if (typeof host === 'string') return host.includes(':') ? `[${host}]` : host;
    await sleep(500);
  }
  throw new NotDoneError(
    `The Service ${name} at ${sites.self} has no external address. Run this command again with --address and --peer-address`,
  );
}

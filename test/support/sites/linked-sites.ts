/** Links of two sites on the loopback, with a stand-in for the member behind each. */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { issueLinkKeys } from '@radondb/local-runtime/sites';
import { EMPTY_CLUSTER } from '../../../agent/src/ha/core/cluster-log.ts';
import { ensureLinkAccount } from '../../../agent/src/ha/mysqld/accounts/site-accounts.ts';
import { Link } from '../../../agent/src/ha/sites/link.ts';
import { freePorts } from '../machine/ports.ts';
import { eventually, NEVER } from '../mysql/mysqld-sandbox.ts';

const SILENT = { debug() {}, info() {}, warn() {}, error() {} };
const UNUSED = { host: '127.0.0.1', port: 0 };
const account = (user) => ({ user, password: 'secret', database: null });
const CREDENTIALS = {
  agent: account('agent'),
  replication: account('replication'),
  application: account('app'),
};
export const WRITER = { clusterId: 'east-id', term: 1, epoch: 1 };

/**
 * Starts the link of one member.
 * @param options `config` and `credentials` of a sandbox member, `host`, `port` and `peerPort`
 */
export async function aLink(directory, site, files, options) {
  const { host = '127.0.0.1', port, peerPort, credentials = CREDENTIALS } = options;
  const folder = join(directory, 'link');
  const writeSecret = async (texts) => {
    for (const [name, text] of Object.entries(texts)) await writeFile(join(folder, name), text);
  };
  await mkdir(folder, { recursive: true });
  await mkdir(join(directory, 'agent'), { recursive: true });
  await writeSecret(files);
  const peer = { name: site === 'east' ? 'west' : 'east', address: `127.0.0.1:${peerPort}` };
  const config = {
    clusterName: site,
    directory,
    peers: [],
    tls: { caFile: join(directory, 'ca.crt') },
    listen: { api: UNUSED, admin: UNUSED, mysql: UNUSED },
    ...options.config,
    sites: { self: site, peer, active: 'east', term: 1 },
    link: { folder, listen: { host, port } },
  };
  const status = {
    name: site,
    clusterId: `${site}-id`,
    role: site === 'east' ? 'active' : 'standby',
    term: 1,
    sinceMs: 0,
    writer: null,
    executed: '',
    hasData: true,
    wanted: null,
    token: null,
    lost: null,
  };
  const member = {
    heard: null,
    end: { kind: 'refuse', why: 'there is no primary' },
    answer: async () => ({ status, holds: false }),
    tunnelEnd: async () => member.end,
    peer: () => member.heard,
  };
  const clock = {
    monotonicMs: () => performance.now() + clock.skipMs,
    unixMs: Date.now,
    skipMs: 0,
  };
  const view = { cluster: () => EMPTY_CLUSTER, health: () => null };
  const link = new Link({ config, credentials, clock, log: SILENT, host: member, view });
  const stop = new AbortController();
  const running = link.run(stop.signal);
  /** Asks the other site, as the member does twice a second. @returns the reason of a failure */
  const ask = async () => {
    try {
      const answer = await link.ask({ status }, { timeoutMs: 5_000, signal: NEVER });
      member.heard = { status: answer.status, ageMs: 0 };
      return 'LinkUp';
    } catch (error) {
      return error.reason;
    }
  };
  return {
    link,
    config,
    member,
    clock,
    port,
    writeSecret,
    ask,
    until: (reason) =>
      eventually(`${site} reports ${reason}`, async () => (await ask()) === reason),
    close: async () => {
      stop.abort();
      await running;
    },
  };
}

/** East and west with matching Secrets. Resolves when the link is up. */
export async function linkedSites(directory, options = {}) {
  const keys = await issueLinkKeys('east', 'west');
  const [eastPort, westPort] = await freePorts(2);
  const start = (site, files, port, peerPort) =>
    aLink(options[site]?.config.directory ?? join(directory, site), site, files, {
      port,
      peerPort,
      ...options[site],
    });
  const east = await start('east', keys[0], eastPort, westPort);
  const west = await start('west', keys[1], westPort, eastPort);
  await Promise.all([east.until('LinkUp'), west.until('LinkUp')]);
  return { east, west, keys, close: () => Promise.all([east.close(), west.close()]) };
}

/** Makes a sandbox primary with one acknowledging replica the writer behind `east`. */
export async function serveTunnels(east, west, primary, credentials) {
  const epoch = new AbortController();
  const source = await west.link.openTunnel(WRITER);
  const { agent } = credentials;
  const admin = await primary.client(agent.user, agent.password);
  await ensureLinkAccount({ execute: (sql) => admin.query(sql) }, source);
  const { unacknowledgedCommits } = await primary.server.sql.waits();
  east.member.end = {
    kind: 'writer',
    signal: epoch.signal,
    waitsFor: () => 1,
    unacknowledgedBefore: () => unacknowledgedCommits,
  };
  return { source, epoch };
}

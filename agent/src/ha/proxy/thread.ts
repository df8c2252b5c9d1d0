/** The thread that carries a member's client traffic: its two proxies and its relay. */
import { readFile } from 'node:fs/promises';
import { parentPort, workerData } from 'node:worker_threads';
import { createProxy, type ProxyOptions, RouteTable } from '@radondb/proxy';
import type { EventLog } from '@radondb/runtime';
import { mysqlTlsPaths } from '../mysqld/tls-paths.ts';
import type { FromThread, KnownHosts, Lookup, Order, ThreadConfig, ToThread } from './messages.ts';
import { startRelay } from './relay.ts';

const DRAIN_MS = 2_000;

const config = workerData as ThreadConfig;
const routes = new RouteTable();
const listeners = new Set<() => void>();
let known: KnownHosts = { patterns: new Map(), neutral: null };
let application = { user: '', password: '' };

const send = (message: FromThread): void => parentPort?.postMessage(message);
const log: EventLog = {
  debug: (fields, text) => send({ level: 'debug', fields, text }),
  info: (fields, text) => send({ level: 'info', fields, text }),
  warn: (fields, text) => send({ level: 'warn', fields, text }),
};
const hosts = {
  patternsOn: (member: string) => known.patterns.get(member),
  admitting: () => known.neutral,
  subscribe: (listener: () => void): (() => void) => {
    listeners.add(listener);
    return () => listeners.delete(listener);
  },
};
const lookups = new Map<number, (found: unknown) => void>();
let lastLookupId = 0;

async function lookUp<Answer>(lookup: Lookup): Promise<Answer> {
  const lookupId = ++lastLookupId;
  send({ lookupId, lookup });
  const found = await new Promise((resolve) => lookups.set(lookupId, resolve));
  lookups.delete(lookupId);
  if (found === null) throw new Error(`${lookup.member} does not answer`);
  return found as Answer;
}

const shared: Omit<ProxyOptions, 'listen' | 'kind'> = {
  ...{ routes, hosts, log },
  // The passwords of all other accounts are known by their hashes only.
  accounts: {
    passwordOf: async (user) => (user === application.user ? application.password : null),
    authority: async () => await readFile(mysqlTlsPaths(config.tls).caFile, 'utf8'),
  },
  sessions: {
    locate: (member, locate) => lookUp({ member, locate }),
    inspect: (member, inspect) => lookUp({ member, inspect }),
  },
  disconnections: { record: (_by, reason, sessions) => send({ reason, sessions }), flush() {} },
};
const primary = createProxy({ ...shared, listen: config.listen.primaryProxy, kind: 'primary' });
const replicas = createProxy({ ...shared, listen: config.listen.replicasProxy, kind: 'replicas' });
const relay = await startRelay({ config, hosts, log });
await Promise.all([primary.start(), replicas.start()]);

async function execute(order: Order, id: number): Promise<void> {
  if (order === 'drain') await Promise.all([primary.drain(DRAIN_MS), replicas.drain(DRAIN_MS)]);
  if (order === 'close') await Promise.all([primary.close(), replicas.close(), relay.close()]);
  send({ id, counters: { primary: primary.counters(), replicas: replicas.counters() } });
}

parentPort?.on('message', (message: ToThread) => {
  if ('route' in message) routes.set(message.route);
  else if ('application' in message) ({ application } = message);
  else if ('found' in message) lookups.get(message.lookupId)?.(message.found);
  else if ('order' in message) void execute(message.order, message.id);
  else {
    known = message.hosts;
    for (const listener of [...listeners]) listener();
  }
});

/** Connects other proxies to this member's mysqld from an address that only `%` accounts admit. */
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { NEUTRAL_ADDRESS, RELAY_PORT } from '@radondb/api/proxy';
import type { Backend, HostRestrictions } from '@radondb/proxy';
import {
  clientOf,
  DialLimiter,
  LISTENER,
  Link,
  PROXY_DEFAULTS,
  Seeker,
  watchUnreachableClients,
} from '@radondb/proxy';
import {
  ER_HOST_NOT_PRIVILEGED,
  ER_SERVER_SHUTDOWN,
  initialErrorPacket,
  reset,
} from '@radondb/proxy/protocol';
import { codeOf, type EventLog } from '@radondb/runtime';
import type { AgentConfig } from '../../config/agent-config.ts';
import { outgoingAddress } from '../../config/local-address.ts';

/**
 * mysqld closes after COM_QUIT, and must be the first to. A socket with a chosen source address
 * keeps its port from every other connection of the pod while it is in TIME_WAIT, so a few hundred
 * short connections a second would leave no port for raft and replication.
 */
const END_DELAY_MS = 250;

export interface RelayOptions {
  readonly config: Pick<AgentConfig, 'member' | 'listen'>;
  readonly hosts: Pick<HostRestrictions, 'admitting' | 'subscribe'>;
  readonly log: EventLog;
}

/** Resolves when it listens. The proxy at the other end follows the route, so this does not. */
export async function startRelay(options: RelayOptions): Promise<{ close(): Promise<void> }> {
  const { config, hosts, log } = options;
  const { member, listen } = config;
  const backend: Backend = {
    ...{ member, role: 'primary', epoch: 0, from: NEUTRAL_ADDRESS, port: listen.mysql.port },
    host: outgoingAddress(listen.mysql).localAddress ?? '127.0.0.1',
  };
  const limiter = new DialLimiter();
  const clients = new Set<Socket>();
  const cutAll = (): void => {
    for (const client of clients) reset(client);
  };
  const server = createServer(LISTENER, (client) => {
    clients.add(client);
    client.once('close', () => clients.delete(client));
    const refuse = (code: number, why: string): void => {
      client.end(initialErrorPacket(code, why), () => client.destroy());
    };
    const seeker = new Seeker({
      ...{ client, limiter, deadlineMs: PROXY_DEFAULTS.waitMs },
      choose: () => backend,
      wanted: () => true,
      found: (_backend, server) => new Link({ client, server, endDelayMs: END_DELAY_MS }),
      gaveUp: () => refuse(ER_SERVER_SHUTDOWN, `${member} does not accept connections`),
      left: () => {},
    });
    const [pattern] = hosts.admitting(NEUTRAL_ADDRESS) ?? [];
    if (pattern === undefined) return seeker.start();
    seeker.dispose();
    refuse(
      ER_HOST_NOT_PRIVILEGED,
      `The proxy cannot enforce host restrictions for your address, because the account host '${pattern}' includes ${NEUTRAL_ADDRESS}. Narrow that host, or connect without the proxy`,
    );
  });
  await once(
    server.listen({ host: listen.primaryProxy.host, port: RELAY_PORT, backlog: 4_096 }),
    'listening',
  ).catch((error: unknown) => {
    if (codeOf(error) !== 'EADDRINUSE') throw error;
    // Earlier releases left this port to sidecars, and the database must start without the relay.
    log.warn(
      { error },
      `cannot start the relay because port ${RELAY_PORT} is in use; move the sidecar to another port and restart`,
    );
  });
  server.on('error', (error) => log.warn({ error }, 'relay cannot accept connections'));
  const unsubscribe = hosts.subscribe(() => {
    if (hosts.admitting(NEUTRAL_ADDRESS)?.length) cutAll();
  });
  const stopWatching = watchUnreachableClients(RELAY_PORT, (unreachable) => {
    for (const client of clients) if (unreachable.has(clientOf(client))) reset(client);
  });
  return {
    close: async () => {
      stopWatching();
      unsubscribe();
      cutAll();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

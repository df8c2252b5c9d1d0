/** Calls the other members by name, at their current addresses. */

import type { PeerClient } from '@radondb/agent-client';
import { endpointsFor } from '@radondb/api/agent-protocol';
import type { AgentConfig, PeerConfig } from '../../config/agent-config.ts';
import type { Peers } from '../ports.ts';

/** A call rejects, and never throws, when the member has left the configuration. */
export function peersOf(config: Pick<AgentConfig, 'peers'>, client: PeerClient): Peers {
  const methods = endpointsFor('member').map((endpoint) => [
    endpoint,
    async (member: string, ...rest: unknown[]): Promise<unknown> =>
      await Reflect.apply(client[endpoint], client, [peerNamed(config, member), ...rest]),
  ]);
  return Object.fromEntries(methods);
}

export function peerNamed(config: Pick<AgentConfig, 'peers'>, member: string): PeerConfig {
  const peer = config.peers.find(({ name }) => name === member);
  if (peer === undefined) throw new Error(`the configuration has no member ${member}`);
  return peer;
}

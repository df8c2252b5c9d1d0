/** The other members by name, wherever they are now. */
import type { AgentConfig, PeerConfig } from '../config/agent-config.ts';
import type { Peers } from '../ports.ts';
import type { PeerClient } from './peer-client.ts';

/** Every call rejects, and none throws, when the configuration does not name the member any more: it may have left since the caller looked. */
export function peersOf(
  config: Pick<AgentConfig, 'peers'>,
  client: Pick<PeerClient, keyof Peers>,
): Peers {
  const endpoint = (name: string): PeerConfig => {
    const peer = config.peers.find((p) => p.name === name);
    if (peer === undefined) throw new Error(`the configuration names no member ${name}`);
    return peer;
  };
  return {
    promise: async (member, request, options) =>
      await client.promise(endpoint(member), request, options),
    health: async (member, health) =>
      await client.health(endpoint(member), health, { timeoutMs: 1_000 }),
    mark: async (member, epoch, options) => await client.mark(endpoint(member), epoch, options),
    status: async (member, options) => await client.status(endpoint(member), options),
    silence: async (member, request, options) =>
      await client.silence(endpoint(member), request, options),
    applied: async (member, request) => await client.applied(endpoint(member), request),
    switchover: async (member, request, options) =>
      await client.switchover(endpoint(member), request, options),
  };
}

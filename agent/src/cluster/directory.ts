/** Who is or may become a member, and how its peers reach it: what this agent was told at its start, and what the cluster log says since. */
import type { AgentConfig, PeerConfig } from '../config/agent-config.ts';
import type { MemberAddress } from '../core/cluster-log.ts';
import type { Cluster } from './cluster.ts';

/**
 * The configuration with living `peers`: nobody has to restart for a new member. What the agent was told wins for addresses: where there
 * is no cluster DNS only the agent knows them.
 */
export function withDirectory(config: AgentConfig, cluster: Cluster): AgentConfig {
  const told = config.peers;
  let seen: readonly MemberAddress[] | null = null;
  let peers = told;
  return Object.defineProperty({ ...config }, 'peers', {
    enumerable: true,
    get: (): readonly PeerConfig[] => {
      const directory = cluster.state.settings?.directory ?? null;
      if (directory !== seen) {
        seen = directory;
        peers = merged(config, directory ?? []);
      }
      return peers;
    },
  });
}

/** A cluster that begins anew with this member's data has no other voter at first: whoever else is wanted joins. */
export function foundingAlone(config: AgentConfig): AgentConfig {
  const peers = config.peers.filter((p) => p.name === config.member);
  return { ...config, bootstrap: true, peers };
}

function merged(config: AgentConfig, directory: readonly MemberAddress[]): readonly PeerConfig[] {
  const known = new Set(config.peers.map((p) => p.name));
  const added = directory
    .filter((m) => !known.has(m.name))
    .map((m) => ({ ...m, host: config.addresses?.[m.name] ?? m.host, priority: 0 }));
  return [...config.peers, ...added];
}

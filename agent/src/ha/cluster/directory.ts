/** The current and future members and their addresses, from the configuration and the log. */
import type { AgentConfig, PeerConfig } from '../../config/agent-config.ts';
import type { MemberAddress } from '../core/cluster-log.ts';
import type { Cluster } from './cluster.ts';

/**
 * Returns a configuration whose `peers` follow the cluster log, so that adding a member needs no
 * restart. Configured addresses take precedence, because without cluster DNS only they work.
 */
export function withDirectory(config: AgentConfig, cluster: Cluster): AgentConfig {
  const configured = config.peers;
  let seen: readonly MemberAddress[] | null = null;
  let peers = configured;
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

/** A cluster that is recovered from this member's data starts with one voter. The others join. */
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

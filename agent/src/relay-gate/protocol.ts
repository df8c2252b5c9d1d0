/** What the agent and the thread of the relay log gate exchange, in messages and on disk. */

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** A local port and the only source that it leads to. */
export interface GateRoute {
  readonly port: number;
  readonly source: Address;
}

export interface GateSettings {
  readonly dataFolder: string;
  /** The loopback address to listen on. */
  readonly host: string;
  /** The address to connect from. By default, the system chooses it. */
  readonly localAddress?: string;
}

export type GateCommand =
  /** Answers with the port for the source. `port` is preferred if it is free. */
  | { readonly do: 'listen'; readonly source: Address; readonly port: number }
  /** Closes all connections, and then accepts them only on this port, or on none. */
  | { readonly do: 'admit'; readonly port: number | null }
  | { readonly do: 'sync' };

/** In the data directory. While it exists, the newest relay log may have an unsynced tail. */
export const CHECKPOINT_FILE = 'radondb-relay-gate.json';

export interface Checkpoint {
  /** At least `bytes` of the relay log with this identity are on the disk. */
  readonly synced?: { readonly identity: string; readonly bytes: number } | undefined;
  /** With the same port after a restart, mysqld keeps the relay log of a stopped applier. */
  readonly route?: GateRoute | undefined;
}

/** mysqld reuses the names of relay logs, and file systems reuse inode numbers. */
export function identityOf(name: string, file: { ino: bigint; birthtimeNs: bigint }): string {
  return `${name} ${file.ino} ${file.birthtimeNs}`;
}

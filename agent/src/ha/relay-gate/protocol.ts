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

export type GateMessage =
  | { readonly id: number; readonly port: number }
  /** Null: the source has accepted a connection. */
  | { readonly connectionError: string | null };

/** In the data directory. It exists from the start of a gate until the next start of mysqld. */
export const CHECKPOINT_FILE = 'radondb-relay-gate.json';

export interface Checkpoint {
  /** At least `bytes` of the relay log with this identity are on the disk. */
  readonly synced?: { readonly identity: string; readonly bytes: number } | undefined;
  /** All relay logs are on the disk, after a clean shutdown or a repair. */
  readonly isComplete?: true;
  /** With the same port after a restart, mysqld keeps the relay log of a stopped applier. */
  readonly route?: GateRoute | undefined;
}

/** A checkpoint fills one sector, so it is overwritten in place and needs no free space. */
export function checkpointText(checkpoint: Checkpoint): string {
  return JSON.stringify(checkpoint).padEnd(512);
}

/** The magic number of a relay log, and the time at which it was created. */
export const HEAD_BYTES = 8;

/** mysqld reuses the names of relay logs. Unlike an inode number, the head survives a copy. */
export function identityOf(name: string, head: Buffer): string {
  return `${name} ${head.toString('hex', 0, HEAD_BYTES)}`;
}

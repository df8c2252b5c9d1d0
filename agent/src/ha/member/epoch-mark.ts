import type { MysqldServer } from '../ports.ts';

/** Records that something is true in one epoch, for one start (`generation`) of mysqld. */
export interface EpochMark {
  readonly epoch: number;
  readonly generation: number;
}

/** Returns the epoch of the mark, or null if the mysqld that it was made for has exited. */
export function liveEpoch(
  mark: EpochMark | null,
  server: Pick<MysqldServer, 'state' | 'generation'>,
): number | null {
  return server.state === 'up' && mark?.generation === server.generation ? mark.epoch : null;
}

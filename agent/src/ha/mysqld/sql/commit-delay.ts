/** Raises `binlog_group_commit_sync_delay` above its configured value, and restores it. */

import { Turn } from '@radondb/runtime';
import type { GroupCommit, MysqldServer } from '../../ports.ts';

export class CommitDelay {
  readonly #turn = new Turn();
  /** Null until the first change, and stale after a restart of mysqld, which undoes all changes. */
  #changed: {
    readonly generation: number;
    readonly configured: GroupCommit;
    /** Null: a statement failed, so the server may have either value. */
    current: GroupCommit | null;
  } | null = null;

  /**
   * Calls take effect in order.
   * @param delayMs added to the configured delay; zero restores the configured values
   * @param seen a recent reading of the running server
   */
  async set(server: MysqldServer, delayMs: number, seen: GroupCommit | undefined): Promise<void> {
    const { generation } = server;
    if (this.#changed?.generation !== generation) {
      if (delayMs === 0 || seen === undefined) return;
      this.#changed = { generation, configured: seen, current: seen };
    }
    const changed = this.#changed;
    const wanted = withDelay(changed.configured, delayMs);
    await this.#turn.take(async () => {
      if (server.state !== 'up' || server.generation !== generation) return;
      // A statement that timed out can still take effect after a later one, so `seen` counts too.
      if (isSame(changed.current, wanted) && isSame(seen ?? wanted, wanted)) return;
      changed.current = null;
      await server.sql.setGlobals([
        setting('binlog_group_commit_sync_delay', wanted.delayUs),
        setting('binlog_group_commit_sync_no_delay_count', wanted.noDelayCount),
      ]);
      changed.current = wanted;
    });
  }
}

const MAX_DELAY_US = 1_000_000;

function withDelay(configured: GroupCommit, delayMs: number): GroupCommit {
  if (delayMs === 0) return configured;
  const delayUs = Math.min(MAX_DELAY_US, configured.delayUs + Math.round(delayMs * 1_000));
  // With a count, the server would skip the delay exactly when many clients are writing.
  return { delayUs, noDelayCount: 0 };
}

function isSame(a: GroupCommit | null, b: GroupCommit): boolean {
  return a?.delayUs === b.delayUs && a.noDelayCount === b.noDelayCount;
}

function setting(name: string, value: number) {
  return { name, value: { kind: 'number' as const, text: String(value) } };
}

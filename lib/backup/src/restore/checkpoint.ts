/**
 * A checkpoint says that a folder holds a whole backup on which nothing but the replay of one plan
 * has run. InnoDB commits each transaction together with its GTID, so the recovered
 * `gtid_executed` is the position from which that replay continues. A statement that fails can use
 * up its GTID, so those whose results have not been seen are recorded too.
 */
import { join } from 'node:path';
import { type GtidSet, intersectGtids, isEmptyGtids, parseGtidSet } from '@radondb/api/gtid';
import { readText, removeDurably, syncTree, writeFileDurably } from '@radondb/runtime/files';
import type { ReplayServer } from './applier.ts';
import { RestoreError } from './errors.ts';
import type { RestorePlan } from './plan.ts';

const FILE = 'replay-checkpoint.json';
const UNCHECKED_FILE = 'replay-checkpoint.unchecked';
const OTHER_ENGINES = `SELECT 1 FROM information_schema.TABLES WHERE ENGINE <> 'InnoDB'
  AND TABLE_SCHEMA NOT IN ('mysql', 'performance_schema', 'information_schema') LIMIT 1`;

export class Checkpoint {
  readonly #folder: string;
  readonly #file: string;
  readonly #text: string;

  constructor(
    folder: string,
    { backup, point }: Pick<RestorePlan, 'backup' | 'point'>,
    ignoreConflicts: boolean,
  ) {
    const target = { ...point, ...('gtid' in point && { gtid: String(point.gtid) }) };
    this.#folder = folder;
    this.#file = join(folder, FILE);
    this.#text = JSON.stringify([backup.timeline, backup.id, target, ignoreConflicts]);
  }

  async exists(): Promise<boolean> {
    return (await readText(this.#file)) === this.#text;
  }

  async create(): Promise<void> {
    await syncTree(this.#folder);
    await writeFileDurably(this.#file, this.#text);
  }

  /** It also removes the checkpoint of another plan. */
  async remove(): Promise<void> {
    await removeDurably(this.#file);
    await removeDurably(join(this.#folder, UNCHECKED_FILE));
  }

  async recordUnchecked(statements: GtidSet): Promise<void> {
    await writeFileDurably(join(this.#folder, UNCHECKED_FILE), String(statements));
  }

  /** @throws RestoreError if a statement in `executed` may have failed */
  async requireChecked(executed: GtidSet): Promise<void> {
    const unchecked = parseGtidSet((await readText(join(this.#folder, UNCHECKED_FILE))) ?? '');
    const doubtful = intersectGtids(unchecked, executed);
    if (isEmptyGtids(doubtful)) return;
    throw new RestoreError(
      'ReplayFailed',
      `The replay was interrupted before it had checked ${doubtful}`,
    );
  }
}

/** Other engines can keep a part of a transaction whose GTID was not committed. */
export async function requireCrashSafe(server: ReplayServer): Promise<void> {
  if ((await server.rows(OTHER_ENGINES)).length === 0) return;
  throw new RestoreError('ReplayFailed', 'Only a replay of InnoDB tables can be resumed');
}

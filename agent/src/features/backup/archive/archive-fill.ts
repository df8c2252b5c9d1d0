/** On a replica: archives the transactions that the primary has no binlog of, as after a clone. */
import { setTimeout as delay } from 'node:timers/promises';
import { intersectGtids, isEmptyGtids, parseGtidSet, subtractGtids } from '@radondb/api/gtid';
import type { ArchiverInput, HoleMessage } from '@radondb/backup/archiver';
import { currentPrimaryTerm } from '../../../ha/core/cluster-log.ts';
import { primaryArchive } from '../../../tasks/primary-archive.ts';
import type { BackgroundTask, TaskContext } from '../../../tasks/task.ts';
import { startWorker } from '../../../workers/start-worker.ts';
import { archiverInput } from './archive-input.ts';

const INTERVAL_MS = 5_000;
/** The primary reads the store at least once a minute, and then no longer asks. */
const REPEAT_MS = 120_000;

export const archiveFill: BackgroundTask = {
  name: 'archive-fill',
  runsOn: 'replica',
  async run(signal, context) {
    const { clock, log } = context;
    const input = archiverInput(context);
    if (input === null) return;
    let filled = { wanted: '', atMs: 0 };
    while (!signal.aborted) {
      // Members ask at different times, so that usually only one of them uploads.
      await delay(INTERVAL_MS * (0.5 + Math.random()), undefined, { signal });
      const hole = await holeOf(context, signal);
      if (hole === null) continue;
      if (hole.wanted === filled.wanted && clock.monotonicMs() - filled.atMs < REPEAT_MS) continue;
      log.info({ gtids: hole.wanted }, 'filling a gap in the binlog archive');
      await startWorker('archiver', { ...input, start: hole } satisfies ArchiverInput, { signal })
        .done;
      filled = { wanted: hole.wanted, atMs: clock.monotonicMs() };
    }
  },
};

/** What the archive lacks, the primary cannot supply, and this member can. */
async function holeOf(context: TaskContext, signal: AbortSignal): Promise<HoleMessage | null> {
  const { view } = context;
  const own = view.observation();
  const within = view.health(currentPrimaryTerm(view.cluster())?.primary ?? '')?.health.purged;
  if (own === null || within === undefined) return null;
  const supply = intersectGtids(subtractGtids(own.executed, own.purged), parseGtidSet(within));
  if (isEmptyGtids(supply)) return null;
  // The primary names only settled transactions as missing (B1).
  const missing = parseGtidSet((await primaryArchive(context, signal))?.missing ?? '');
  const wanted = intersectGtids(missing, supply);
  return isEmptyGtids(wanted)
    ? null
    : { wanted: String(wanted), purged: String(own.purged), within };
}

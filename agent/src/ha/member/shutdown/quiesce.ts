import type { MemberContext } from '../context.ts';
import { recordLastWatermark, retryLastWatermark } from '../primary/watermark.ts';
import {
  ATTEMPT_MS,
  disconnectPatiently,
  LONGEST_MS,
  waitForProgress,
} from '../switchover/wait-for-progress.ts';

/**
 * Disconnects clients and stops writes. Returns false if a commit may be in doubt.
 * @param delaysFailover whether another member could accept writes as soon as this one is killed
 */
export async function quiescePrimary(
  context: MemberContext,
  delaysFailover: boolean,
): Promise<boolean> {
  const { server, observed } = context;
  if (server.state !== 'up') return false;
  try {
    await disconnectPatiently(context, 'Shutdown');
    await recordLastWatermark(context);
    // A slow sync or a rollback ends by itself, but an acknowledgement may never arrive.
    const wait = async (isDone: () => Promise<boolean>): Promise<boolean> => {
      if (await waitForProgress(context, { isDone })) return true;
      if (delaysFailover || observed.observation?.semiSync.waitSessions !== 0) return false;
      return await waitForProgress(context, { isDone, stalledMs: LONGEST_MS });
    };
    if (!(await wait(() => server.sql.isQuiet()))) return false;
    const isDenied = await wait(() => server.sql.denyWrites(ATTEMPT_MS));
    // Include the commits that have finished since the first call.
    await recordLastWatermark(context);
    return isDenied;
  } catch {
    await retryLastWatermark(context);
    return false;
  }
}

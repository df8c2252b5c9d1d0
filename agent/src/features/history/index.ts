/** Records and serves the load history. */

import { Turn } from '@radondb/runtime';
import type { Feature } from '../../feature.ts';
import { historyFolder, readHistoryFiles } from './files.ts';
import { recordHistory } from './record-history.ts';

export const history: Feature = {
  tasks: [recordHistory],
  create({ context: { config } }) {
    // On a stalled disk, readers must not occupy the threads that raft needs for its own files.
    const reading = new Turn();
    return {
      handlers: {
        history: (request, { signal }) =>
          reading.take(async () => {
            signal.throwIfAborted();
            const answer = await readHistoryFiles(historyFolder(config.directory), request);
            return { ...answer, isOff: config.noHistory === true };
          }),
      },
    };
  },
};

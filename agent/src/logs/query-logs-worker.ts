import { setPriority } from 'node:os';
import { MYSQLD_NICENESS } from '../mysqld/mysqld-process.ts';
import type { WorkerMain } from '../workers/worker-side.ts';
import { type QueryLogsRequest, readQueryLogs } from './query-logs.ts';

export const main: WorkerMain<QueryLogsRequest> = async (request, context) => {
  try {
    setPriority(MYSQLD_NICENESS);
  } catch {
    // The process has a lower priority already.
  }
  await readQueryLogs(request, (batch) => context.send(batch), context.signal);
};

import type { WorkerMain } from '@radondb/runtime/worker';
import { type QueryLogsRequest, readQueryLogs } from './query-logs.ts';

export const main: WorkerMain<QueryLogsRequest> = async (request, context) => {
  await readQueryLogs(request, (batch) => context.send(batch), context.signal);
};

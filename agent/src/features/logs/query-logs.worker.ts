import type { WorkerMain } from '@radondb/runtime/worker';
import type { AuditedAccounts } from './account-audit.ts';
import { type QueryLogsRequest, readQueryLogs } from './query-logs.ts';

export const main: WorkerMain<QueryLogsRequest> = async (request, context) => {
  // The agent answers each message, and only one is outstanding.
  let answer = (_accounts: AuditedAccounts | null): void => {};
  context.onMessage<AuditedAccounts | null>((accounts) => answer(accounts));
  const call = (message: unknown) =>
    new Promise<AuditedAccounts | null>((resolve) => {
      answer = resolve;
      context.send(message);
    });
  await readQueryLogs(request, call, context.signal, call);
};

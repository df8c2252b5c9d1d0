/** Runs `spec.initSql` on the client port, so the fence applies to it as to any application. */
import { Sessions } from '@radondb/mysql/client';
import { quoteName } from '@radondb/mysql/sql';
import type { WorkerMain } from '@radondb/runtime/worker';
import type { AgentCredentials } from '../../config/agent-config.ts';
import { runScript } from './run-script.ts';

export interface InitSqlInput {
  readonly host: string;
  readonly port: number;
  readonly account: AgentCredentials['application'];
  readonly file: Uint8Array;
  readonly hidesErrors: boolean;
}

const DAY_MS = 86_400_000;

export const main: WorkerMain<InitSqlInput> = async (input, { signal }) => {
  const { host, port, account, file, hidesErrors } = input;
  const { user, password, database } = account;
  // The server is this member's own, and may require TLS.
  using sessions = new Sessions(
    { host, port, user, password, ssl: { rejectUnauthorized: false } },
    'SET NAMES utf8mb4',
  );
  await sessions.use({ what: 'MySQL', deadlineMs: DAY_MS, signal }, async (session) => {
    // An interrupted script may have dropped it.
    if (database !== null) await session.execute(`USE ${quoteName(database)}`).catch(() => {});
    await runScript(session, file, hidesErrors);
  });
};

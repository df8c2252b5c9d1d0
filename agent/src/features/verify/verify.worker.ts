/** Compares one member after the other with the source, in a process of its own. */
import type { MemberResult, TableProgress } from '@radondb/api/agent-protocol';
import type { ServerLogin } from '@radondb/mysql/client';
import { compareServers } from '@radondb/mysql/rows';
import type { Named } from '@radondb/mysql/sql';
import type { WorkerContext } from '@radondb/runtime/worker';

export interface VerifyInput {
  readonly source: ServerLogin;
  readonly targets: readonly { readonly member: string; readonly login: ServerLogin }[];
  readonly load: number;
  readonly only: readonly Named[] | undefined;
}

export interface VerifyProgress extends Pick<TableProgress, 'percent' | 'secondsLeft'> {
  readonly member: string;
}

/** A statement holds a metadata lock, for which DDL would wait, and clients behind that DDL. */
const MAX_STATEMENT_MS = 5_000;
/** Enough for a restart of the replica. */
const RETRY_SECONDS = 60;
/** Beyond this, `load` applies to an idle cluster too, whose disks may be shared with others. */
const IDLE_WORK_MS = 30_000;
const ERROR_LENGTH = 200;

export async function main(
  { source, targets, load, only }: VerifyInput,
  { signal, send }: WorkerContext,
): Promise<MemberResult[]> {
  const results: MemberResult[] = [];
  const options = {
    signal,
    load,
    only,
    idleWorkMs: IDLE_WORK_MS,
    threads: 1,
    ignoresJsonTypes: true,
    maxStatementMs: MAX_STATEMENT_MS,
    retrySeconds: RETRY_SECONDS,
  };
  for (const { member, login: target } of targets) {
    const onProgress = ({ percent, secondsLeft }: Omit<VerifyProgress, 'member'>): void =>
      send({ member, percent, secondsLeft } satisfies VerifyProgress);
    onProgress({ percent: 0, secondsLeft: null });
    try {
      const comparison = await compareServers({ source, target }, { ...options, onProgress });
      // The report is read often, and a GTID set can be long.
      results.push({ member, comparison: { ...comparison, gtids: null } });
    } catch (error) {
      signal.throwIfAborted();
      results.push({ member, error: (error as Error).message.slice(0, ERROR_LENGTH) });
    }
  }
  return results;
}

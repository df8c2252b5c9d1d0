/** Compares the members with the source in a process of its own, and continues after a failure. */
import type { MemberResult, TableProgress } from '@radondb/api/agent-protocol';
import { type ServerLogin, SqlError } from '@radondb/mysql/client';
import { compareReplicas, isTemporary, type Position, readWhenReady } from '@radondb/mysql/rows';
import type { Named } from '@radondb/mysql/sql';
import type { WorkerContext } from '@radondb/runtime/worker';

type Server = { readonly member: string; readonly login: ServerLogin };

export interface Checkpoint {
  /** The `ORIGIN` of each member that has been compared up to `position`. */
  readonly origins: Readonly<Record<string, string>>;
  readonly position?: Position;
}

export interface VerifyInput {
  readonly source: Server;
  readonly targets: readonly Server[];
  readonly load: number;
  readonly only?: readonly Named[] | undefined;
  readonly checkpoint?: Checkpoint | undefined;
}

export interface VerifyProgress extends Pick<TableProgress, 'percent' | 'secondsLeft'> {
  readonly member: string;
  readonly checkpoint: Checkpoint;
}

/** A statement holds a metadata lock, for which DDL would wait, and clients behind that DDL. */
const MAX_STATEMENT_MS = 5_000;
/** A rebuild changes it. Unlike `server_uuid`, it stays through a rewind and any restart. */
const ORIGIN = 'SELECT BEGIN_TIME FROM performance_schema.clone_status';
/** How long a member that has taken part so far may restart or lag. */
const WAIT_SECONDS = 600;
/** The comparison itself may be what stops a server, as with a damaged page. */
const MAX_LOST_CONNECTIONS = 10;
const ERROR_LENGTH = 200;

export async function main(
  input: VerifyInput,
  { signal, send }: WorkerContext,
): Promise<MemberResult[]> {
  const { source, load, only } = input;
  let checkpoint = input.checkpoint ?? { origins: {} };
  for (let losses = 0; ;) {
    const { origins, errors } = await reach(input, checkpoint, signal);
    const targets = input.targets.filter(({ member }) => member in origins);
    if (targets.length === 0) return errors;
    const isValid = Object.entries(origins).every(([name, it]) => checkpoint.origins[name] === it);
    checkpoint = { ...(isValid && checkpoint), origins };
    const member = targets.map((it) => it.member).join(', ');
    const logins = targets.map(({ login }) => login);
    try {
      const comparisons = await compareReplicas(source.login, logins, {
        ...{ signal, load, only, threads: 1, maxStatementMs: MAX_STATEMENT_MS, usesIdleTime: true },
        ...{ ignoresJsonTypes: true, separatesGenerated: true, from: checkpoint.position },
        onPosition(position) {
          checkpoint = { origins, position };
        },
        onProgress: ({ percent, secondsLeft }) =>
          send({ member, percent, secondsLeft, checkpoint } satisfies VerifyProgress),
      });
      // The report is read often, and a GTID set can be long.
      const results = comparisons.map((it, at) => ({
        member: targets[at]?.member ?? '',
        comparison: { ...it, gtids: null },
      }));
      return [...results, ...errors];
    } catch (error) {
      signal.throwIfAborted();
      if (error instanceof SqlError) losses += 1;
      if (!isTemporary(error) || losses === MAX_LOST_CONNECTIONS) throw error;
    }
  }
}

/** Finds the targets that answer and have caught up. It waits for those of the checkpoint. */
async function reach({ source, targets }: VerifyInput, saved: Checkpoint, signal: AbortSignal) {
  const origins: Record<string, string> = {};
  const errors: MemberResult[] = [];
  for (const { member, login } of targets) {
    const options = { signal, retrySeconds: member in saved.origins ? WAIT_SECONDS : 0 };
    await readWhenReady({ source: source.login, target: login }, ORIGIN, options).then(
      (read) => Object.assign(origins, { [source.member]: read.source, [member]: read.target }),
      (error: Error) => errors.push({ member, error: error.message.slice(0, ERROR_LENGTH) }),
    );
  }
  signal.throwIfAborted();
  return { origins, errors };
}

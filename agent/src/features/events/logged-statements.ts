/** Reads the most recent CREATE EVENT and ALTER EVENT statements from the local binary log. */
import { stat } from 'node:fs/promises';
import {
  BINLOG_INDEX,
  EVENT_TYPE,
  queryLayout,
  readEvents,
  readLogIndex,
} from '@radondb/mysql/binlog';
import { isMissing } from '@radondb/runtime/files';
import { type EventStatement, parseEventStatement } from './event-statement.ts';

export interface LoggedStatement extends EventStatement {
  /** When it started on the primary, in Unix seconds. */
  readonly at: number;
}

/** The statements that matter ran in the last seconds of the previous primary. */
const MAX_BYTES = 512 * 1024 * 1024;
/** BEGIN and COMMIT, which are nearly all statements in a row-based log, are shorter. */
const SHORTEST_STATEMENT = 'ALTER EVENT e'.length;

/** Yields the statements of one file at a time. Files and statements come newest first. */
export async function* loggedStatements(
  dataFolder: string,
  signal: AbortSignal,
): AsyncGenerator<readonly LoggedStatement[]> {
  let bytes = 0;
  for (const file of (await readLogIndex(dataFolder, BINLOG_INDEX)).toReversed()) {
    if (bytes > MAX_BYTES) return;
    const found: LoggedStatement[] = [];
    try {
      bytes += (await stat(file)).size;
      await readEvents(file, ({ type, body, timestamp }) => {
        const statement = type === EVENT_TYPE.QUERY ? statementOf(body) : null;
        if (statement !== null) found.push({ ...statement, at: timestamp });
        return !signal.aborted;
      });
    } catch (error) {
      // The file has just been purged, and so have the older ones.
      if (isMissing(error)) return;
      throw error;
    }
    signal.throwIfAborted();
    yield found.toReversed();
  }
}

function statementOf(body: Buffer): EventStatement | null {
  const { schemaStart, statementStart } = queryLayout(body);
  if (body.length - statementStart < SHORTEST_STATEMENT) return null;
  const schema = body.toString('utf8', schemaStart, statementStart - 1);
  return parseEventStatement(body.toString('utf8', statementStart), schema);
}

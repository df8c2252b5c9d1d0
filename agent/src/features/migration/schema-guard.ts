/** Keeps the lead's replication within the schemas that were copied. */

import type { MigrationProblem } from '@radondb/api/agent-protocol';
import { type SchemaSelection, selectionKey } from '@radondb/api/v1';
import { readCopiedSelection } from '@radondb/migration/accounts';
import type { WriteSession } from '@radondb/mysql/accounts';
import { quote } from '@radondb/mysql/client';
import type { Needs } from '../../ha/member/context.ts';
import type { MysqlObservation } from '../../ha/ports.ts';
import { classifyApplierFailure } from './source/channel-filter.ts';
import { CrossingStatements } from './source/crossing-statements.ts';
import { START_AGAIN } from './source/problems.ts';

const STATEMENTS_MS = 10_000;
/** Error 3030 is that of workers that waited to commit behind the one that failed. */
const FAILURE = `SELECT APPLYING_TRANSACTION AS gtid, LAST_ERROR_NUMBER AS errno, LAST_ERROR_MESSAGE AS message
  FROM performance_schema.replication_applier_status_by_worker WHERE LAST_ERROR_NUMBER NOT IN (0, 3030)`;

type InTurn = <T>(work: () => Promise<T>) => Promise<T>;

export class SchemaGuard {
  readonly #context: Needs<'log' | 'server'>;
  readonly #inTurn: InTurn;
  readonly #crossings = new CrossingStatements();
  #copied: string | null = null;

  constructor(context: Needs<'log' | 'server'>, inTurn: InTurn) {
    this.#context = context;
    this.#inTurn = inTurn;
  }

  /** Whether a table has been moved into or out of the selected schemas since the last call. */
  async hasCrossed(selection: SchemaSelection | undefined, signal: AbortSignal): Promise<boolean> {
    if (selection === undefined) return false;
    const { server, log } = this.#context;
    const read = (query: string) => server.sql.rows('find renamed tables', query, { signal });
    const hasCrossed = await this.#crossings.hasNew(read, selection);
    if (hasCrossed) log.warn({}, 'a table was moved into or out of the selected schemas');
    return hasCrossed;
  }

  /** @returns `filtered` if the applier had stopped at a statement that it may now pass */
  async check(
    selection: SchemaSelection | undefined,
    seen: Pick<MysqlObservation, 'applierError' | 'applierRunning'>,
    signal: AbortSignal,
  ): Promise<MigrationProblem | 'filtered' | null> {
    const { server, log } = this.#context;
    const use = { what: 'check the migrated schemas', deadlineMs: STATEMENTS_MS, signal };
    this.#copied ??= await server.sql.write(use, readCopiedSelection);
    if (this.#copied !== selectionKey(selection)) return changed(this.#copied);
    if (selection === undefined || seen.applierError === null) return null;
    const filter = (session: WriteSession) => filterFailed(session, selection, seen.applierRunning);
    const failed = await this.#inTurn(() => server.sql.write(use, filter));
    if (failed?.verdict === 'not-renamed') return notRenamed(failed.gtid);
    if (failed?.verdict !== 'filtered') return null;
    log.info({ gtid: failed.gtid }, 'filtered a statement that concerns no migrated schema');
    return 'filtered';
  }
}

/** Does what MySQL's filter does: it keeps the GTID, in an empty transaction. */
export async function filterFailed(
  session: WriteSession,
  selection: SchemaSelection,
  isRunning: boolean,
) {
  const failures = (await session.rows(FAILURE)).map((row) => ({
    gtid: String(row['gtid']),
    verdict: classifyApplierFailure(
      { errno: Number(row['errno']), message: String(row['message']) },
      selection,
    ),
  }));
  const failed = failures.find(({ verdict }) => verdict !== null);
  // A stopping applier still has transactions in progress, so leave this to the next round.
  if (failed?.verdict === 'filtered' && !isRunning)
    for (const statement of [`SET gtid_next=${quote(failed.gtid)}`, 'BEGIN', 'COMMIT'])
      await session.execute(statement);
  return failed;
}

function changed(copied: string): MigrationProblem {
  const before = copied === '' ? 'Remove that field' : `Set it to ${copied.slice(0, 1_000)}`;
  const message = `spec.bootstrap.migrate.schemas has changed since the copy. ${before}, or ${START_AGAIN}.`;
  return { reason: 'SchemasChanged', message };
}

function notRenamed(gtid: string): MigrationProblem {
  const message = `The transaction ${gtid} of the source is a statement that names the schema radondb, such as ALTER TABLE radondb.t. MySQL cannot apply it under the new name. Until the cutover, run DDL on that schema only after USE radondb, with unqualified names. To continue, ${START_AGAIN}.`;
  return { reason: 'StatementNotRenamed', message };
}

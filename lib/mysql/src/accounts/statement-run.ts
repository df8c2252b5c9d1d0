/** Executes the statements of one request, and records those that MySQL rejects. */

import type { AccountProblem, AccountsRequest } from '@radondb/api';
import { MysqlStatementError, quote } from '../client/index.ts';
import { scopeOf } from './desired-grants.ts';
import { isTransient, NobodyAcknowledgesError } from './errors.ts';
import { scopeKey } from './grant-set.ts';
import type { WriteSession } from './observe.ts';
import { renderStatement } from './render.ts';
import { planGrantor } from './restrictions.ts';
import type { Statement } from './types.ts';

/** Unknown schema, column, table or routine. The object may be created later. */
const MISSING_OBJECT_ERRORS = [1049, 1054, 1146, 1305];
const LOCK_WAIT_TIMEOUT = 1205;

export class StatementRun {
  readonly #session: WriteSession;
  readonly #request: AccountsRequest;
  readonly #changes: string[] = [];
  readonly #refused = new Map<string, AccountProblem>();
  /**
   * Accounts and schemas whose remaining statements are skipped after a failure. For example, an
   * account that lacks its partial revokes must not be unlocked.
   */
  readonly #stopped = new Set<string>();

  constructor(session: WriteSession, request: AccountsRequest) {
    this.#session = session;
    this.#request = request;
  }

  /** The executed statements, with secrets masked. */
  get changes(): readonly string[] {
    return [...this.#changes];
  }

  get problems(): readonly AccountProblem[] {
    return [...this.#refused.values()];
  }

  /** Whether every remaining statement has been rejected or must be skipped. */
  isOver(statements: readonly Statement[]): boolean {
    return statements.every((statement) => !this.#shouldRun(statement));
  }

  async execute(statements: readonly Statement[]): Promise<void> {
    for (const statement of statements) {
      if (!this.#shouldRun(statement)) continue;
      await requireAcknowledgers(this.#session);
      try {
        const isGlobal = statement.do === 'grant' && statement.scope.kind === 'global';
        const clause = isGlobal ? await grantorClause(this.#session) : '';
        await this.#session.execute(renderStatement(statement, 'shown') + clause);
        this.#changes.push(renderStatement(statement, 'masked'));
      } catch (error) {
        if (!(await this.#recordBlockers(statement, error))) this.#recordFailure(statement, error);
      }
    }
  }

  #shouldRun(statement: Statement): boolean {
    return (
      !this.#stopped.has(subjectOf(statement)) &&
      !this.#refused.has(renderStatement(statement, 'masked'))
    );
  }

  /** @returns whether other sessions keep a schema from being dropped */
  async #recordBlockers(statement: Statement, error: unknown): Promise<boolean> {
    const isLockWait = error instanceof MysqlStatementError && error.errno === LOCK_WAIT_TIMEOUT;
    if (statement.do !== 'dropSchema' || !isLockWait) return false;
    const rows = await this.#session.rows(`SELECT t.PROCESSLIST_ID AS id,
        CONCAT_WS('@', t.PROCESSLIST_USER, t.PROCESSLIST_HOST) AS account
      FROM performance_schema.threads t WHERE t.PROCESSLIST_ID <> CONNECTION_ID() AND t.THREAD_ID IN (
        SELECT OWNER_THREAD_ID FROM performance_schema.metadata_locks WHERE LOCK_STATUS = 'GRANTED'
          AND (OBJECT_SCHEMA = ${quote(statement.schema)} OR OBJECT_TYPE = 'BACKUP LOCK'))
      ORDER BY t.PROCESSLIST_TIME DESC LIMIT 3`);
    if (rows.length === 0) return false;
    const sessions = rows.map((it) => `session ${it['id']} of ${it['account']}`).join(', ');
    this.#stopped.add(subjectOf(statement));
    this.#refused.set(renderStatement(statement, 'masked'), {
      code: 'WAITING',
      field: 'schema',
      message: `cannot be dropped while it is locked by ${sessions}: end that transaction or session`,
    });
    return true;
  }

  /** Rethrows transient errors, and errors that do not come from MySQL. */
  #recordFailure(statement: Statement, error: unknown): void {
    if (!(error instanceof Error) || !('errno' in error) || typeof error.errno !== 'number')
      throw error;
    if (isTransient(error.errno)) throw error;
    const isGrant = statement.do === 'grant' || statement.do === 'revoke';
    const isWaiting = isGrant && MISSING_OBJECT_ERRORS.includes(error.errno);
    if (!isWaiting) this.#stopped.add(subjectOf(statement));
    this.#refused.set(renderStatement(statement, 'masked'), {
      code: isWaiting ? 'WAITING' : 'FAILED',
      field: this.#fieldOf(statement),
      message: error.message,
    });
  }

  #fieldOf(statement: Statement): string {
    if (statement.do !== 'grant' || this.#request.kind !== 'ensureAccount') return '';
    const key = scopeKey(statement.scope);
    const index = this.#request.grants.findIndex((grant) => scopeKey(scopeOf(grant)) === key);
    return index < 0 ? '' : `grants[${index}]`;
  }
}

/** What to append to a global GRANT. The session must write to the binlog. */
export async function grantorClause(session: WriteSession): Promise<string> {
  const { setup, clause } = await planGrantor(session);
  for (const statement of setup) {
    await session.execute(statement);
    await requireAcknowledgers(session);
  }
  return clause;
}

/**
 * Checks that enough replicas are connected before an account statement is sent. MySQL holds its
 * ACL cache lock while such a statement waits for acknowledgements. That blocks all logins,
 * including that of a reconnecting replica, so the primary would hang until it is killed.
 * @throws NobodyAcknowledgesError
 */
export async function requireAcknowledgers(session: WriteSession): Promise<void> {
  const [row] = await session.rows(ACKNOWLEDGERS);
  const [wanted, connected] = [Number(row?.['wanted']), Number(row?.['connected'] ?? 0)];
  if (Number(row?.['enabled']) === 1 && connected < wanted)
    throw new NobodyAcknowledgesError(connected, wanted);
}

const ACKNOWLEDGERS = `SELECT @@GLOBAL.rpl_semi_sync_source_enabled AS enabled,
  @@GLOBAL.rpl_semi_sync_source_wait_for_replica_count AS wanted,
  (SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Rpl_semi_sync_source_clients') AS connected`;

/** The account or schema that a statement is about. */
function subjectOf(statement: Statement): string {
  if ('account' in statement) return JSON.stringify(statement.account);
  return 'schema' in statement ? `schema ${statement.schema}` : 'claims';
}

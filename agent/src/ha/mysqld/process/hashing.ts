/** Whether a server of this member starts with MD5(), SHA() and SHA1(). */
import { MysqlStatementError } from '@radondb/mysql/client';
import { hasOwnHashFunction, setClassicHashing } from '@radondb/mysql/server';
import type { Logger } from '@radondb/runtime';
import type { AgentConfig } from '../../../config/agent-config.ts';
import { withoutSuperReadOnly } from '../accounts/site-accounts.ts';
import type { MysqldSqlAdapter } from '../sql/mysqld-sql.ts';

/** Call it before clients are admitted. A refusal is logged, and stops no server. */
export async function prepareHashing(
  sql: MysqldSqlAdapter,
  { classicHashing, sites }: AgentConfig,
  log: Logger,
): Promise<void> {
  const rows = (statement: string) => sql.rows('set up classic hashing', statement);
  const session = { rows, execute: rows };
  try {
    const isStandby = sites !== undefined && sites.active !== sites.self;
    const isWanted = classicHashing === true || (isStandby && !(await hasOwnHashFunction(session)));
    if (!(await withoutSuperReadOnly(session, () => setClassicHashing(session, isWanted))))
      log.warn({}, 'the image lacks component_classic_hashing, so MD5() and SHA1() do not work');
  } catch (error) {
    if (!(error instanceof MysqlStatementError)) throw error;
    log.warn({ error: error.message }, 'cannot load or unload component_classic_hashing');
  }
}

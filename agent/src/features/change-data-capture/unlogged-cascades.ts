/** While the binlog endpoint is on, names the tables whose cascaded changes consumers never get. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Finding } from '@radondb/api';
import { escapeControls } from '@radondb/api/logs';
import type { Session } from '@radondb/mysql/client';
import { isUserSchema } from '@radondb/mysql/sql';
import { nameList } from '@radondb/runtime';
import { untilEnabled } from '../../config/until-enabled.ts';
import { pacer } from '../../tasks/pacer.ts';
import type { BackgroundTask } from '../../tasks/task.ts';

const QUERY_MS = 600_000;
/** Reads the data dictionary only and opens no table. */
const CHILDREN = `SELECT CONSTRAINT_SCHEMA AS db, TABLE_NAME AS name
  FROM information_schema.REFERENTIAL_CONSTRAINTS WHERE ${isUserSchema('CONSTRAINT_SCHEMA')}
    AND (DELETE_RULE IN ('CASCADE', 'SET NULL') OR UPDATE_RULE IN ('CASCADE', 'SET NULL'))`;

export const unloggedCascades: BackgroundTask = {
  name: 'unlogged-cascades',
  runsOn: 'primary',
  async run(signal, { sql, clock, config, setFindings }) {
    const use = { what: 'find tables with cascades', deadlineMs: QUERY_MS, signal };
    const pauseAfter = pacer();
    // The first wait leaves the processor to a failover that has just ended.
    for (let tookMs = 0; ;) {
      if (config.binlogEndpoint !== true) setFindings([]);
      await untilEnabled(config, () => config.binlogEndpoint === true, signal);
      await delay(pauseAfter(tookMs), undefined, { signal });
      const beganAtMs = clock.monotonicMs();
      if (config.binlogEndpoint === true) setFindings(await sql.use(use, cascadeFindings));
      tookMs = clock.monotonicMs() - beganAtMs;
    }
  },
};

export async function cascadeFindings(session: Session): Promise<readonly Finding[]> {
  // MySQL 8.4 has only native foreign keys, and lacks the variable.
  const [mode] = await session.rows("SHOW GLOBAL VARIABLES LIKE 'innodb_native_foreign_keys'");
  const rows = mode?.['Value'] === 'OFF' ? [] : await session.rows(CHILDREN);
  const tables = new Set(rows.map((row) => escapeControls(`${row['db']}.${row['name']}`)));
  if (tables.size === 0) return [];
  const message = `MySQL does not log the rows that foreign key cascades change, so binlog consumers keep stale rows of ${nameList([...tables].sort())}. Change those rows in the application, or repeat the cascades at the destination.`;
  return [{ type: 'CascadesNotLogged', status: 'True', reason: 'NativeForeignKeys', message }];
}

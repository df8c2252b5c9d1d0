/**
 * Reports tables without a primary key: a replica scans such a table to apply each change. A table
 * with rows that gains its key is compared between the members.
 */

import { setTimeout as delay } from 'node:timers/promises';
import type { Finding } from '@radondb/api';
import { escapeControls } from '@radondb/api/logs';
import { only, type Session } from '@radondb/mysql/client';
import { isUserSchema } from '@radondb/mysql/sql';
import { nameList } from '@radondb/runtime';
import { pacer } from '../../tasks/pacer.ts';
import type { BackgroundTask } from '../../tasks/task.ts';
import { GainedKeys } from './gained-keys.ts';
import type { Verifier } from './verifier.ts';

/** The counters miss DDL in prepared statements and stored routines. */
const RECHECK_MS = 600_000;
/** A check that times out starts again within a minute, so the limit must suit the largest schema. */
const QUERY_MS = 3_600_000;

/** Counts finished statements that can add or remove a table or its key. */
const DDL_COUNT = `SELECT SUM(COUNT_STAR) AS count
  FROM performance_schema.events_statements_summary_global_by_event_name
  WHERE EVENT_NAME REGEXP '^statement/sql/((create|alter|drop|rename)_(table|index)|drop_db)$'`;

/**
 * Reads the data dictionary only and opens no table. COLUMN_KEY is also PRI for a unique key on NOT
 * NULL columns, which serves as the primary key.
 */
const WITHOUT_KEY = `SELECT TABLE_SCHEMA AS db, TABLE_NAME AS name FROM information_schema.TABLES
  WHERE TABLE_TYPE = 'BASE TABLE' AND ${isUserSchema('TABLE_SCHEMA')}
  EXCEPT SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.COLUMNS WHERE COLUMN_KEY = 'PRI'`;

export const primaryKeys = (
  verifier: Pick<Verifier, 'compareGainedKeys' | 'noteNumbered' | 'noteTables'>,
): BackgroundTask => ({
  name: 'primary-keys',
  runsOn: 'primary',
  async run(signal, { sql, clock, setFindings, view }) {
    const { epoch } = view.cluster();
    const gainedKeys = new GainedKeys();
    const use = { what: 'find tables without a primary key', deadlineMs: QUERY_MS, signal };
    let checked = { ddlCount: '', atMs: Number.NEGATIVE_INFINITY };
    const pauseAfter = pacer();
    while (!signal.aborted) {
      const beganAtMs = clock.monotonicMs();
      await sql.use(use, async (session) => {
        const ddlCount = String(only(await session.rows(DDL_COUNT), use.what)['count']);
        if (ddlCount === checked.ddlCount && beganAtMs < checked.atMs + RECHECK_MS) return;
        setFindings(findingsOf(await tablesWithoutKey(session)));
        const changes = await gainedKeys.check(session);
        verifier.noteTables(changes);
        verifier.noteNumbered(changes.numbered, epoch);
        verifier.compareGainedKeys(changes.gainedKey);
        checked = { ddlCount, atMs: beganAtMs };
      });
      await delay(pauseAfter(clock.monotonicMs() - beganAtMs), undefined, { signal });
    }
  },
});

export async function tablesWithoutKey(session: Session): Promise<readonly string[]> {
  await session.execute('SET SESSION show_gipk_in_create_table_and_information_schema=ON');
  const rows = await session.rows(WITHOUT_KEY);
  return rows.map((row) => `${row['db']}.${row['name']}`).sort();
}

function findingsOf(tables: readonly string[]): readonly Finding[] {
  if (tables.length === 0) return [];
  return [
    {
      type: 'TablesWithoutPrimaryKey',
      status: 'True',
      reason: 'PrimaryKeyMissing',
      message: `Tables without a primary key slow down replication and failover: ${nameList(tables.map(escapeControls))}. To add a key, copy the rows into a new table that has one (INSERT ... SELECT, then RENAME TABLE). If you add an AUTO_INCREMENT column with ALTER TABLE, each member may number the rows differently, and the replicas must then be rebuilt.`,
    },
  ];
}

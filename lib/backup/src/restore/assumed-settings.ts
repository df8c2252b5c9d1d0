/** The warning for a replay of transactions whose settings were not recorded. */
import type { Session } from '@radondb/mysql/client';
import type { ReplaySettings } from '@radondb/mysql/server';
import { nameList } from '@radondb/runtime';
import { differingSettings } from './replay-settings.ts';

const DEPENDENT_TABLES = `SELECT DISTINCT CONCAT(db, '.', name) AS name FROM (
    SELECT TABLE_SCHEMA AS db, TABLE_NAME AS name, GENERATION_EXPRESSION AS expression
      FROM information_schema.COLUMNS WHERE GENERATION_EXPRESSION <> ''
    UNION ALL SELECT TABLE_SCHEMA, TABLE_NAME, EXPRESSION
      FROM information_schema.STATISTICS WHERE EXPRESSION IS NOT NULL) AS computed
  WHERE expression REGEXP ' / |week[(]|unix_?time' OR EXISTS (SELECT 1 FROM information_schema.COLUMNS
    WHERE TABLE_SCHEMA = db AND TABLE_NAME = computed.name AND DATA_TYPE = 'timestamp'
      AND LOCATE(COLUMN_NAME, expression)) ORDER BY 1`;

/** @param others what the cluster is known to have had at another time */
export async function describeAssumed(
  session: Pick<Session, 'rows'>,
  assumed: ReplaySettings,
  others: ReplaySettings,
): Promise<string | undefined> {
  const changed = differingSettings(assumed, others);
  const tables = (await session.rows(DEPENDENT_TABLES)).map(({ name }) => String(name));
  if (changed.length + tables.length === 0) return undefined;
  const values = changed.map((name) => `${name}=${assumed[name] ?? 'DEFAULT'}`);
  const zone = assumed['default_time_zone'] ?? 'SYSTEM';
  return [
    'A part of the archive was written by an agent that does not record its settings, so they were assumed.',
    changed.length > 0
      ? `The replay used ${nameList(values)}, but the cluster has also had other values.`
      : [],
    tables.length > 0
      ? `It used the time zone ${zone}. If that or another setting was changed, check the generated columns of ${nameList(tables)}.`
      : [],
  ]
    .flat()
    .join(' ');
}

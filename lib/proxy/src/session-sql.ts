/** Queries about proxied sessions. Each returns one JSON document, in the column `answer`. */

/**
 * The user variable that marks a proxied session. A member waits for such sessions before planned
 * work. The value is a list: the session's alias, then its connection IDs. It is 1 for a writer that
 * has no alias and has not moved.
 */
export const PROXIED = 'radondb_proxy';

const MAX_USER_VARIABLES = 100;

/**
 * The query's own locks on performance_schema prove that the server records locks. A user variable
 * counts even if it is shown as NULL, because an empty string is shown so too.
 */
export function inspectSessionsSql(ids: readonly number[]): string {
  return `SELECT CAST(JSON_OBJECT(
    'variables', (SELECT JSON_ARRAYAGG(VARIABLE_NAME) FROM performance_schema.variables_by_thread
      WHERE THREAD_ID = PS_CURRENT_THREAD_ID()),
    'sessions', COALESCE(JSON_ARRAYAGG(JSON_OBJECT('id', t.PROCESSLIST_ID, 'holds', h.kind,
      'names', CAST(h.names AS JSON))), JSON_ARRAY())
  ) AS BINARY) AS answer
  FROM performance_schema.threads t LEFT JOIN (
    SELECT THREAD_ID AS thread, 'UserVariable' AS kind,
        IF(COUNT(*) > ${MAX_USER_VARIABLES}, NULL, JSON_ARRAYAGG(HEX(VARIABLE_NAME))) AS names
      FROM performance_schema.user_variables_by_thread
      WHERE VARIABLE_NAME <> '${PROXIED}' GROUP BY THREAD_ID
    UNION ALL SELECT DISTINCT OWNER_THREAD_ID, 'Lock', NULL FROM performance_schema.metadata_locks
      WHERE NOT (OBJECT_SCHEMA <=> 'performance_schema')
    UNION ALL SELECT DISTINCT OWNER_THREAD_ID, 'SqlPreparedStatement', NULL
      FROM performance_schema.prepared_statements_instances
      WHERE STATEMENT_NAME IS NOT NULL
  ) h ON h.thread = t.THREAD_ID
  WHERE t.PROCESSLIST_ID + 0 IN (${ids.join()}) AND t.INSTRUMENTED = 'YES'
    AND (SELECT COUNT(*) FROM performance_schema.metadata_locks WHERE OBJECT_SCHEMA = 'performance_schema') > 0
  LIMIT 1`;
}

export function locateSessionSql(id: number): string {
  const place = `FIND_IN_SET('${id}', v.VARIABLE_VALUE)`;
  return `SELECT CAST(JSON_OBJECT('sessions', COALESCE(JSON_ARRAYAGG(
      JSON_OBJECT('id', t.PROCESSLIST_ID, 'user', COALESCE(t.PROCESSLIST_USER, ''), 'isAlias', ${place} = 1)
    ), JSON_ARRAY())) AS BINARY) AS answer
  FROM performance_schema.user_variables_by_thread v
    STRAIGHT_JOIN performance_schema.threads t ON t.THREAD_ID = v.THREAD_ID
  WHERE v.VARIABLE_NAME = '${PROXIED}' AND v.VARIABLE_VALUE <> '1' AND ${place} > 0`;
}

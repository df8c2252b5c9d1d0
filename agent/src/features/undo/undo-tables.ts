import { UNDO_TABLE_PREFIX } from '@radondb/api/agent-protocol';

/**
 * Drops the working tables of an undo. It also runs at each start of mysqld, because a member that
 * is fenced during an undo can no longer write.
 */
export const DROP_UNDO_TABLES: readonly string[] = [
  'SET SESSION sql_log_bin=0, transaction_read_only=0, sql_big_selects=1, group_concat_max_len=1000000',
  `SET @statement = (SELECT IFNULL(CONCAT('DROP TABLE IF EXISTS ', GROUP_CONCAT('radondb.', TABLE_NAME)), 'DO 0') FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'radondb' AND TABLE_NAME LIKE '${UNDO_TABLE_PREFIX}%')`,
  'PREPARE drop_undo_tables FROM @statement',
  'EXECUTE drop_undo_tables',
];

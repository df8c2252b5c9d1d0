/**
 * mysqld derives these from the processors of the node, whatever its CPU limit. They are its own
 * formulas, applied to the limit or the request.
 */
export function threadSettings(
  processors?: number,
): readonly (readonly [string, string | number])[] {
  if (processors === undefined) return [];
  return [
    ['innodb_read_io_threads', Math.min(64, Math.max(4, Math.floor(processors / 2)))],
    ['innodb_parallel_read_threads', Math.max(4, Math.floor(processors / 8))],
    ['innodb_purge_threads', processors <= 16 ? 1 : 4],
    ['innodb_log_writer_threads', processors < 32 ? 'OFF' : 'ON'],
  ];
}

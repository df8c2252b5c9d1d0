/** Settings that the operator owns, but that a spec may state with the operator's own value. */
import type { ConfigValue } from '../v1/values.ts';
import { readVariableName } from './variable-name.ts';
import { configText } from './variable-value.ts';

export const OPERATOR_VALUES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    sync_binlog: '1',
    innodb_flush_log_at_trx_commit: '1',
    innodb_force_recovery: '0',
    innodb_read_only: 'OFF',
    gtid_mode: 'ON',
    enforce_gtid_consistency: 'ON',
    binlog_gtid_simple_recovery: 'ON',
    binlog_order_commits: 'ON',
    binlog_encryption: 'OFF',
    log_bin: 'ON',
    log_replica_updates: 'ON',
    relay_log_recovery: 'OFF',
    relay_log_purge: 'ON',
    replica_preserve_commit_order: 'ON',
    replica_skip_errors: 'OFF',
    replica_sql_verify_checksum: 'ON',
    replica_net_timeout: '4',
    skip_replica_start: 'ON',
    rpl_semi_sync_source_wait_point: 'AFTER_SYNC',
    rpl_semi_sync_source_wait_no_replica: 'ON',
    persisted_globals_load: 'OFF',
    skip_name_resolve: 'ON',
    partial_revokes: 'ON',
    secure_file_priv: 'NULL',
    require_secure_transport: 'OFF',
    symbolic_links: 'OFF',
    log_raw: 'OFF',
    mysqlx: 'OFF',
    // On the primary, which alone runs events.
    event_scheduler: 'ON',
    port: '3306',
  }),
);

const SYNONYMS: Readonly<Record<string, readonly string[]>> = {
  ON: ['ON', 'TRUE', '1'],
  OFF: ['OFF', 'FALSE', '0'],
};
/** To mysqld, a number here is the position of a value, or an error code. */
const NOT_BOOLEAN: ReadonlySet<string> = new Set(['gtid_mode', 'replica_skip_errors']);

export function isOperatorValue(written: string, value: ConfigValue): boolean {
  const { modern, prefixes } = readVariableName(written);
  const own = OPERATOR_VALUES.get(modern);
  if (own === undefined || prefixes.some((prefix) => prefix !== 'loose')) return false;
  const accepted = NOT_BOOLEAN.has(modern) ? [own] : (SYNONYMS[own] ?? [own]);
  return accepted.includes(configText(value).toUpperCase());
}

/** Removes settings that only repeat the operator's value, so that they restart no member. */
export function withoutOperatorValues(
  config: Readonly<Record<string, ConfigValue>>,
): Readonly<Record<string, ConfigValue>> {
  return Object.fromEntries(
    Object.entries(config).filter(([written, value]) => !isOperatorValue(written, value)),
  );
}

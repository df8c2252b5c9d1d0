/**
 * Settings that an earlier operator admitted, and that are now restricted. In an existing cluster,
 * an invalid value is ignored, and the next change of the spec must remove it. Rejecting the stored
 * spec would stop reconciliation, including certificate renewal, and keep members from starting.
 */
import type { ConfigValue } from '../v1/values.ts';
import { checkConfig } from './check-config.ts';
import { readVariableName } from './variable-name.ts';

const REFUSED_LATER: ReadonlySet<string> = new Set(
  `performance_schema_max_thread_instances performance_schema_show_processlist log_error_services
   log_error_suppression_list tmpdir innodb_tmpdir transaction_read_only innodb_log_checksums
   protocol_compression_algorithms innodb_redo_log_encrypt innodb_undo_log_encrypt tls_version
   default_table_encryption relay_log_space_limit`.split(/\s+/),
);

/** Removes the settings of `REFUSED_LATER` whose values are no longer valid. */
export function withoutRefusedLater(
  config: Readonly<Record<string, ConfigValue>>,
  version: string,
): Readonly<Record<string, ConfigValue>> {
  const entries = Object.entries(config).filter(([written, value]) => {
    const wasAllowed = REFUSED_LATER.has(readVariableName(written).base);
    return !wasAllowed || checkConfig({ [written]: value }, version).length === 0;
  });
  return Object.fromEntries(entries);
}

import { KNOWN_VARIABLES } from './known-variables.ts';

/** The name of a setting, parsed as mysqld parses it. */
export interface VariableName {
  /** In lower case and with underscores, as it is written to my.cnf. */
  readonly name: string;
  /** Without mysqld's prefixes. */
  readonly base: string;
  /** `base` with "source" and "replica" for "master" and "slave". Validation uses this name. */
  readonly modern: string;
  /** `loose`, `skip`, `enable`, `disable`, `maximum`, in the order written. */
  readonly prefixes: readonly string[];
}

const PREFIX = /^(loose|skip|enable|disable|maximum)_/;

/**
 * mysqld treats `-` as `_`, and supports prefixes: `skip_x` means x=OFF, `loose_x` is ignored if x
 * is unknown, and `maximum_x` sets a limit. Some real names also begin with `skip_`.
 *
 * @see https://dev.mysql.com/doc/refman/9.7/en/option-modifiers.html
 */
export function readVariableName(written: string): VariableName {
  const name = written.toLowerCase().replaceAll('-', '_');
  const prefixes: string[] = [];
  let base = name;
  for (;;) {
    if (KNOWN_VARIABLES.has(base)) break;
    const match = PREFIX.exec(base);
    if (match?.[1] === undefined) break;
    prefixes.push(match[1]);
    base = base.slice(match[0].length);
  }
  return { name, base, modern: modernName(base), prefixes };
}

/** `log_slave_updates` → `log_replica_updates`; `sync_master_info` → `sync_source_info`. */
function modernName(name: string): string {
  if (name === 'binlog_rotate_encryption_master_key_at_startup') return name;
  return name.replaceAll('slave', 'replica').replaceAll('master', 'source');
}

/** Settings that accept only some values safely, by their current names. */
interface ValueRule {
  /** Receives the value in upper case. */
  readonly isSafe: (text: string) => boolean;
  /** Says what to do. */
  readonly message: string;
}

const oneOf =
  (...allowed: readonly string[]) =>
  (text: string): boolean =>
    allowed.includes(text);

const RULES: ReadonlyMap<string, ValueRule> = new Map<string, ValueRule>([
  [
    'binlog_format',
    {
      isSafe: oneOf('ROW', '2'),
      message: 'must be ROW: with statements, replicas can differ from the primary',
    },
  ],
  [
    'binlog_checksum',
    {
      isSafe: oneOf('CRC32', '1'),
      message: 'must be CRC32: without checksums a partially written binlog cannot be detected',
    },
  ],
  [
    'binlog_error_action',
    {
      isSafe: oneOf('ABORT_SERVER', '1'),
      message: 'must be ABORT_SERVER: the primary would go on without a binlog and lose writes',
    },
  ],
  [
    'innodb_doublewrite',
    {
      isSafe: oneOf('ON', 'TRUE', '1', 'DETECT_AND_RECOVER'),
      message: 'must stay ON: a crash could leave torn pages that cannot be repaired',
    },
  ],
  [
    'innodb_flush_method',
    {
      isSafe: oneOf('FSYNC', 'O_DSYNC', 'O_DIRECT', 'O_DIRECT_NO_FSYNC'),
      message: 'must be fsync, O_DSYNC, O_DIRECT or O_DIRECT_NO_FSYNC: the others do not sync',
    },
  ],
  [
    'innodb_checksum_algorithm',
    {
      isSafe: oneOf('CRC32', 'STRICT_CRC32'),
      message: 'must be crc32 or strict_crc32: corruption would go undetected',
    },
  ],
  [
    'innodb_log_checksums',
    {
      isSafe: oneOf('ON', 'TRUE', '1'),
      message: 'must stay ON: recovery could not detect a partially written redo log',
    },
  ],
  ...['innodb_redo_log_encrypt', 'innodb_undo_log_encrypt', 'default_table_encryption'].map(
    (name): [string, ValueRule] => [
      name,
      {
        isSafe: oneOf('OFF', 'FALSE', '0'),
        message: 'must stay OFF: without a keyring the server could not start or create tables',
      },
    ],
  ),
  [
    'protocol_compression_algorithms',
    {
      isSafe: (text) => text.split(/[\s,]+/).includes('UNCOMPRESSED'),
      message: 'must include uncompressed: the agent and the replicas connect without compression',
    },
  ],
  [
    'tls_version',
    {
      isSafe: (text) => text.split(',').every(oneOf('TLSV1.2', 'TLSV1.3')),
      message: 'must be TLSv1.2, TLSv1.3 or both, separated by a comma: replicas require TLS',
    },
  ],
  [
    'innodb_fast_shutdown',
    {
      isSafe: oneOf('0', '1'),
      message: 'must be 0 or 1: with 2, every shutdown requires crash recovery',
    },
  ],
  [
    'replica_exec_mode',
    {
      isSafe: oneOf('STRICT', '0'),
      message: 'must be STRICT: replicas would hide that they differ from the primary',
    },
  ],
  [
    'default_storage_engine',
    {
      isSafe: oneOf('INNODB'),
      message: 'must be InnoDB: other engines lose rows in a crash',
    },
  ],
  [
    'disabled_storage_engines',
    {
      isSafe: (text) => !text.split(/[\s,]+/).includes('INNODB'),
      message: 'must not name InnoDB: the server could not start',
    },
  ],
  [
    'performance_schema',
    {
      isSafe: oneOf('ON', 'TRUE', '1'),
      message: 'must stay ON: the agent reads the state of replication there',
    },
  ],
]);

/** Why this value would be unsafe; undefined when it is fine. */
export function unsafeValue(modernName: string, text: string): string | undefined {
  const rule = RULES.get(modernName);
  return rule === undefined || rule.isSafe(text.toUpperCase()) ? undefined : rule.message;
}

/** The kinds of change that import makes to a dump, as they are reported. */
import type { Edit } from './tokens.ts';

export const CHANGES = Object.freeze({
  replication: 'Skipped GTID, binary log and replication statements',
  server: 'Skipped statements that administer the server',
  restricted: 'Skipped session variables that no account may set',
  affectsData: 'Skipped session variables that can change keys or text, so check the result',
  accounts: 'Skipped account statements (declare each account as a MysqlUser)',
  systemSchema: 'Skipped statements for system schemas',
  locks: 'Skipped LOCK TABLES and DISABLE KEYS, which InnoDB does not need',
  definer: 'Mapped definers to the application account',
  keptDefiner: 'Kept definers that have an account in the cluster',
  engine: 'Converted storage engines to InnoDB',
  tableOption: 'Removed table options that do not apply here',
  sqlMode: 'Removed SQL modes that this MySQL version does not have',
  keptCollation: "Named the source's default collation explicitly",
  mappedCollation: 'Replaced MariaDB collations with the closest MySQL collation',
  columnDefault: 'Rewrote MariaDB column defaults as expressions',
  dataType: 'Converted MariaDB data types to text',
  keyword: 'Replaced MariaDB keywords',
  constraintName: 'Renamed constraints, whose names MySQL requires to be unique in a database',
  nonUniqueParent: 'Kept foreign keys that refer to a non-unique key, which MySQL has deprecated',
  standInKey: 'Created tables with an invisible primary key, because the cluster requires a key',
  lateKey: 'Replaced invisible primary keys with the keys that the dump adds later',
  encryption: 'Removed encryption',
  generated: 'Left the values of generated columns for MySQL to compute',
  database: 'Redirected database statements',
  existingDatabase: 'Used databases that already existed',
  replaced: 'Replaced existing objects',
  utf16: 'Converted the input from UTF-16 to UTF-8',
});

export interface Change {
  readonly kind: keyof typeof CHANGES;
  /** The engine, account or mode concerned. */
  readonly detail?: string;
}

/** A change together with the edits that make it. */
export interface Rewrite extends Change {
  readonly edits: readonly Edit[];
}

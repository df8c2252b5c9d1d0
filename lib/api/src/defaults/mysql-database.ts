import { canonicalCharsetName } from '../v1/character-sets.ts';
import type { MysqlDatabase, MysqlDatabaseSpec } from '../v1/mysql-database.ts';

/** A MysqlDatabase spec with its defaults applied. The collation has no fixed default. */
export interface CompleteMysqlDatabaseSpec {
  readonly clusterRef: { readonly name: string; readonly namespace: string };
  readonly name: string;
  readonly characterSet: NonNullable<MysqlDatabaseSpec['characterSet']>;
  readonly collation?: string | undefined;
  readonly adopt?: boolean;
  readonly reclaimPolicy: 'Retain' | 'Delete';
}

export interface CompleteMysqlDatabase extends Omit<MysqlDatabase, 'spec'> {
  readonly spec: CompleteMysqlDatabaseSpec;
}

/** Applies the defaults, and normalizes character set names as MySQL does. It is idempotent. */
export function applyDatabaseDefaults(database: MysqlDatabase): CompleteMysqlDatabase {
  const { metadata, spec } = database;
  return {
    ...database,
    spec: {
      ...spec,
      clusterRef: { namespace: metadata.namespace ?? 'default', ...spec.clusterRef },
      name: spec.name ?? metadata.name,
      characterSet: spec.characterSet === 'utf8' ? 'utf8mb3' : (spec.characterSet ?? 'utf8mb4'),
      ...(spec.collation !== undefined && { collation: canonicalCharsetName(spec.collation) }),
      reclaimPolicy: spec.reclaimPolicy ?? 'Retain',
    },
  };
}

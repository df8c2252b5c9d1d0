import {
  MYSQL_DATABASE_KIND,
  makeChecker,
  mysqlDatabaseSchema,
  validateMysqlDatabase,
  validateMysqlDatabaseUpdate,
} from '@radondb/api';
import { clusterReferences, type KindRules, validateAgainst } from './kind-rules.ts';

export const mysqlDatabaseRules: KindRules = {
  kind: MYSQL_DATABASE_KIND,
  validate: validateAgainst({
    shape: makeChecker(mysqlDatabaseSchema),
    create: validateMysqlDatabase,
    update: validateMysqlDatabaseUpdate,
  }),
  references: clusterReferences,
  // The API server itself stores the default character set, from the schema.
  pins: () => ({}),
};

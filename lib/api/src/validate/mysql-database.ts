import { applyDatabaseDefaults } from '../defaults/mysql-database.ts';
import { makeChecker } from '../schema/checker.ts';
import { type MysqlDatabase, mysqlDatabaseSchema } from '../v1/mysql-database.ts';
import { checkAdopt } from './adopt.ts';
import { checkClusterKept } from './cluster-ref.ts';
import type { DatabaseRule, ObjectValidation } from './rule.ts';
import { checkCollation, checkSchemaName, checkSchemaNameKept } from './schema-name.ts';

const UTF8_WARNING = {
  field: 'spec.characterSet',
  message: 'utf8 means utf8mb3, which cannot store emoji: write utf8mb4 for all of Unicode',
};

const checkSchema = makeChecker(mysqlDatabaseSchema);

/** Returns all problems and warnings of a MysqlDatabase. It never throws. */
export function validateMysqlDatabase(value: unknown): ObjectValidation<MysqlDatabase> {
  return validate(value, [checkSchemaName, checkCollation, checkAdopt]);
}

function validate(value: unknown, rules: readonly DatabaseRule[]): ObjectValidation<MysqlDatabase> {
  const shape = checkSchema(value);
  if (shape.length > 0) return { value: null, problems: shape, warnings: [] };
  const database = value as MysqlDatabase;
  const complete = applyDatabaseDefaults(database);
  const warnings = database.spec.characterSet === 'utf8' ? [UTF8_WARNING] : [];
  const problems = rules.flatMap((rule) => rule(complete));
  return { value: problems.length === 0 ? database : null, problems, warnings };
}

/** Like `validateMysqlDatabase`, and also checks that the change from `before` is allowed. */
export function validateMysqlDatabaseUpdate(
  before: MysqlDatabase,
  value: unknown,
): ObjectValidation<MysqlDatabase> {
  // The name is immutable, and an object that is stored with a reserved one must stay editable.
  const validation = validate(value, [checkCollation, checkAdopt]);
  // A value that does not match the schema cannot be compared.
  if (validation.value === null && checkSchema(value).length > 0) return validation;
  const after = value as MysqlDatabase;
  const changes = [
    ...checkClusterKept(before.spec.clusterRef, after.spec.clusterRef),
    ...checkSchemaNameKept(applyDatabaseDefaults(before), applyDatabaseDefaults(after)),
  ];
  if (changes.length === 0) return validation;
  return { ...validation, value: null, problems: [...validation.problems, ...changes] };
}

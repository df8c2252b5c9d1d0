import type { CompleteMysqlDatabase } from '../defaults/mysql-database.ts';
import { IDENTIFIER_LENGTH, identifierMessage, isReservedSchema } from '../v1/identifiers.ts';
import { forbidden, invalid } from './problems.ts';
import type { ChangeRule, DatabaseRule } from './rule.ts';

const FIELD = 'spec.name';

/** `spec.name` defaults to the object's name, which may be too long. */
export const checkSchemaName: DatabaseRule = ({ spec: { name } }) => {
  if (isReservedSchema(name)) {
    return [forbidden(FIELD, `${name} is a system or operator schema: choose another name`)];
  }
  if (name.length <= IDENTIFIER_LENGTH) return [];
  return [invalid(FIELD, `${identifierMessage}, not ${JSON.stringify(name)}`)];
};

export const checkSchemaNameKept: ChangeRule<CompleteMysqlDatabase> = (before, after) =>
  before.spec.name === after.spec.name
    ? []
    : [
        forbidden(
          FIELD,
          `cannot be changed: restore ${before.spec.name}, and create another MysqlDatabase for the other name`,
        ),
      ];

export const checkCollation: DatabaseRule = ({ spec: { characterSet, collation } }) =>
  collation === undefined || collation === characterSet || collation.startsWith(`${characterSet}_`)
    ? []
    : [
        invalid(
          'spec.collation',
          `must be a collation of ${characterSet}: its name begins with ${characterSet}_`,
        ),
      ];

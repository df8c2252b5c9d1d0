import type { CompleteMysqlUser } from '../defaults/mysql-user.ts';
import {
  hasReservedPrefix,
  RESERVED_USERS,
  USER_LENGTH,
  USER_PATTERN,
  userMessage,
} from '../v1/identifiers.ts';
import { forbidden, invalid } from './problems.ts';
import type { ChangeRule, UserRule } from './rule.ts';

const FIELD = 'spec.user';
const pattern = new RegExp(USER_PATTERN, 'u');

/** `spec.user` defaults to the object's name, which may not be a valid user name. */
export const checkUserName: UserRule = ({ spec: { user, personal } }) => {
  if (personal !== undefined) return [];
  const lower = user.toLowerCase();
  if (RESERVED_USERS.some((name) => name === lower) || hasReservedPrefix(user)) {
    return [
      forbidden(
        FIELD,
        `${user} is a reserved account name (root, mysql.…, radondb_…): choose another name`,
      ),
    ];
  }
  if (user.length <= USER_LENGTH && pattern.test(user)) return [];
  return [invalid(FIELD, `${userMessage}, not ${JSON.stringify(user)}`)];
};

export const checkUserNameKept: ChangeRule<CompleteMysqlUser> = (before, after) =>
  before.spec.user === after.spec.user
    ? []
    : [
        forbidden(
          FIELD,
          `cannot be changed: restore ${before.spec.user}, and create another MysqlUser for the other name`,
        ),
      ];

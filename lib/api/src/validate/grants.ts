import type { FieldProblem } from '../schema/field-problem.ts';
import { nearest } from '../schema/nearest.ts';
import type { Grant } from '../v1/grants.ts';
import {
  CLOSED_SCHEMA_MESSAGE,
  COLUMN_PRIVILEGES,
  FORBIDDEN_PRIVILEGES,
  GLOBAL_PRIVILEGES,
  privilegeName,
  SCHEMA_PRIVILEGES,
  systemPrivileges,
  TABLE_PRIVILEGES,
  USAGE,
} from '../v1/privileges.ts';
import { invalid } from './problems.ts';
import type { UserRule } from './rule.ts';

const KNOWN = [...SCHEMA_PRIVILEGES, ...GLOBAL_PRIVILEGES, 'ALL'];

export const checkGrants: UserRule = ({ spec: { grants } }) => [
  ...grants.flatMap((grant, index) => checkGrant(grant, `spec.grants[${index}]`)),
  ...checkGrantOptions(grants),
];

export function checkGrant(grant: Grant, field: string): readonly FieldProblem[] {
  const target = checkTarget(grant, field);
  if (target.length > 0) return target;
  const { what, allowed } = grantablePrivileges(grant);
  return grant.privileges
    .map(privilegeName)
    .flatMap((privilege, index): readonly FieldProblem[] => {
      if (privilege === 'ALL' || privilege === USAGE || allowed.includes(privilege)) return [];
      return [
        {
          field: `${field}.privileges[${index}]`,
          ...(forbidden(privilege) ?? unknown(privilege) ?? misplaced(privilege, what, allowed)),
        },
      ];
    });
}

type PrivilegeProblem = Pick<FieldProblem, 'reason' | 'message'>;

function forbidden(privilege: string): PrivilegeProblem | undefined {
  const why = FORBIDDEN_PRIVILEGES.get(privilege);
  if (why === undefined) return undefined;
  return {
    reason: 'FieldValueForbidden',
    message: `${privilege} is never granted, because it ${why}: remove it`,
  };
}

function unknown(privilege: string): PrivilegeProblem | undefined {
  if (KNOWN.includes(privilege)) return undefined;
  if (privilege === 'GRANT OPTION') {
    return { reason: 'FieldValueForbidden', message: 'write withGrantOption: true instead' };
  }
  const guess = nearest(privilege, KNOWN);
  const advice = guess === undefined ? 'remove it' : `did you mean ${guess}?`;
  return {
    reason: 'FieldValueNotSupported',
    message: `${privilege} is not a privilege that can be granted here: ${advice}`,
  };
}

function misplaced(privilege: string, what: string, allowed: readonly string[]): PrivilegeProblem {
  return {
    reason: 'FieldValueInvalid',
    message: `${privilege} cannot be granted on ${what}; these can: ${allowed.join(', ')}`,
  };
}

function grantablePrivileges(grant: Grant): { what: string; allowed: readonly string[] } {
  const [what, allowed] = privilegesAtLevel(grant);
  const system = systemPrivileges(grant);
  if (system === undefined) return { what, allowed };
  return {
    what: `the system schema ${grant.schema}`,
    allowed: allowed.filter((name) => system.includes(name)),
  };
}

function privilegesAtLevel(grant: Grant): readonly [string, readonly string[]] {
  if (grant.columns !== undefined) return ['columns', COLUMN_PRIVILEGES];
  if (grant.table !== undefined) return ['a table', TABLE_PRIVILEGES];
  if (grant.schema === '*') return ['*', [...SCHEMA_PRIVILEGES, ...GLOBAL_PRIVILEGES]];
  return ['a schema', SCHEMA_PRIVILEGES];
}

function checkTarget({ schema, table, columns }: Grant, field: string): readonly FieldProblem[] {
  const problems: FieldProblem[] = [];
  const add = (name: string, reason: FieldProblem['reason'], message: string): void => {
    problems.push({ field: `${field}.${name}`, reason, message });
  };
  if (systemPrivileges({ schema, table: table ?? null })?.length === 0) {
    add('schema', 'FieldValueForbidden', `${schema} ${CLOSED_SCHEMA_MESSAGE}`);
  }
  if (table !== undefined && schema === '*') {
    add('table', 'FieldValueInvalid', 'requires a specific schema instead of *');
  }
  if (columns !== undefined && table === undefined) {
    add('columns', 'FieldValueInvalid', 'require a table: set table as well as schema');
  }
  return problems;
}

/** MySQL stores one grant option for each schema or table, so all grants on it must agree. */
function checkGrantOptions(grants: readonly Grant[]): readonly FieldProblem[] {
  const first = new Map<string, boolean>();
  return grants.flatMap(
    ({ schema, table, withGrantOption = false }, index): readonly FieldProblem[] => {
      const place = JSON.stringify([schema, table ?? null]);
      const before = first.getOrInsert(place, withGrantOption);
      if (before === withGrantOption) return [];
      return [
        invalid(
          `spec.grants[${index}].withGrantOption`,
          'differs from another grant on the same object, but MySQL stores only one value: use the same value in both',
        ),
      ];
    },
  );
}

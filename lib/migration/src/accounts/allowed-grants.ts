/** Which grants of a source's account are migrated: those that a MysqlUser could have. Pure. */
import { GLOBAL_PRIVILEGES, SCHEMA_PRIVILEGES, SYSTEM_SCHEMA_PRIVILEGES } from '@radondb/api/v1';
import { GRANT_OPTION, type Grant, restrictionsOf, uniqueGrants } from '@radondb/mysql/accounts';
import { isSelected, isSystemSchema, type SchemaSelection, targetSchema } from '@radondb/mysql/sql';
import { objectKey, type SourceAccounts } from './source-accounts.ts';

export interface AllowedGrants {
  /** Restrictions come last, after the global privileges that they restrict. */
  readonly kept: readonly Grant[];
  /** In words, such as `SUPER` or `SELECT on mysql`. */
  readonly removed: readonly string[];
  /** Schema patterns that were replaced by the schemas that they match today. */
  readonly patterns: readonly string[];
  /** The tables and routines that have grants, but do not exist. */
  readonly orphaned: readonly string[];
}

export function allowedGrants(grants: readonly Grant[], source: SourceAccounts): AllowedGrants {
  const removed = new Set<string>();
  const patterns = new Set<string>();
  const kept = grants
    .filter((grant) => exists(grant, source.objects))
    .flatMap((grant) => {
      if (grant.scope.kind !== 'schema' || !source.hasSchemaPatterns) return [grant];
      const schemas = matchingSchemas(grant.scope.schema, source);
      if (schemas.length > 1 || /(?<!\\)%/.test(grant.scope.schema))
        patterns.add(grant.scope.schema);
      return schemas.map((schema): Grant => ({ ...grant, scope: { kind: 'schema', schema } }));
    })
    .flatMap((grant) => followSelection(grant, source.selection))
    .filter((grant) => {
      if (isAllowed(grant)) return true;
      const { scope, privilege } = grant;
      if (scope.kind !== 'restriction')
        removed.add('schema' in scope ? `${privilege} on ${scope.schema}` : privilege);
      return false;
    });
  const isRestriction = ({ scope }: Grant): boolean => scope.kind === 'restriction';
  const restrictions = [...kept.filter(isRestriction), ...restrictionsOf(kept)];
  return {
    kept: uniqueGrants([...kept.filter((it) => !isRestriction(it)), ...restrictions]),
    removed: [...removed],
    patterns: [...patterns],
    orphaned: [...new Set(grants.flatMap((it) => orphanOf(it, source)))],
  };
}

function orphanOf(grant: Grant, { objects, selection }: SourceAccounts): string[] {
  const { scope, column } = grant;
  if (scope.kind !== 'table' && scope.kind !== 'routine') return [];
  if (exists(grant, objects) || !isSelected(scope.schema, selection)) return [];
  const name = scope.kind === 'table' ? scope.table : scope.name;
  return [[scope.schema, name, column ?? []].flat().join('.')];
}

/** MySQL keeps the grants on a table that is dropped, but refuses to grant them again. */
function exists({ scope, column }: Grant, objects: ReadonlySet<string>): boolean {
  if (scope.kind === 'routine') return objects.has(objectKey(scope.schema, scope.name, scope.type));
  return scope.kind !== 'table' || objects.has(objectKey(scope.schema, scope.table, column ?? ''));
}

/**
 * A grant on a whole schema that is left out is kept, so that it applies if the schema is imported
 * later. A grant on the new name of the renamed schema was not meant for its data.
 */
function followSelection(grant: Grant, selection: SchemaSelection | undefined): Grant[] {
  const { scope } = grant;
  if (!('schema' in scope)) return [grant];
  if (scope.schema === selection?.renameRadondbTo) return [];
  if (isSelected(scope.schema, selection))
    return [{ ...grant, scope: { ...scope, schema: targetSchema(scope.schema, selection) } }];
  const needsObject = scope.kind === 'table' || scope.kind === 'routine';
  return needsObject && !isSystemSchema(scope.schema) ? [] : [grant];
}

function isAllowed({ scope, privilege }: Grant): boolean {
  if (scope.kind === 'role') return true;
  if (scope.kind === 'proxy') return false;
  const isOrdinary = SCHEMA_PRIVILEGES.includes(privilege) || privilege === GRANT_OPTION;
  if (scope.kind === 'global' || scope.kind === 'dynamic')
    return isOrdinary || GLOBAL_PRIVILEGES.includes(privilege);
  if (scope.kind === 'restriction') return isOrdinary;
  const safe = SYSTEM_SCHEMA_PRIVILEGES.get(scope.schema.toLowerCase());
  // The tables and routines of the system schemas differ between series.
  return safe === undefined || (scope.kind === 'schema' && safe.includes(privilege));
}

/** Members run with partial_revokes, under which `_` and `%` in a grant are ordinary characters. */
function matchingSchemas(pattern: string, { schemas, selection }: SourceAccounts): string[] {
  const parts: string[] = pattern.match(/\\.|./gsu) ?? [];
  const literal = parts.map((part) => (part.length > 1 ? part.replace(/^\\/, '') : part));
  const regex = parts.map((part, at) => {
    if (part === '%') return '.*';
    return part === '_' ? '.' : `\\u{${literal[at]?.codePointAt(0)?.toString(16)}}`;
  });
  const matcher = new RegExp(`^${regex.join('')}$`, 'su');
  const matching = schemas.filter(
    (schema) => (!isSystemSchema(schema) || isSelected(schema, selection)) && matcher.test(schema),
  );
  return [...new Set(parts.includes('%') ? matching : [literal.join(''), ...matching])];
}

/**
 * Which schemas of a source are migrated, and under which name. The check, the copy, replication
 * and the comparison all ask here. Names are compared exactly. Pure.
 */
import { OPERATOR_SCHEMA, type SchemaSelection } from '@radondb/api/v1';
import { isSystemSchema, isUserSchema, quoteName, textLiteral } from './names.ts';
import type { Statement } from './statement.ts';
import { type Edit, matches, replace, type Token, unquote } from './tokens.ts';

export type { SchemaSelection };

/** @param schema its name on the source */
export function isSelected(schema: string, selection: SchemaSelection = {}): boolean {
  const { include, exclude = [], renameRadondbTo } = selection;
  if (schema === OPERATOR_SCHEMA) return renameRadondbTo !== undefined;
  if (isSystemSchema(schema) || exclude.includes(schema)) return false;
  // Replication cannot tell a schema with the new name from the renamed one. The check refuses it.
  return schema === renameRadondbTo || (include?.includes(schema) ?? true);
}

/** The name in the cluster of a schema of the source. */
export function targetSchema(schema: string, selection: SchemaSelection = {}): string {
  return schema === OPERATOR_SCHEMA ? (selection.renameRadondbTo ?? schema) : schema;
}

/** `isSelected` as a condition on a column of information_schema. */
export function isSelectedSql(column: string, selection: SchemaSelection = {}): string {
  const { include, exclude, renameRadondbTo } = selection;
  const isIn = (names: readonly string[]): string =>
    `CAST(${column} AS BINARY) IN (${names.map((name) => `CAST(${textLiteral(name)} AS BINARY)`).join(', ')})`;
  const listed = [
    isUserSchema(column),
    ...(include === undefined ? [] : [isIn(include)]),
    ...(exclude === undefined ? [] : [`NOT (${isIn(exclude)})`]),
  ].join(' AND ');
  if (renameRadondbTo === undefined) return listed;
  return `(${listed} OR ${isIn([OPERATOR_SCHEMA, renameRadondbTo])})`;
}

/** The name on the source of a schema of the cluster. */
export function sourceSchema(schema: string, selection: SchemaSelection = {}): string {
  return schema === selection.renameRadondbTo ? OPERATOR_SCHEMA : schema;
}

export interface NameUses {
  /** Each `name` of `name.x`. */
  readonly qualifiers: readonly Token[];
  /** A table, alias or variable has the same name, so a qualifier may not mean the schema. */
  readonly isAmbiguous: boolean;
}

/** Where a definition names a schema. Letter case is ignored. */
export function usesOf(schema: string, { tokens, dialect, kind }: Statement): NameUses {
  const qualifiers: Token[] = [];
  let hasOtherUse = false;
  for (const [at, token] of tokens.entries()) {
    if (token.kind !== 'word' && token.kind !== 'name') continue;
    if (unquote(token, dialect).toLowerCase() !== schema.toLowerCase()) continue;
    const isAccount = matches(tokens, at + 1, '@') || matches(tokens, at - 1, '@');
    if (isAccount) continue;
    if (matches(tokens, at + 1, '.') && !matches(tokens, at - 1, '.')) qualifiers.push(token);
    else hasOtherUse = true;
  }
  // A table's definition qualifies only the parent of a foreign key.
  return { qualifiers, isAmbiguous: hasOtherUse && qualifiers.length > 0 && kind !== 'TABLE' };
}

/** Makes a definition name the renamed schema. The check has refused ambiguous ones. */
export function renameEdits(statement: Statement, selection: SchemaSelection = {}): Edit[] {
  const { renameRadondbTo: name } = selection;
  if (name === undefined) return [];
  const { qualifiers, isAmbiguous } = usesOf(OPERATOR_SCHEMA, statement);
  const exact = qualifiers.filter((it) => unquote(it, statement.dialect) === OPERATOR_SCHEMA);
  return isAmbiguous ? [] : exact.map((token) => replace(token, quoteName(name)));
}

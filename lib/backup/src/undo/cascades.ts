/** Finds the tables in which InnoDB's cascades may have changed rows that are not in the binlog. */
import { EVENT_TYPE } from '@radondb/mysql/binlog';
import type { ByteConnection } from '@radondb/mysql/client';
import { type Named, textLiteral } from '@radondb/mysql/sql';
import { type ChangedTable, nameOf } from './changes.ts';
import { positionOf, readDefinition, tableExists } from './definition.ts';
import { type ForeignKey, readForeignKeys } from './foreign-keys.ts';
import type { LaterDdl } from './later-ddl.ts';
import type { Scope } from './scope.ts';
import type { StagedTable } from './staging.ts';

const { DELETE_ROWS, UPDATE_ROWS } = EVENT_TYPE;
const CASCADES = /^(CASCADE|SET NULL)$/;

/** What has happened to some rows of a table. */
interface Effect {
  readonly table: Named;
  readonly isDelete: boolean;
  readonly updated: readonly string[];
}

/** The foreign keys along which the changes can have spread, to any depth, nearest first. */
export async function followCascades(
  sql: ByteConnection,
  tables: readonly (ChangedTable | StagedTable)[],
  ddl: LaterDdl,
): Promise<ForeignKey[]> {
  const followed = new Map<string, ForeignKey>();
  const effects = tables.map(
    (table): Effect => ({
      table,
      isDelete: table.unloggedCascades.has(DELETE_ROWS),
      updated:
        table.unloggedCascades.has(UPDATE_ROWS) && 'columns' in table ? updatedColumns(table) : [],
    }),
  );
  // The list grows during the loop.
  for (const effect of effects) {
    if (!effect.isDelete && effect.updated.length === 0) continue;
    for (const key of await readForeignKeys(sql, [effect.table])) {
      const next = effectOnChild(key, effect);
      const id = JSON.stringify(next);
      if (next === null || followed.has(id) || ddl.isNew(key.child)) continue;
      followed.set(id, key);
      effects.push(next);
    }
  }
  return [...followed.values()];
}

function effectOnChild(
  { parent, child, onDelete, onUpdate }: ForeignKey,
  { table, isDelete, updated }: Effect,
): Effect | null {
  if (nameOf(parent) !== nameOf(table)) return null;
  const changesKey = overlap(parent.columns, updated);
  const deletes = isDelete && onDelete === 'CASCADE';
  const updates = (isDelete && onDelete === 'SET NULL') || (changesKey && CASCADES.test(onUpdate));
  if (!deletes && !updates) return null;
  return { table: child, isDelete: deletes, updated: updates ? child.columns : [] };
}

/** Changes of an ancestor that can cascade to a table. */
export interface CascadeSource {
  readonly scope: Scope;
  readonly reaches: Named;
}

/** Follows the foreign keys upward, to any depth, to the changes that can have these effects. */
export async function findCascadeSources(
  sql: ByteConnection,
  wanted: readonly Effect[],
): Promise<CascadeSource[]> {
  const sources: CascadeSource[] = [];
  for (const last of wanted) {
    const reaches = { schema: last.table.schema, name: last.table.name };
    const effects = new Map([['', last]]);
    // The map grows during the loop.
    for (const effect of effects.values())
      for (const key of await readForeignKeys(sql, [effect.table])) {
        const cause = causeInParent(key, effect);
        if (cause === null || !(await tableExists(sql, cause.table))) continue;
        effects.set(JSON.stringify(cause), cause);
      }
    for (const { table, isDelete, updated } of [...effects.values()].slice(1)) {
      const parent = await readDefinition(sql, table);
      const { schema, name } = parent;
      const columns = updated.map((it) => positionOf(parent, it)).filter((at) => at >= 0);
      sources.push({ reaches, scope: { tables: [{ schema, name, columns }] } });
      if (isDelete)
        sources.push({ reaches, scope: { kinds: ['delete'], tables: [{ schema, name }] } });
    }
  }
  return sources;
}

function causeInParent(
  { parent, child, onDelete, onUpdate }: ForeignKey,
  { table, isDelete, updated }: Effect,
): Effect | null {
  if (nameOf(child) !== nameOf(table)) return null;
  const changesKey = overlap(child.columns, updated);
  const deletes = (isDelete && onDelete === 'CASCADE') || (changesKey && onDelete === 'SET NULL');
  const updates = changesKey && CASCADES.test(onUpdate);
  if (!deletes && !updates) return null;
  return { table: parent, isDelete: deletes, updated: updates ? parent.columns : [] };
}

function overlap(a: readonly string[], b: readonly string[]): boolean {
  return a.some((it) => b.some((name) => name.toLowerCase() === it.toLowerCase()));
}

/** The cause of a refusal, if a foreign key that is gone may have cascaded to a table that still exists. */
export async function findDroppedCascade(
  sql: ByteConnection,
  tables: readonly StagedTable[],
  ddl: LaterDdl,
): Promise<string | null> {
  const parent = tables.find(
    (it) =>
      it.whileReferenced.has(DELETE_ROWS) ||
      (it.whileReferenced.has(UPDATE_ROWS) &&
        (ddl.hasLostIndex(it) || updatedColumns(it).some((name) => it.indexed.includes(name)))),
  );
  if (parent === undefined) return null;
  for (const { gtid, schema, name } of ddl.lostKeys.values()) {
    const exists = await (name === undefined
      ? sql.value(
          `SELECT 1 FROM information_schema.TABLES WHERE TABLE_SCHEMA = ${textLiteral(schema)} LIMIT 1`,
        )
      : tableExists(sql, { schema, name }));
    if (exists)
      return `it deleted rows or changed keys of ${nameOf(parent)}, and a later statement (${gtid}) has dropped a constraint or replaced a table to which that may have cascaded. If no foreign key to ${nameOf(parent)} had CASCADE or SET NULL, pass --ignore-cascades`;
  }
  return null;
}

export function updatedColumns(table: StagedTable): string[] {
  return table.columns.filter((_, at) => table.updatedColumns.has(at)).map(({ name }) => name);
}

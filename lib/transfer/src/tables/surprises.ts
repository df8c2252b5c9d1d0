/** What a restore changes besides the rows, and which related tables it leaves alone. */
import type { ByteConnection } from '@radondb/mysql/client';
import { canonicalTable, readTables, showCreateTable, type Table } from '@radondb/mysql/rows';
import type { Named } from '@radondb/mysql/sql';
import { type ForeignKey, nameOf } from './foreign-keys.ts';
import { findUnkeepable } from './keep.ts';
import { isKept, isTransient } from './staging.ts';
import { isCopy, type Wanted } from './wanted.ts';

/** The tables that refer to a restored one, and those that a cascade reaches through them. */
export function describeChildren(wanted: Wanted, keys: readonly ForeignKey[]): string[] {
  const { toSchema, toTable, tables } = wanted;
  const names = tables && new Set(toTable === null ? tables : [toTable]);
  const isRestored = ({ schema, name }: Named): boolean =>
    schema === toSchema && (names?.has(name) ?? true);
  const actionsOf = (key: ForeignKey): string[] =>
    key.actions.match(/ON \w+ (CASCADE|SET NULL)/g) ?? [];
  const outside = keys.filter(({ child }) => !isRestored(child) && !isTransient(child));
  const reached = new Set(outside.filter(({ parent }) => isRestored(parent)));
  const cascading = outside.filter((it) => actionsOf(it).length > 0);
  const cascadesFrom = Map.groupBy(cascading, ({ parent }) => nameOf(parent));
  for (const key of reached)
    if (actionsOf(key).length > 0)
      for (const next of cascadesFrom.get(nameOf(key.child)) ?? []) reached.add(next);
  const lines = [...reached].map((key) => {
    const start = `The table ${nameOf(key.child)} is not restored. It refers to ${nameOf(key.parent)}`;
    const actions = actionsOf(key).join(' and ');
    return actions === ''
      ? `${start}.`
      : `${start} with ${actions}, so restore it too if that has deleted or changed its rows.`;
  });
  return [...new Set(lines)];
}

/** For the tables that `--overwrite` replaces. Both sessions need the settings of `resetSession`. */
export async function describeReplacements(
  scratch: ByteConnection,
  live: ByteConnection,
  wanted: Wanted,
  dropsReplaced: boolean,
): Promise<string[]> {
  const { schema, tables, toSchema, toTable, overwrite } = wanted;
  if (!overwrite) return [];
  const series = "SELECT SUBSTRING_INDEX(@@version, '.', 2)";
  const isSameSeries = (await scratch.value(series)) === (await live.value(series));
  const existing = Map.groupBy(await readTables(live, { include: [toSchema] }), (it) => it.name);
  const pairs = (await readTables(scratch, { include: [schema] }))
    .filter((it) => tables?.includes(it.name) ?? !(isKept(it) || isTransient(it)))
    .flatMap((source) =>
      (existing.get(toTable ?? source.name) ?? []).map((now) => ({ source, now })),
    );
  const unkeepable = await findUnkeepable(live, dropsReplaced ? [] : pairs.map((it) => it.now));
  const read = async (session: ByteConnection, table: Table): Promise<Map<string, string>> =>
    partsOf(table, await showCreateTable(session, table), isSameSeries);
  const lines: string[] = [];
  for (const { source, now } of pairs) {
    const [restored, current] = [await read(scratch, source), await read(live, now)];
    if (isCopy(wanted)) matchCopiedConstraints(current, restored);
    const changes = changesOf(current, restored).join('; ');
    if (changes !== '')
      lines.push(
        `The definition of ${nameOf(now)} has changed since that point. The restore ${changes}.`,
      );
    if (unkeepable.has(now.name))
      lines.push(`The replaced ${nameOf(now)} is dropped, not kept: ${unkeepable.get(now.name)}.`);
  }
  return lines;
}

function partsOf(table: Table, create: string, isSameSeries: boolean): Map<string, string> {
  const parts = canonicalTable(create, isSameSeries);
  for (const { name, collation } of table.columns) {
    // Without its position, which every column before it would change.
    const definition = parts.get(`column ${name}`)?.replace(/^\d+ /, '');
    parts.set(`column ${name}`, `${definition} ${collation}`);
  }
  const options = /^\).*?(?= COMMENT=|$)/m.exec(create)?.[0] ?? '';
  return parts
    .set('table options', options.replaceAll(/ (AUTO_INCREMENT|DEFAULT CHARSET|COLLATE)=\w+/g, ''))
    .set('default collation', table.collation)
    .set('comment', table.comment);
}

type Parts = ReadonlyMap<string, string>;

function changesOf(current: Parts, restored: Parts): string[] {
  const only = (of: Parts, other: Parts): string[] => [...of.keys()].filter((it) => !other.has(it));
  const shared = (of: Parts): string[] =>
    [...of.keys()].filter((it) => current.has(it) && restored.has(it));
  const order = (of: Parts): string =>
    shared(of)
      .filter((it) => it.startsWith('column '))
      .join();
  const changed = shared(current).filter((it) => current.get(it) !== restored.get(it));
  if (order(current) !== order(restored)) changed.push('column order');
  return Object.entries({
    removes: only(current, restored),
    'brings back': only(restored, current),
    reverts: changed,
  }).flatMap(([verb, labels]) => (labels.length > 0 ? `${verb} ${labels.join(', ')}` : []));
}

/** A copy has other names for its constraints, and lacks some foreign keys. Only a loss counts. */
function matchCopiedConstraints(current: Map<string, string>, restored: Map<string, string>): void {
  const unnamed = (text: string): string => text.replace(/^CONSTRAINT `(?:[^`]|``)*`/, '');
  for (const [label, text] of restored) {
    if (!label.startsWith('constraint ')) continue;
    restored.delete(label);
    for (const [own, other] of current) if (unnamed(other) === unnamed(text)) current.delete(own);
  }
}

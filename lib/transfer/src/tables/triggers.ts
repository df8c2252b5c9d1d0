/** Keeps the triggers that a replaced table has gained since the restore point. */
import { type ByteConnection, listPrograms } from '@radondb/mysql/client';
import { quoteName } from '@radondb/mysql/sql';
import { type Definition, readProgram } from '../dump/definitions.ts';

export interface MergedTriggers {
  /** In the order of their creation, which is the order in which they fire. */
  readonly all: readonly Definition[];
  readonly later: readonly Definition[];
  /** Restored triggers that do not exist now. */
  readonly dropped: readonly Definition[];
  readonly warnings: readonly string[];
}

/** @param tables null for all of the schema */
export async function readTriggers(
  live: ByteConnection,
  schema: string,
  tables: readonly string[] | null,
): Promise<Definition[]> {
  const triggers: Definition[] = [];
  for (const program of await listPrograms(live, schema))
    if (program[0] === 'TRIGGER' && (tables?.includes(program[2] ?? '') ?? true))
      triggers.push(await readProgram(live, { name: schema, collation: '' }, program));
  return triggers;
}

/** A later trigger keeps its place before those that it precedes now. */
export function mergeTriggers(
  restored: readonly Definition[],
  current: readonly Definition[],
): MergedTriggers {
  const namesake = ({ name }: Definition): Definition | undefined =>
    restored.find((it) => it.name.localeCompare(name, 'en', { sensitivity: 'base' }) === 0);
  const all = [...restored];
  const warnings: string[] = [];
  for (const [at, trigger] of current.entries()) {
    const [earlier, what] = [namesake(trigger), `The trigger ${quoteName(trigger.name)}`];
    if (earlier === undefined) {
      const next = current
        .slice(at)
        .map(namesake)
        .find((it) => it?.table === trigger.table);
      all.splice(next === undefined ? all.length : all.indexOf(next), 0, trigger);
      warnings.push(`${what} did not exist at that point, and is unchanged.`);
    } else if (earlier.program.create !== trigger.program.create)
      warnings.push(
        `${what} had changed since that point. The replaced one was: ${textOf(trigger)}`,
      );
  }
  const later = current.filter((it) => namesake(it) === undefined);
  const kept = current.map(namesake);
  return { all, later, dropped: restored.filter((it) => !kept.includes(it)), warnings };
}

export function textOf({ program }: Definition): string {
  return Buffer.from(program.create, 'latin1').toString();
}

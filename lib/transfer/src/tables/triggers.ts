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
  const chosen = tables && new Set(tables);
  const triggers: Definition[] = [];
  for (const program of await listPrograms(live, schema))
    if (program[0] === 'TRIGGER' && (chosen?.has(program[2] ?? '') ?? true))
      triggers.push(await readProgram(live, { name: schema, collation: '' }, program));
  return triggers.map(withoutScript);
}

/** The script for a dump would double the size of the record, and a restore does not run it. */
export function withoutScript(definition: Definition): Definition {
  return { ...definition, sql: '' };
}

/** The triggers whose names `others` lacks. */
export function missingFrom(
  triggers: readonly Definition[],
  others: readonly Definition[],
): Definition[] {
  const names = new Set(others.map(({ name }) => name));
  return triggers.filter(({ name }) => !names.has(name));
}

/** A later trigger keeps its place before those that it precedes now. */
export function mergeTriggers(
  restored: readonly Definition[],
  current: readonly Definition[],
): MergedTriggers {
  const byName = new Map(restored.map((it) => [foldName(it.name), it]));
  const later: Definition[] = [];
  const warnings: string[] = [];
  /** By table, the later triggers since the last one that is restored. */
  const waiting = new Map<string | undefined, Definition[]>();
  /** By restored trigger that exists now, the later ones that precede it. */
  const preceding = new Map<Definition, Definition[]>();
  for (const trigger of current) {
    const earlier = byName.get(foldName(trigger.name));
    const what = `The trigger ${quoteName(trigger.name)}`;
    if (earlier === undefined) {
      later.push(trigger);
      waiting.getOrInsert(trigger.table, []).push(trigger);
      warnings.push(`${what} did not exist at that point, and is unchanged.`);
      continue;
    }
    preceding.getOrInsert(earlier, []).push(...(waiting.get(earlier.table) ?? []));
    waiting.delete(earlier.table);
    if (earlier.program.create !== trigger.program.create)
      warnings.push(
        `${what} had changed since that point. The replaced one was: ${textOf(trigger)}`,
      );
  }
  const placed = restored.flatMap((it) => [...(preceding.get(it) ?? []), it]);
  const all = [...placed, ...[...waiting.values()].flat()];
  return { all, later, dropped: restored.filter((it) => !preceding.has(it)), warnings };
}

/** MySQL compares the names of triggers without regard to case and to Latin and Greek accents. */
function foldName(name: string): string {
  const decomposed = name.toLowerCase().normalize('NFD');
  return decomposed.replaceAll(/(?<=[\p{sc=Latin}\p{sc=Greek}])\p{M}+/gu, '');
}

export function textOf({ program }: Definition): string {
  return Buffer.from(program.create, 'latin1').toString();
}

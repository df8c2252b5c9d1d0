/** Creates the routines, views and events, once the tables are in place. */
import { isDeepStrictEqual } from 'node:util';
import { type ByteConnection, listSchemas, showProgram, viewError } from '@radondb/mysql/client';
import { type ObjectKind, printable, quoteName } from '@radondb/mysql/sql';
import { messageOf } from '@radondb/runtime';
import { NotDoneError } from '@radondb/runtime/command';
import type { Definition } from '../dump/definitions.ts';
import type { Catalog } from '../import/catalog.ts';
import type { Report } from '../import/report.ts';
import { nameOf } from './foreign-keys.ts';
import { cannotCreate, createProgram, isRejection, patiently, retryLocked } from './live.ts';
import { textOf } from './triggers.ts';
import type { Wanted } from './wanted.ts';

interface Target {
  readonly wanted: Wanted;
  /** Of the database at the restore point. */
  readonly collation: string;
  /** As it is now, so that a repeated attempt replaces what the first has created. */
  readonly before: Catalog;
}

interface Outcome {
  readonly report: Report;
  readonly warnings: string[];
  readonly failures: string[];
}

export async function createPrograms(
  live: ByteConnection,
  programs: readonly Definition[],
  { wanted, collation, before }: Target,
  { report, warnings, failures }: Outcome,
): Promise<void> {
  const { toSchema: schema, tables, overwrite } = wanted;
  let current = (await listSchemas(live)).get(schema);
  const collate = async (to: string): Promise<void> => {
    if (tables === null && to !== current)
      await patiently(live, `ALTER DATABASE ${quoteName(schema)} COLLATE ${to}`);
    current = to;
  };
  const invokers: Definition[] = [];
  const create = async (definition: Definition): Promise<void> => {
    const object = { ...definition, kind: definition.kind as ObjectKind, schema };
    try {
      // Parameters and variables without a character set take the database's at creation.
      await collate(object.program.schemaCollation || collation);
      warnings.push(...(await put(live, object, overwrite && before.find(object) !== undefined)));
      report.created(object);
      if (object.kind !== 'VIEW' || (await viewError(live, object)) === null) return;
      warnings.push(
        `The view ${quoteName(object.name)} cannot be read until its definer has privileges on what it selects from.`,
      );
      if (!object.hasDependents) return;
      // MySQL creates no view on top of one that cannot be read.
      invokers.unshift(object);
      await put(live, asInvoker(object), true);
    } catch (error) {
      if (!isRejection(error)) throw error;
      // An invalid view is tried too, because its definer may lack grants only in the scratch cluster.
      if (object.isInvalid)
        warnings.push(
          `The view ${quoteName(object.name)} was invalid and is not restored (${error.message}). It was: ${textOf(object)}`,
        );
      else failures.push(cannotCreate(object, error));
    }
  };
  try {
    for (const definition of programs) await create(definition);
  } finally {
    await putBack(live, invokers);
  }
  await collate(collation);
}

/** @throws NotDoneError with the views that still run with the privileges of their readers */
async function putBack(live: ByteConnection, views: readonly Definition[]): Promise<void> {
  const left: string[] = [];
  let cause = '';
  for (const view of views)
    await retryLocked(() => put(live, view, true)).catch((error: unknown) => {
      left.push(quoteName(view.name));
      cause ||= messageOf(error);
    });
  if (left.length > 0)
    throw new NotDoneError(
      printable(
        `These views may be left with SQL SECURITY INVOKER instead of DEFINER: ${left.join(', ')}. ${cause}`,
      ),
    );
}

/** Resolves to warnings. */
async function put(
  live: ByteConnection,
  definition: Definition,
  replaces: boolean,
): Promise<string[]> {
  const { kind, schema, program } = definition;
  if (!replaces) return await createProgram(live, schema, definition);
  if (kind === 'VIEW') return await createProgram(live, schema, definition, 'CREATE OR REPLACE');
  // Dropping a routine would revoke the grants on it.
  if (isDeepStrictEqual(await showProgram(live, definition), program)) return [];
  await patiently(live, `DROP ${kind} ${nameOf(definition)}`);
  return await createProgram(live, schema, definition);
}

function asInvoker(view: Definition): Definition {
  const create = view.program.create.replace('` SQL SECURITY DEFINER ', '` SQL SECURITY INVOKER ');
  return { ...view, program: { ...view.program, create } };
}

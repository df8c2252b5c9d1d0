/** The options of `migrate check` that stand for `spec.bootstrap.migrate.schemas`. */
import { validateSchemaSelection } from '@radondb/api';
import { type SchemaSelection, selectionKey } from '@radondb/api/v1';
import { UsageError } from '../exit-codes.ts';

export interface SelectionOptions {
  readonly includeSchemas?: string[];
  readonly excludeSchemas?: string[];
  readonly renameRadondbTo?: string;
}

const FLAGS: Readonly<Record<string, string>> = {
  include: '--include-schemas',
  exclude: '--exclude-schemas',
  renameRadondbTo: '--rename-radondb-to',
};

/** @throws UsageError */
export function selectionOf(options: SelectionOptions): SchemaSelection | undefined {
  const { includeSchemas: include, excludeSchemas: exclude, renameRadondbTo } = options;
  const selection = {
    ...(include && { include }),
    ...(exclude && { exclude }),
    ...(renameRadondbTo !== undefined && { renameRadondbTo }),
  };
  const [problem] = validateSchemaSelection(selection);
  if (problem !== undefined)
    throw new UsageError(`${FLAGS[problem.field.replace(/\W.*/u, '')]} ${problem.message}`);
  return selectionKey(selection) === '' ? undefined : selection;
}

/** Counts what an import has loaded and changed, and puts that into words. Pure. */
import { CHANGES, type Change, printable, quoteName } from '@radondb/mysql/sql';
import { count } from '@radondb/runtime';
import { describe, type SchemaObject } from './catalog.ts';
import type { ServerWarning } from './server.ts';

const DETAILS_SHOWN = 6;
const WARNINGS_SHOWN = 10;
const NON_UNIQUE_PARENT = 6124;

export class Report {
  /** Executed statements other than those that only affect the session. */
  statements = 0;
  /** The first line of the last statement that was completed, like all before it. */
  completedLine = 0;
  /** What has happened to the statements after the one that failed. */
  readonly afterFailure: string[] = [];
  /** The table that last received rows. */
  lastTable: SchemaObject | null = null;
  hasUncommittedRows = false;
  /** A line for each object that is missing or differs, by its description. */
  readonly failures = new Map<string, string>();
  /** Tables that received rows and were not created by the import: `--overwrite` keeps those. */
  readonly #filled = new Set<string>();
  #rows = 0;
  #uncommittedRows = 0;
  #warningCount = 0;
  readonly #warnings: string[] = [];
  readonly #schemas = new Set<string>();
  /** By name, so that a view counts once although a dump first creates a stand-in for it. */
  readonly #created = new Map<string, string>();
  readonly #changes = new Map<Change['kind'], { times: number; details: Set<string> }>();

  created({ kind, schema, name }: SchemaObject): void {
    this.#schemas.add(schema);
    this.#created.set(`${kind === 'VIEW' ? 'TABLE' : kind}\0${schema}\0${name}`, kind);
  }

  inserted(table: SchemaObject, rows: number): void {
    this.#schemas.add(table.schema);
    this.lastTable = table;
    if (!this.#created.has(`TABLE\0${table.schema}\0${table.name}`))
      this.#filled.add(quoteName(table.schema, table.name));
    this.#uncommittedRows += rows;
  }

  failed(object: SchemaObject, line: number, cause: string): void {
    const name = describe(object);
    if (!this.failures.has(name))
      this.failures.set(name, printable(`line ${line}: The ${name}: ${cause}`));
  }

  hasFailed(object: SchemaObject | undefined): boolean {
    return this.failures.size > 0 && object !== undefined && this.failures.has(describe(object));
  }

  endTransaction(isCommitted: boolean): void {
    if (isCommitted) this.#rows += this.#uncommittedRows;
    this.#uncommittedRows = 0;
    this.hasUncommittedRows = false;
  }

  changed({ kind, detail }: Change): void {
    const entry = this.#changes.getOrInsertComputed(kind, () => ({ times: 0, details: new Set() }));
    entry.times += 1;
    if (detail !== undefined && entry.details.size <= DETAILS_SHOWN) entry.details.add(detail);
  }

  hasChanged(kind: Change['kind']): boolean {
    return this.#changes.has(kind);
  }

  warn(line: number, text: string): void {
    this.#warningCount += 1;
    if (this.#warnings.length < WARNINGS_SHOWN) this.#warnings.push(`line ${line}: ${text}`);
  }

  serverWarned(line: number, warnings: readonly ServerWarning[]): void {
    for (const { code, text } of warnings.filter((it) => !it.hasChangedData)) {
      const foreignKey = code === NON_UNIQUE_PARENT ? /'(.*)'/.exec(text)?.[1] : undefined;
      if (foreignKey === undefined) this.warn(line, text);
      else this.changed({ kind: 'nonUniqueParent', detail: foreignKey });
    }
  }

  /** "2 tables, 1 view and 40 rows into `shop`". Only committed rows count. */
  loaded(): string {
    const kinds = [...this.#created.values()];
    const objects = ['TABLE', 'VIEW', 'TRIGGER', 'FUNCTION', 'PROCEDURE', 'EVENT']
      .filter((kind) => kinds.includes(kind))
      .map((kind) => count(kinds.filter((it) => it === kind).length, kind.toLowerCase()));
    const rows = count(this.#rows, 'row');
    const what = objects.length === 0 ? rows : `${objects.join(', ')} and ${rows}`;
    const schemas = [...this.#schemas].map((name) => quoteName(name));
    return printable(schemas.length === 0 ? what : `${what} into ${abridge(schemas)}`);
  }

  howToStartOver(): string {
    return this.#filled.size === 0
      ? 'To start over, run the import again with --overwrite.'
      : printable(
          `To start over, first remove the imported rows from ${abridge([...this.#filled])}: --overwrite does not empty a table that the dump does not create.`,
        );
  }

  changeLines(): string[] {
    return [...this.#changes].map(([kind, { times, details }]) => {
      const list = details.size === 0 ? '' : `: ${abridge([...details])}`;
      return printable(`${CHANGES[kind]} (${times})${list}`);
    });
  }

  warningLines(): string[] {
    const hidden = this.#warningCount - this.#warnings.length;
    const rest = hidden > 0 ? [`${count(hidden, 'further warning')} not shown`] : [];
    return [...this.#warnings, ...rest].map(printable);
  }
}

function abridge(items: readonly string[]): string {
  const rest = items.length > DETAILS_SHOWN ? ' and others' : '';
  return items.slice(0, DETAILS_SHOWN).join(', ') + rest;
}

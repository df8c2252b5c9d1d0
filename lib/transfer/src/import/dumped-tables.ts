/** What an import remembers about each table that the dump defines. Pure. */
import type { Catalog, SchemaObject } from './catalog.ts';

export interface DumpedTable {
  object: SchemaObject;
  /** The line of its first definition. */
  readonly line: number;
  /** While it has a stand-in primary key: that key's column, and the table's NOT NULL columns. */
  standIn: { readonly column: string; readonly notNull: ReadonlySet<string> } | null;
  /** The new names of its constraints, by kind and old name. */
  readonly renamed: Map<string, string>;
}

export class DumpedTables {
  readonly #catalog: Catalog;
  readonly #tables = new Map<string, DumpedTable>();

  constructor(catalog: Catalog) {
    this.#catalog = catalog;
  }

  find(object: SchemaObject): DumpedTable | undefined {
    return this.#tables.get(this.#catalog.key(object));
  }

  add(object: SchemaObject, line: number): DumpedTable {
    const table = { object, line, standIn: null, renamed: new Map() };
    this.#tables.set(this.#catalog.key(object), table);
    return table;
  }

  drop(object: SchemaObject): void {
    this.#tables.delete(this.#catalog.key(object));
  }

  dropSchema(schema: string): void {
    for (const { object } of this.all())
      if (this.#catalog.isSameSchema(object.schema, schema)) this.drop(object);
  }

  /** @param names the tables of a RENAME TABLE statement: each old name, then its new name */
  rename(names: readonly SchemaObject[]): void {
    for (const [at, from] of names.entries()) {
      const [table, to] = [this.find(from), names[at + 1]];
      if (at % 2 === 1 || table === undefined || to === undefined) continue;
      this.drop(from);
      table.object = to;
      this.#tables.set(this.#catalog.key(to), table);
    }
  }

  all(): DumpedTable[] {
    return [...this.#tables.values()];
  }
}

/**
 * MariaDB names constraints per table. MySQL wants the name of a foreign key, and that of a CHECK
 * constraint, to be unique in the schema, so a name that is taken gets its table's as a prefix. Pure.
 */
import {
  matches,
  quoteName,
  type Rewrite,
  replace,
  type Statement,
  type Token,
  toBytes,
  unquote,
} from '@radondb/mysql/sql';
import type { Catalog, ExistingConstraint, SchemaObject } from './catalog.ts';
import type { DumpedTable, DumpedTables } from './dumped-tables.ts';

type Kind = ExistingConstraint['kind'];

const LONGEST_NAME = 64;

export class ConstraintNames {
  readonly #catalog: Catalog;
  readonly #tables: DumpedTables;
  readonly #existing: ReadonlyMap<string, SchemaObject>;
  readonly #dumped = new Map<string, DumpedTable>();

  constructor(catalog: Catalog, tables: DumpedTables, existing: readonly ExistingConstraint[]) {
    this.#catalog = catalog;
    this.#tables = tables;
    this.#existing = new Map(
      existing.map(({ kind, schema, table, name }) => [
        this.#key(kind, schema, name),
        { kind: 'TABLE', schema, name: table },
      ]),
    );
  }

  /** For a CREATE TABLE or ALTER TABLE statement. */
  rewrite({ tokens, dialect }: Statement, table: DumpedTable): Rewrite[] {
    const named = tokens.flatMap((token, at) => {
      const kind = matches(tokens, at - 1, 'CONSTRAINT') ? definedKind(tokens, at + 1) : undefined;
      const kinds = kind === undefined ? mentionedKinds(tokens, at) : [kind];
      if (kinds.length === 0) return [];
      return { token, kinds, isDefinition: kind !== undefined, name: unquote(token, dialect) };
    });
    const own = new Set(named.map(({ name }) => fold(name)));
    return named.flatMap(({ token, kinds, isDefinition, name }): Rewrite[] => {
      if (isDefinition) for (const kind of kinds) this.#claim(kind, name, table, own);
      const [to] = kinds.flatMap((kind) => table.renamed.get(`${kind} ${fold(name)}`) ?? []);
      if (to === undefined) return [];
      const edits = [replace(token, toBytes(quoteName(to)))];
      return [{ kind: 'constraintName', detail: `${name} as ${to}`, edits }];
    });
  }

  #claim(kind: Kind, name: string, table: DumpedTable, own: ReadonlySet<string>): void {
    if (table.renamed.has(`${kind} ${fold(name)}`)) return;
    const key = (candidate: string): string => this.#key(kind, table.object.schema, candidate);
    let chosen = name;
    const owner = this.#owner(key(name));
    if (owner !== undefined && owner !== table) {
      // ASCII is the same in every character set that the statement can have.
      const stem = `${table.object.name}_${name}`.replaceAll(/[^ -~]/gu, '_');
      for (let n = 1; own.has(fold(chosen)) || this.#owner(key(chosen)) !== undefined; n += 1) {
        const suffix = n === 1 ? '' : `_${n}`;
        chosen = stem.slice(0, LONGEST_NAME - suffix.length).trimEnd() + suffix;
      }
      table.renamed.set(`${kind} ${fold(name)}`, chosen);
    }
    this.#dumped.set(key(chosen), table);
  }

  /** The table that has a constraint of that name now. Null is one that the dump has not touched. */
  #owner(key: string): DumpedTable | null | undefined {
    const dumped = this.#dumped.get(key);
    if (dumped !== undefined && this.#tables.find(dumped.object) === dumped) return dumped;
    const existing = this.#existing.get(key);
    if (existing === undefined || this.#catalog.find(existing) === undefined) return undefined;
    return this.#tables.find(existing) ?? null;
  }

  #key(kind: Kind, schema: string, name: string): string {
    const folded = kind === 'CHECK' ? name.toLowerCase() : fold(name);
    return `${this.#catalog.key({ kind: 'TABLE', schema, name: kind })}\0${folded}`;
  }
}

/** MySQL compares the names of foreign keys without case and accents. */
function fold(name: string): string {
  return name.normalize('NFD').replaceAll(/\p{M}/gu, '').toLowerCase();
}

function definedKind(tokens: readonly Token[], at: number): Kind | undefined {
  if (matches(tokens, at, 'FOREIGN', 'KEY')) return 'FOREIGN KEY';
  return matches(tokens, at, 'CHECK', '(') ? 'CHECK' : undefined;
}

/** What the name at `at` can be, if a DROP or ALTER clause refers to a constraint with it. */
function mentionedKinds(tokens: readonly Token[], at: number): Kind[] {
  if (matches(tokens, at - 3, 'DROP', 'FOREIGN', 'KEY')) return ['FOREIGN KEY'];
  if (!matches(tokens, at - 2, 'DROP') && !matches(tokens, at - 2, 'ALTER')) return [];
  if (matches(tokens, at - 1, 'CHECK')) return ['CHECK'];
  return matches(tokens, at - 1, 'CONSTRAINT') ? ['CHECK', 'FOREIGN KEY'] : [];
}

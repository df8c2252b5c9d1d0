/** Protects the objects that existed before the import, or replaces them with `--overwrite`. */

import { matches, quoteName, type Rewrite, type Statement } from '@radondb/mysql/sql';
import { type Catalog, describe, type ExistingObject, type SchemaObject } from './catalog.ts';

export interface Verdict {
  /** Statements that remove what is in the way. */
  readonly drops: readonly string[];
  readonly rewrites: readonly Rewrite[];
  /** The statement is a DROP that has nothing left to do. */
  readonly isRedundant: boolean;
}

const REPLACING_VERBS = /^(CREATE|DROP|RENAME|TRUNCATE|DELETE|REPLACE)$/;
/** MySQL maps some characters of these sets differently than the standards, which `decode` follows. */
const OWN_MAPPING =
  /^(armscii8|big5|cp866|eucjpms|gb18030|gb2312|greek|hebrew|koi8u|latin5|macroman|sjis|tis620|ujis)$/;
const HARMLESS: Verdict = { drops: [], rewrites: [], isRedundant: false };

export class OverwriteGuard {
  /** The existing objects that the statements so far drop. */
  readonly dropped: ExistingObject[] = [];
  readonly #catalog: Catalog;
  readonly #overwrite: boolean;
  #doomed: readonly ExistingObject[];
  readonly #refuse: (message: string) => void;
  /** What the dump has created; null once it has run something that could create anything. */
  #created: Set<string> | null = new Set();

  /** @param doomed the `dropped` of a dry run */
  constructor(
    catalog: Catalog,
    overwrite: boolean,
    doomed: readonly ExistingObject[],
    refuse: (message: string) => void,
  ) {
    this.#refuse = refuse;
    this.#catalog = catalog;
    this.#overwrite = overwrite;
    this.#doomed = doomed;
  }

  notice({ verb, tokens }: Statement): void {
    if (verb === 'CALL' || verb === 'EXECUTE' || tokens.some(({ key }) => key === 'RENAME'))
      this.#created = null;
  }

  /** Whether it is certain that the table neither existed nor was created by the dump. */
  isMissing(table: SchemaObject): boolean {
    const isNew = this.#created?.has(this.#catalog.key(table)) ?? true;
    return !isNew && this.#catalog.find(table) === undefined;
  }

  /** Refuses a statement that would replace one of the objects without `--overwrite`. */
  check(statement: Statement, objects: readonly SchemaObject[]): Verdict {
    const { verb, kind, isTemporary } = statement;
    if (verb === 'CREATE') for (const it of objects) this.#created?.add(this.#catalog.key(it));
    if (!REPLACING_VERBS.test(verb) || isTemporary) return HARMLESS;
    const existing = objects
      .flatMap((object) => this.#catalog.find(object) ?? [])
      .filter((object) => verb !== 'DROP' || object.kind === kind);
    if (existing.length === 0) {
      const isRedundant = this.#dropsNothingOfOurs(statement, objects);
      if (kind === 'TABLE' && verb !== 'CREATE' && !isRedundant)
        for (const { schema, name } of objects) this.checkSimilar(statement, schema, name);
      return { ...HARMLESS, isRedundant };
    }
    const rewrites = this.claim(existing);
    if (verb === 'RENAME') for (const object of existing) this.#catalog.remove(object);
    if (verb !== 'CREATE' && (verb !== 'DROP' || objects.length > 1))
      return { ...HARMLESS, rewrites };
    // An old child table would constrain the definition of its new parent, so it goes first.
    const children = this.#doomed.filter(
      (it) => it.hasForeignKeys && !existing.includes(it) && this.#catalog.find(it) !== undefined,
    );
    this.#doomed = [];
    const dropped = [...children, ...existing];
    for (const object of dropped) this.#catalog.remove(object);
    this.dropped.push(...dropped);
    return {
      drops: dropped.map((it) => `DROP ${it.kind} IF EXISTS ${quoteName(it.schema, it.name)}`),
      rewrites: [...this.claim(children), ...rewrites],
      isRedundant: verb === 'DROP',
    };
  }

  /** Reports the objects as replaced, or refuses that without `--overwrite`. */
  claim(existing: readonly SchemaObject[]): Rewrite[] {
    const [first] = existing;
    if (first !== undefined && !this.#overwrite)
      this.#refuse(
        `The ${describe(first)} already exists. Use --overwrite to replace it, or import into another database.`,
      );
    return existing.map(({ name }) => ({ kind: 'replaced', detail: name, edits: [] }));
  }

  /** Refuses a name that the server could read as that of an existing table, or of its schema. */
  checkSimilar({ dialect: { charset } }: Statement, ...names: string[]): void {
    const similar = OWN_MAPPING.test(charset) && this.#catalog.findSimilar(names);
    if (similar && !this.#overwrite)
      this.#refuse(
        `In the character set ${charset}, ${quoteName(...names)} may name the existing ${describe(similar)} or its database. Convert the file to utf8mb4, or import into another database.`,
      );
  }

  /** Such a DROP could only hit a table that another client has created during the import. */
  #dropsNothingOfOurs(statement: Statement, objects: readonly SchemaObject[]): boolean {
    const { verb, tokens, kindAt } = statement;
    if (this.#overwrite || verb !== 'DROP' || !matches(tokens, kindAt + 1, 'IF')) return false;
    return objects.every((object) => this.#created?.has(this.#catalog.key(object)) === false);
  }
}

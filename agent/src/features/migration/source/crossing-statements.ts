/**
 * Notices statements that move a table or a partition across the selection of schemas. MySQL's filter
 * drops them without an error, and a table that returns under its old name looks unchanged on the
 * source. The applier parses them first, so the lead has their digests in performance_schema.
 */
import { isSelected, type SchemaSelection } from '@radondb/mysql/sql';

const TOTAL = `SELECT SUM(COUNT_STAR) AS total
  FROM performance_schema.events_statements_summary_global_by_event_name
  WHERE EVENT_NAME IN ('statement/sql/rename_table', 'statement/sql/alter_table')`;
const DIGESTS = `SELECT SCHEMA_NAME AS current, DIGEST_TEXT AS text, COUNT_STAR AS count
  FROM performance_schema.events_statements_summary_by_digest
  WHERE DIGEST_TEXT LIKE 'RENAME TABLE%' OR DIGEST_TEXT LIKE 'ALTER TABLE %'`;
/** A digest quotes every name, and has a space between its tokens. */
const TABLE_NAME = {
  rename: /(?:TABLES?|TO|,) (?:`([^`]*)` \. )?`/g,
  alter: /(?:TABLE|RENAME(?: TO| AS| =)?) (?:`([^`]*)` \. )?`/g,
};

type Read = (query: string) => Promise<readonly Readonly<Record<string, unknown>>[]>;

export class CrossingStatements {
  #total = 0;
  #crossing = 0;

  /** Whether there has been one since the last call. A statement without a digest counts as one. */
  async hasNew(read: Read, selection: SchemaSelection): Promise<boolean> {
    const total = Number((await read(TOTAL))[0]?.['total'] ?? 0);
    if (total === this.#total) return false;
    let [crossing, unknown] = [0, total];
    for (const { current, text, count } of await read(DIGESTS)) {
      if (crosses(String(text), String(current ?? ''), selection)) crossing += Number(count);
      unknown -= Number(count);
    }
    crossing += Math.max(0, unknown);
    const isNew = crossing > this.#crossing;
    this.#total = total;
    this.#crossing = Math.max(crossing, this.#crossing);
    return isNew;
  }
}

function crosses(digest: string, current: string, selection: SchemaSelection): boolean {
  const isRename = digest.startsWith('RENAME');
  const names = digest.matchAll(isRename ? TABLE_NAME.rename : TABLE_NAME.alter);
  const schemas = [...names].map(([, schema = current]) => schema);
  const isMixed = (all: readonly string[]): boolean =>
    new Set(all.map((schema) => isSelected(schema, selection))).size > 1;
  // The server may ignore letter case.
  return isMixed(schemas) || isMixed(schemas.map((schema) => schema.toLowerCase()));
}

/** Which tables ALTER TABLE may have given an AUTO_INCREMENT column, by the statement digests. */
import { only, type Session } from '@radondb/mysql/client';

const DIGESTS = `SELECT SCHEMA_NAME AS db, DIGEST_TEXT AS text, COUNT_STAR AS count
  FROM performance_schema.events_statements_summary_by_digest WHERE DIGEST_TEXT LIKE 'ALTER TABLE %'`;
/** It also counts the statements that this member has applied as a replica. */
const ALTERS = "SHOW GLOBAL STATUS LIKE 'Com_alter_table'";
/** `AUTO_INCREMENT = 5` only moves the counter. A long text is cut off. */
const MAY_NUMBER = /\bAUTO_INCREMENT\b(?! [=?])|\bSERIAL\b|\.\.\.$/u;
const TABLE = /^ALTER TABLE (?:`[^`]+` \. )?`([^`]+)` /u;

export class NumberingAlters {
  #counts: ReadonlyMap<string, number> = new Map();
  #withoutDigest = 0;

  /**
   * The names of the tables that were altered so since the last call, without their schemas.
   * Null: it could be any, because a statement has no digest, as when the digest table is full.
   */
  async check(session: Session): Promise<ReadonlySet<string> | null> {
    const rows = await session.rows(DIGESTS);
    const alters = Number(only(await session.rows(ALTERS), 'count ALTER TABLE')['Value']);
    const digests = rows.map((row) => ({
      key: `${row['db']}\0${row['text']}`,
      text: String(row['text']),
      count: Number(row['count']),
    }));
    const names = digests
      .filter(({ key, text, count }) => count !== this.#counts.get(key) && MAY_NUMBER.test(text))
      .map(({ text }) => TABLE.exec(text)?.[1]?.toLowerCase());
    const withoutDigest = alters - digests.reduce((sum, { count }) => sum + count, 0);
    const isComplete = withoutDigest <= this.#withoutDigest && !names.includes(undefined);
    this.#counts = new Map(digests.map(({ key, count }) => [key, count]));
    this.#withoutDigest = withoutDigest;
    return isComplete ? new Set(names.filter((name) => name !== undefined)) : null;
  }
}

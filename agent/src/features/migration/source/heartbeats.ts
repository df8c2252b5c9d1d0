/**
 * Classifies the rows of SHOW BINLOG EVENTS. Heartbeats are what cloud providers write to the
 * schema `mysql`, and what a source's agents write after a change of primary. Anything else counts
 * as a change to data or accounts (M4). Pure.
 */

export interface ShownEvent {
  readonly offset: number;
  readonly end: number;
  readonly kind: string;
  /** A long text is cut after `MAX_INFO_BYTES`. */
  readonly info: string;
}

export const MAX_INFO_BYTES = 4_096;

const GTID = /^Gtid(_tagged\w*)?$/;
const XID = /^Xid$/;
/** Accounts, and the stored programs of MySQL 5.7. */
const MIGRATED_TABLE =
  /^(user|db|\w+_priv|global_grants|role_edges|default_roles|password_history|proc|event)$/i;
/** The Table_map or Query event that goes with these says what they change. */
const NEUTRAL =
  /^(Intvar|RAND|User var|Rows_query|Transaction_payload|(Write|Update|Delete)_rows\w*)$/;
const TABLE = '(?<schema>`?mysql`?\\.)?`?(?<table>\\w+)`?';
/** Each changes exactly one table. */
const ONE_TABLE = [
  `(?:INSERT|REPLACE)(?: IGNORE)? INTO ${TABLE}(?<rest>(?: ?\\(| VALUES| SET ).*)`,
  `UPDATE ${TABLE}(?<rest> SET .*)`,
  `DELETE FROM ${TABLE}(?<rest>(?: WHERE .*)?)`,
  `CREATE TABLE IF NOT EXISTS ${TABLE}(?<rest> ?\\(.*)`,
].map((pattern) => new RegExp(`^${pattern}$`, 'i'));
/** MySQL 5.7 logs the last one when a session with a temporary table ends. */
const NO_CHANGE = /^(FLUSH |ANALYZE TABLE |DROP (\/\*!40005 TEMPORARY \*\/|TEMPORARY) TABLE )/i;
const AGENT_TABLE = /^table_id: \d+ \(radondb\.(epoch|event_status|replay_settings)\)$/;
const AGENT_TABLE_CREATED =
  /^CREATE TABLE IF NOT EXISTS radondb\.(event_status|replay_settings) \(/;
const NAME = '`(?:[^`]|``)*`';
const EVENT_RESTORED = new RegExp(
  `^ALTER DEFINER = '[^']*'@'[^']*' EVENT ${NAME}\\.${NAME} (ENABLE|DISABLE)$`,
);
/** A stored function of another schema could change that schema. */
const QUALIFIED_NAME = /\.(?!\d+(?![\w$]|\P{ASCII}))/u;

export function gtidOf({ kind, info }: ShownEvent): string | undefined {
  return GTID.test(kind) ? /GTID_NEXT= '([^']+)'/.exec(info)?.[1] : undefined;
}

/** A transaction that begins or ends outside `events` may be in neither list. */
export function classifyTransactions(events: readonly ShownEvent[]) {
  const sorted = { heartbeats: [] as string[], changes: [] as string[] };
  let gtid: string | undefined;
  let hasBegun = false;
  for (const event of events) {
    const { kind, info } = event;
    if (GTID.test(kind)) [gtid, hasBegun] = [gtidOf(event), false];
    else if (kind === 'Query' && info === 'BEGIN') hasBegun = true;
    else if (gtid !== undefined) {
      const commits = XID.test(kind) || (kind === 'Query' && info === 'COMMIT');
      const isChange = !commits && !isHarmless(event);
      if (!isChange && !commits && (hasBegun || kind !== 'Query')) continue;
      (isChange ? sorted.changes : sorted.heartbeats).push(gtid);
      gtid = undefined;
    }
  }
  return sorted;
}

function isHarmless({ kind, info }: ShownEvent): boolean {
  if (kind === 'Query') return isHarmlessStatement(info);
  if (kind !== 'Table_map') return NEUTRAL.test(kind);
  if (AGENT_TABLE.test(info)) return true;
  const table = /^table_id: \d+ \(mysql\.(\w+)\)$/.exec(info)?.[1];
  return table !== undefined && !MIGRATED_TABLE.test(table);
}

function isHarmlessStatement(info: string): boolean {
  const [use = '', current] = /^use `((?:[^`]|``)*)`; /.exec(info) ?? [];
  const statement = info.slice(use.length).replaceAll(/\s+/g, ' ').trim();
  if ([NO_CHANGE, EVENT_RESTORED, AGENT_TABLE_CREATED].some((it) => it.test(statement)))
    return true;
  if (Buffer.byteLength(info) >= MAX_INFO_BYTES || (current ?? 'mysql') !== 'mysql') return false;
  const match = ONE_TABLE.map((pattern) => pattern.exec(statement)).find(Boolean);
  const { schema, table = '', rest = '' } = match?.groups ?? {};
  // The patterns ignore case, and `MySQL` can be a schema of its own.
  const isInMysql = table !== '' && (schema ?? current ?? '').includes('mysql');
  return isInMysql && !MIGRATED_TABLE.test(table) && !QUALIFIED_NAME.test(rest);
}

/** Converts a dumped event to the SHOW BINLOG EVENTS fields that `heartbeats.ts` reads. Pure. */
import { formatGtidSet, singleGtid } from '@radondb/api/gtid';
import { type DumpedEvent, decodeTableMap, EVENT_TYPE, queryLayout } from '@radondb/mysql/binlog';
import { quoteName } from '@radondb/mysql/sql';
import { MAX_INFO_BYTES, type ShownEvent } from './heartbeats.ts';

/** The Table_map event before them says what they change. 29 is Rows_query. */
const ROWS = [29, EVENT_TYPE.WRITE_ROWS, EVENT_TYPE.UPDATE_ROWS, EVENT_TYPE.DELETE_ROWS];

export function asShown({ type, body, gtid }: DumpedEvent): ShownEvent[] {
  const shown = (kind: string, info = ''): ShownEvent[] => [{ offset: 0, end: 0, kind, info }];
  if (gtid !== undefined) return shown('Gtid', `GTID_NEXT= '${formatGtidSet(singleGtid(gtid))}'`);
  if (type === EVENT_TYPE.XID) return shown('Xid');
  if (type === EVENT_TYPE.TABLE_MAP) {
    const { schema, table } = decodeTableMap(body);
    return shown('Table_map', `table_id: 0 (${schema}.${table})`);
  }
  if (type !== EVENT_TYPE.QUERY) return ROWS.includes(type) ? [] : shown('Unknown');
  const { schemaStart, statementStart } = queryLayout(body);
  const schema = body.toString('utf8', schemaStart, statementStart - 1);
  const statement = body.toString('utf8', statementStart, statementStart + MAX_INFO_BYTES);
  const isPlain = schema === '' || ['BEGIN', 'COMMIT'].includes(statement);
  return shown('Query', isPlain ? statement : `use ${quoteName(schema)}; ${statement}`);
}

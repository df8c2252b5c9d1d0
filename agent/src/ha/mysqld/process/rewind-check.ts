import { xidOf } from '@radondb/mysql/binlog';
import { rolledBackSince } from '@radondb/mysql/server';
import { type RewoundServer, whyNotRewound } from '../../core/rewind.ts';
import type { RewindRecord } from '../files/rewind.ts';
import type { MysqldSqlAdapter } from '../sql/mysqld-sql.ts';
import { text } from '../sql/observe.ts';

/** Returns how the first start after a rewind differs from the expected result, or null. */
export async function checkRewound(
  sql: MysqldSqlAdapter,
  record: RewindRecord,
  logFile: string,
): Promise<string | null> {
  const seen: RewoundServer = {
    executed: (await sql.content()).executed,
    rolledBack: (await rolledBackSince(logFile, record.logFrom)).internal,
    prepared: await preparedXids(sql),
  };
  return whyNotRewound(record, seen);
}

/** Returns the XIDs in the format of `xidOf`. */
export async function preparedXids(sql: MysqldSqlAdapter): Promise<readonly string[]> {
  const rows = await sql.rows('list prepared XA transactions', 'XA RECOVER CONVERT XID');
  return rows.map((row) =>
    xidOf({
      formatId: Number(row['formatID']),
      globalLength: Number(row['gtrid_length']),
      data: Buffer.from(text(row['data']).replace(/^0x/iu, ''), 'hex'),
    }),
  );
}

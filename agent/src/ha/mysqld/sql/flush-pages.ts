import { timeoutSignal } from '@radondb/runtime';
import type { MysqldSql } from '../../ports.ts';

const STATEMENT_MS = 30_000;
const LIMIT = 'innodb_max_dirty_pages_pct';
/** mysqld lowers this variable together with the limit, but does not raise it again. */
const LOW_WATER_MARK = 'innodb_max_dirty_pages_pct_lwm';

export interface DirtyPageLimit {
  /** Makes InnoDB flush at the rate of `innodb_io_capacity`. */
  lower(): Promise<unknown>;
  /** It keeps a limit that the spec has set meanwhile. */
  restore(): Promise<unknown>;
}

export async function readDirtyPageLimit(sql: Pick<MysqldSql, 'write'>): Promise<DirtyPageLimit> {
  const what = 'flush dirty pages';
  const use = () => ({ what, deadlineMs: STATEMENT_MS, signal: timeoutSignal(STATEMENT_MS) });
  const rows = await sql.write(use(), (it) =>
    it.rows(`SELECT @@${LIMIT} AS high, @@${LOW_WATER_MARK} AS low`),
  );
  const { high, low } = rows[0] ?? {};
  const set = (values: string): Promise<unknown> =>
    sql.write(use(), (it) => it.execute(`SET GLOBAL ${values}`));
  return {
    lower: () => set(`${LIMIT} = 0`),
    restore: () =>
      set(
        `${LIMIT} = IF(@@${LIMIT} = 0, ${Number(high)}, @@${LIMIT}), GLOBAL ${LOW_WATER_MARK} = ${Number(low)}`,
      ),
  };
}

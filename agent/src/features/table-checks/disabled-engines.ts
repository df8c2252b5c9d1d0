/** Reports tables whose engine is disabled. None can be created while mysqld runs. */
import { setTimeout as delay } from 'node:timers/promises';
import { describeDisabledEngines } from '@radondb/api/status';
import { TABLES_OF_DISABLED_ENGINES } from '@radondb/mysql/sql';
import { aborted, nameList } from '@radondb/runtime';
import { pacer } from '../../tasks/pacer.ts';
import type { BackgroundTask } from '../../tasks/task.ts';

const QUERY_MS = 600_000;

export const disabledEngines: BackgroundTask = {
  name: 'disabled-engines',
  runsOn: 'any-role',
  async run(signal, { sql, clock, setFindings }) {
    const use = { what: 'find tables of disabled engines', deadlineMs: QUERY_MS, signal };
    const pauseAfter = pacer();
    for (;;) {
      const beganAtMs = clock.monotonicMs();
      const rows = await sql.use(use, (session) => session.rows(TABLES_OF_DISABLED_ENGINES));
      if (rows.length === 0) break;
      const message = describeDisabledEngines(nameList(rows.map((row) => String(row['name']))));
      setFindings([{ type: 'TablesNotInnodb', status: 'True', reason: 'EngineDisabled', message }]);
      await delay(pauseAfter(clock.monotonicMs() - beganAtMs), undefined, { signal });
    }
    setFindings([]);
    await aborted(signal);
  },
};

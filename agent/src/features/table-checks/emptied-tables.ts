/** Reports tables that this member's clone left empty, until another clone replaces its data. */
import { escapeControls } from '@radondb/api/logs';
import { aborted, nameList } from '@radondb/runtime';
import { readEmptiedTables } from '../../ha/mysqld/clone/emptied-tables.ts';
import { mysqldLayout } from '../../ha/mysqld/layout.ts';
import type { BackgroundTask } from '../../tasks/task.ts';

export const emptiedTables: BackgroundTask = {
  name: 'emptied-tables',
  // A clone stops mysqld, so each one is followed by a new run.
  runsOn: 'any-role',
  async run(signal, { config, setFindings }) {
    const tables = await readEmptiedTables(mysqldLayout(config.directory).data);
    if (tables.length > 0) {
      const message = `A clone copies only InnoDB tables, so these lost their rows on this member: ${escapeControls(nameList(tables))}.`;
      setFindings([{ type: 'TablesEmptied', status: 'True', reason: 'NonInnodbTables', message }]);
    }
    await aborted(signal);
  },
};

/** Measures the load of a replica while the cluster has `spec.readers.autoscale`. */

import { readFile } from 'node:fs/promises';
import { isNotOperatorSql } from '@radondb/api/v1';
import { only } from '@radondb/mysql/client';
import { tickOrThrow } from '@radondb/runtime';
import { untilEnabled } from '../../config/until-enabled.ts';
import { isClient } from '../../ha/mysqld/sql/observe.ts';
import type { BackgroundTask } from '../../tasks/task.ts';
import { cpuMsOf, type LoadSample, loadOf, withLoadSample } from './core/load.ts';

const INTERVAL_MS = 1_000;
const QUERY_MS = 30_000;

/** The operator's own accounts and readers of the binlog are not load that a reader could take. */
const SESSIONS = `SELECT COUNT(*) AS connections,
  COUNT(IF(p.COMMAND IN ('Query', 'Execute', 'Fetch'), 1, NULL)) AS active
  FROM performance_schema.processlist p
  WHERE ${isClient(['unauthenticated user'])} AND ${isNotOperatorSql('p.USER')}
  AND p.COMMAND NOT LIKE 'Binlog Dump%'`;

export const measureLoad: BackgroundTask = {
  name: 'load',
  runsOn: 'replica',
  async run(signal, { config, clock, sql, view, setReport }) {
    const use = { what: 'measure the load', deadlineMs: QUERY_MS, signal };
    let samples: readonly LoadSample[] = [];
    while (!signal.aborted) {
      const pid = view.mysqldPid();
      if (config.autoscale === undefined || pid === null) samples = [];
      else {
        const row = only(await sql.use(use, (session) => session.rows(SESSIONS)), use.what);
        samples = withLoadSample(samples, {
          cpuMs: cpuMsOf(await readFile(`/proc/${pid}/stat`, 'utf8')),
          atMs: clock.monotonicMs(),
          activeSessions: Number(row['active']),
          connections: Number(row['connections']),
        });
      }
      const load = loadOf(samples);
      setReport(load === null ? {} : { load });
      if (samples.length === 0)
        await untilEnabled(config, () => config.autoscale !== undefined, signal);
      await tickOrThrow(INTERVAL_MS, signal);
    }
  },
};

/** The queries of the generated Grafana dashboards. */
import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { ROOT, readIfPresent } from './alert-cases.ts';

export const DASHBOARDS = globSync('manifests/monitoring/dashboards/*.json', { cwd: ROOT }).map(
  (path) => JSON.parse(readIfPresent(path)),
);

/** Each query with its row, and with the variables replaced as Grafana would for that cluster. */
export function panelQueries(cluster) {
  return DASHBOARDS.flatMap(({ uid, panels }) => {
    let row = '';
    return panels.flatMap(({ type, title, targets = [] }) => {
      if (type === 'row') row = title;
      return targets.map(({ refId, expr }) => ({
        row,
        name: `${uid} / ${row} / ${title} / ${refId}`,
        query: expr
          .replaceAll('$namespace', 'default')
          .replaceAll('$cluster', cluster)
          .replaceAll('$__rate_interval', '20s'),
      }));
    });
  });
}

/** These panels have data only with `spec.backup` or `spec.sites`. */
export const isOptional = ({ row }) => /backup|site/i.test(row);

/** Waits until Prometheus has a finite value for every query. */
export async function assertPanelsHaveData(stack, queries) {
  const deadline = performance.now() + 60_000;
  for (;;) {
    const empty = [];
    for (const { name, query } of queries)
      if (!(await stack.values(query)).some(Number.isFinite)) empty.push(name);
    if (empty.length === 0 || performance.now() > deadline) return assert.deepEqual(empty, []);
    await sleep(500);
  }
}

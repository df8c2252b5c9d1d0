/** The queries of the generated Grafana dashboards. */
import { globSync } from 'node:fs';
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

/** The names of the queries for which Prometheus has no finite value now. */
export async function queriesWithoutData(stack, queries) {
  const empty = [];
  for (const { name, query } of queries)
    if (!(await stack.values(query)).some(Number.isFinite)) empty.push(name);
  return empty;
}

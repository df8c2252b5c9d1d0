/** The form of the Grafana dashboards. The monitoring tests run their queries on a real Prometheus. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parser } from '@prometheus-io/lezer-promql';
import { DASHBOARDS, panelQueries } from './support/monitoring/dashboards.ts';

test('every query is valid PromQL and uses no undefined variable', () => {
  assert.equal(DASHBOARDS.length, 2);
  for (const { name, query } of panelQueries('demo')) {
    assert.doesNotMatch(query, /\$/, name);
    parser.parse(query).iterate({ enter: ({ type }) => assert.ok(!type.isError, name) });
  }
});

test('panels fit the grid and do not overlap', () => {
  for (const { panels } of DASHBOARDS) {
    const cells = new Set();
    for (const {
      title,
      gridPos: { x, y, w, h },
    } of panels) {
      assert.ok(x + w <= 24, title);
      const own = Array.from(
        { length: w * h },
        (_, i) => `${x + (i % w)} ${y + Math.floor(i / w)}`,
      );
      assert.ok(
        own.every((cell) => !cells.has(cell)),
        title,
      );
      for (const cell of own) cells.add(cell);
    }
  }
});

test('the highest lag of a cluster leaves out delayed readers', () => {
  const summaries = panelQueries('demo').filter(
    ({ query }) => query.includes('radondb_replica_lag_seconds') && !query.includes('by (pod)'),
  );
  assert.equal(summaries.length, 3);
  for (const { name, query } of summaries) assert.match(query, /delayed=""/, name);
});

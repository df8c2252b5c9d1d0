import assert from 'node:assert/strict';
import { test } from 'node:test';
import { renderCharts } from '../../src/page/charts.ts';
import { withReading } from '../../src/page/load-history.ts';

const metrics = (questions) => ({
  text: `# HELP radondb_replica_lag_seconds Lag.\nradondb_replica_lag_seconds 0.25\nmysql_global_status_questions ${questions}\n`,
});
/** Each reading is a second and the counter, or null for a failure. */
const loadOf = (...readings) =>
  readings.reduce(
    (load, [second, questions]) =>
      withReading(load, second * 1_000, questions === null ? { error: '<b>' } : metrics(questions)),
    undefined,
  );
const ratesOf = (load) => load.points.map(({ queriesPerSecond }) => queriesPerSecond);

test('the rate is unknown after a restart of mysqld, a failed reading and a pause', () => {
  const load = loadOf([0, 100], [2, 300], [4, 50], [6, 60], [8, null], [10, 80], [60, 900]);
  assert.deepEqual(ratesOf(load), [null, 100, null, 5, null, null, null]);
  assert.deepEqual([load.points[0].lagMs, load.points[0].connections], [250, null]);
});

test('points older than five minutes are dropped', () => {
  assert.equal(loadOf([0, 1], [200, 2], [400, 3]).points.length, 2);
});

test('a failed reading interrupts the line, and its error stays text', () => {
  const load = loadOf([0, 0], [2, 100], [4, 300], [6, null], [8, 400], [10, 400], [12, null]);
  const { html } = renderCharts(['demo-0'], new Map([['demo-0', load]]));
  assert.match(html, /d="M250\.0 50\.0L260\.0 0\.0M290\.0 100\.0"/);
  assert.match(html, /Cannot read the metrics of demo-0: &#60;b&#62;/);
});

test('there are no charts before the first reading', () => {
  assert.equal(renderCharts(['demo-0'], new Map()).html, '');
});

/** `radondb import` of a file that sets the session variables which need SESSION_VARIABLES_ADMIN. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';
import { openSingleServer } from '../../support/mysql/single-server.ts';

for (const series of ['8.4', '9.7'] as const) {
  const { installation, skip } = await serverOfSeries(series);
  it(`skips and reports each one that MySQL ${series} restricts`, { skip }, async (t) => {
    const server = await openSingleServer(installation);
    t.after(() => server.close());
    const restricted: string[] = [];
    for (const [name] of await server.sql('SHOW SESSION VARIABLES')) {
      const set = `SET SESSION ${name} = @@SESSION.${name}`;
      const error = await server.sql(set).then(String, String);
      if (error.includes('SESSION_VARIABLES_ADMIN')) restricted.push(`${set};`);
    }
    assert.ok(restricted.length > 20);
    const rest = `SET max_error_count = 0, @kept = 7, innodb_strict_mode = 1;
      CREATE TABLE t (i INT PRIMARY KEY); INSERT INTO t VALUES (@kept);`;
    const input = [...restricted, rest].join('\n');
    const { code, out, err } = await server.radondb(['import', 'demo', '-'], input);
    assert.equal(code, 0, err);
    assert.deepEqual(await server.sql('TABLE shop.t'), [[7]]);
    const counts = [...out.matchAll(/Skipped .*\((\d+)\)/g)].map(([, n]) => Number(n));
    assert.equal(
      counts.reduce((a, b) => a + b),
      restricted.length + 2,
    );
    assert.match(out, /check the result.*character_set_database, SET sql_generate_invisible/);
  });
}

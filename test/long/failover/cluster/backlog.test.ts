/** The primary crashes while both replicas replay a large statement on a table without a key. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { query } from '../../../../bench/load/subjects.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { eventually } from '../../../support/wait.ts';
import { steadyWriter } from '../../../support/workloads/steady-writer.ts';

const ROWS = 200_000;
const PATIENTLY = { withinMs: 600_000, everyMs: 200, retry: true };
const SPEC = {
  // Small events make the replay slow. With this maxCatchUp, a replica is elected first.
  mysql: { config: { binlog_row_event_max_size: 8192 } },
  ha: { flowControl: { maxCatchUp: '60s' }, maxLag: '1h' },
};

test('the former primary overtakes a slow replica, but not after its second crash', async (t) => {
  const demo = new DemoCluster({}, { settings: 'production' });
  t.after(() => demo.close());
  const file = join(demo.folder, 'cluster.yaml');
  const head = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', metadata: { name: 'demo' } };
  await writeFile(file, JSON.stringify({ ...head, spec: SPEC }));
  await demo.ok('up', '--detach', '--timeout', '220s', '--file', file);
  await demo.whole();
  const login = await demo.login();
  const { primary, members } = await demo.status();
  const rowsOn = async (name: string): Promise<number> => {
    const [host, port] = members.find((it) => it.name === name).local.mysqlAddress.split(':');
    const server = { ...login, host, port: Number(port) };
    return (await query(server, 'SELECT COUNT(*) AS n FROM keyless'))[0].n;
  };
  const crash = async () => {
    const { epoch } = await demo.status();
    process.kill((await demo.member(primary)).local.mysqldPid, 'SIGKILL');
    const isOpen = async () => {
      const attempts = (await demo.status()).failovers.filter((it) => it.epoch > epoch);
      return attempts.some((it) => it.unavailableMs !== undefined) && attempts;
    };
    const attempts = await eventually('a new primary', isOpen, PATIENTLY);
    return attempts.toSorted((a, b) => a.epoch - b.epoch).map(({ to }) => to);
  };

  await query(login, 'CREATE TABLE keyless (id INT, note VARCHAR(32))');
  await query(
    login,
    `INSERT INTO keyless WITH RECURSIVE s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < ${ROWS})
      SELECT /*+ SET_VAR(cte_max_recursion_depth = ${ROWS}) */ i, CONCAT('row number ', i) FROM s`,
  );
  for (const { name } of members)
    await eventually(`the rows on ${name}`, async () => (await rowsOn(name)) === ROWS, PATIENTLY);
  const writer = await steadyWriter(login);
  t.after(() => writer.close());
  await query(login, 'DELETE FROM keyless WHERE id % 2 = 0');
  await writer.writes(20);

  const [slow, ...later] = await crash();
  assert.notEqual(slow, primary);
  assert.deepEqual(later, [primary]);
  await writer.writes(5);
  const rows = await eventually('reads on the revoked replica', () => rowsOn(slow), PATIENTLY);
  assert.equal(rows, ROWS, 'it serves reads before it has applied its backlog');

  const second = await crash();
  assert.ok(!second.includes(primary), `elected after the second crash: ${second.join(', ')}`);
  await writer.writes(5);
  await writer.stop();
  writer.assertStored(await demo.sql('SELECT n FROM app.steady'));
  assert.equal(await rowsOn(second.at(-1)), ROWS / 2);
});

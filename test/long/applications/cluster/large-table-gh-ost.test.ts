import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fetchGhOst, whyNoClients } from '../../cdc/cluster/change-data-capture/programs.ts';
import { succeeded } from './applications/guide.ts';
import { guide, largeTable, REBUILD } from './large-table/scenario.ts';

/** The tool must stop because it has lost the primary, and not because of the data. */
const LOST_CONNECTION = /connection|EOF|broken pipe/i;
const skip = await whyNoClients(['go']);

test('gh-ost stops at a failover, and rebuilds a large table when it is started again', {
  skip,
}, async (t) => {
  const PATH = `${await fetchGhOst()}:${process.env['PATH']}`;
  const table = await largeTable(t, 'binlog', { PATH });
  const command = guide('gh-ost', 'sh').trim();
  const cleanUp = () => table.sql(guide('gh-ost', 'sql'));

  await table.sql(guide('Instant changes', 'sql'));
  await assert.rejects(table.sql(guide('A plain ALTER TABLE', 'sql')), { errno: 1062 });
  const unique = await table.start(command, 'ADD UNIQUE KEY (code)').ended;
  assert.notEqual(unique.code, 0);
  assert.match(unique.output, /Duplicate entry 'c1'/);
  await cleanUp();

  await table.settled();
  const faster = `${command} --chunk-size=10000`;
  const tool = table.start(faster, REBUILD);
  await tool.copied('_orders_gho', 0.02);
  await table.assertWaitsForReplica(tool, (member) => `${member} replica-lag`);
  await tool.copied('_orders_gho', 0.5);
  await table.killPrimary('_orders_gho');
  // gh-ost checks its connection only every 30 s, in which a fast machine can finish the copy.
  const { code, output } = await tool.ended;
  if (code !== 0) {
    const fatal = output.split('\n').filter((line) => line.includes('FATAL'));
    assert.match(fatal.join('\n'), LOST_CONNECTION);
    await cleanUp();
    succeeded(await table.start(faster, REBUILD).ended);
  }
  await cleanUp();
  await table.assertRebuiltExactly();
});

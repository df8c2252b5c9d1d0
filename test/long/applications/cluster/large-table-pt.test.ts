import assert from 'node:assert/strict';
import { test } from 'node:test';
import { whyNoClients } from '../../cdc/cluster/change-data-capture/programs.ts';
import { succeeded } from './applications/guide.ts';
import { guide, largeTable, REBUILD } from './large-table/scenario.ts';

const TOOL = 'pt-online-schema-change';
const skip = await whyNoClients([TOOL]);

test(`${TOOL} rebuilds a large table after a failover`, { skip }, async (t) => {
  const table = await largeTable(t, 'write');
  await table.save('checks.pl', guide(TOOL, 'perl'));
  const command = guide(TOOL, 'sh');

  for (const [alter, refusal] of [
    ['ADD UNIQUE KEY (code)', /trying to add an unique key/],
    // The tool's own check does not recognize this form.
    ['MODIFY code VARCHAR(20) NOT NULL UNIQUE', /The new table lacks 1 rows/],
  ] as const) {
    const { code, output } = await table.start(command, alter).ended;
    assert.notEqual(code, 0);
    assert.match(output, refusal);
    await table.sql(guide(TOOL, 'sql'));
  }

  await table.settled();
  const tool = table.start(command, REBUILD);
  await tool.copied('_orders_new', 0.02);
  await table.assertWaitsForReplica(tool, (member) => `Waiting for ${member}`);
  await tool.copied('_orders_new', 0.5);
  await table.killPrimary('_orders_new');
  assert.notEqual((await tool.ended).code, 0);
  await table.sql(guide(TOOL, 'sql'));
  succeeded(await table.start(command, REBUILD).ended);
  await table.assertRebuiltExactly();
});

/** Users can upgrade the CLI before the operator. The agent of 0.3.0 cannot crash its mysqld. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { FOURTH_RELEASE, releasedRoot } from '../../../compatibility/released.ts';
import { startDrill } from '../../../support/cluster/drill.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';

test('a drill against the operator of 0.3.0 skips only the crash, and is incomplete', async (t) => {
  const demo = new DemoCluster();
  t.after(() => demo.close());
  demo.main = join(await releasedRoot(FOURTH_RELEASE), 'cli/src/main.ts');
  const manifest = join(import.meta.dirname, '../../../support/cluster/one-voter.yaml');
  await demo.ok('up', '--detach', '--timeout', '180s', '--file', manifest);
  const file = join(demo.folder, 'shop.yaml');
  const cluster = {
    apiVersion: 'radondb.com/v1',
    kind: 'MysqlCluster',
    metadata: { name: 'shop' },
    spec: { replicas: 3 },
  };
  writeFileSync(file, JSON.stringify(cluster));

  const drill = startDrill(['-f', file, '--data', demo.data, '--timeout', '3m'], t.signal);
  const { result, rows, table, skipped } = await drill.ends(0);

  t.diagnostic(`\n${table}`);
  assert.deepEqual([result, skipped], ['incomplete', ['crash-primary']], table);
  assert.match(rows['crash-primary'].message, /needs version 0\.4\.0 or later/);
  assert.equal(rows.cleanup.result, 'passed', table);
});

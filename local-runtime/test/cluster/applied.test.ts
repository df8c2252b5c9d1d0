import assert from 'node:assert/strict';
import { suite, type TestContext, test } from 'node:test';
import type { MysqlCluster } from '@radondb/api';
import { saveAppliedSpec } from '../../src/cluster/applied.ts';
import { checkApplied } from '../../src/cluster/check-applied.ts';
import { newLocalState, writeLocalState } from '../../src/cluster/local-state.ts';
import {
  clusterLayout,
  type DataFolderLayout,
  dataFolderLayout,
} from '../../src/data-folder/layout.ts';
import { temporaryFolder } from '../temporary-folder.ts';

function demo(replicas: number): MysqlCluster {
  return {
    apiVersion: 'radondb.com/v1',
    kind: 'MysqlCluster',
    metadata: { name: 'demo' },
    spec: { replicas },
  } as MysqlCluster;
}

/** A cluster that was created from a manifest with three members, and then scaled to five. */
async function scaled(t: TestContext): Promise<DataFolderLayout> {
  const layout = dataFolderLayout(temporaryFolder(t));
  await saveAppliedSpec(layout, demo(3));
  const members = [0, 1, 2, 3, 4].map((i) => `demo-${i}`);
  const ports = {
    primary: 1,
    replicas: 2,
    members: Object.fromEntries(members.map((m) => [m, 3])),
  };
  await writeLocalState(clusterLayout(layout, 'demo').stateFile, newLocalState(members, ports));
  return layout;
}

suite('a file for a cluster that was scaled since', () => {
  test('an unchanged manifest does not undo scaling', async (t) => {
    const applied = await checkApplied(await scaled(t), [demo(3)]);
    assert.deepEqual(applied, { newMembers: 0, changed: [] });
  });

  test('a manifest that only adds a label does not undo scaling', async (t) => {
    const labeled = { ...demo(3), metadata: { name: 'demo', labels: { team: 'a' } } };
    assert.deepEqual((await checkApplied(await scaled(t), [labeled])).changed, []);
  });

  test('a changed replica count is applied, and only additional members count as new', async (t) => {
    const layout = await scaled(t);
    const seven = await checkApplied(layout, [demo(7)]);
    assert.deepEqual([seven.newMembers, seven.changed.length], [2, 1]);
    const one = await checkApplied(layout, [demo(1)]);
    assert.deepEqual([one.newMembers, one.changed.length], [0, 1]);
  });
});

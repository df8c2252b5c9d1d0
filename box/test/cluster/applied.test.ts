import assert from 'node:assert/strict';
import { suite, type TestContext, test } from 'node:test';
import type { MysqlCluster } from '@radondb/api';
import { keepAppliedSpec } from '../../src/cluster/applied.ts';
import { checkApplied } from '../../src/cluster/check-applied.ts';
import { newLocalState, writeLocalState } from '../../src/cluster/local-state.ts';
import { type BoxLayout, boxLayout, clusterLayout } from '../../src/data-folder/layout.ts';
import { temporaryFolder } from '../temporary-folder.ts';

function demo(replicas: number): MysqlCluster {
  return {
    apiVersion: 'radondb.com/v1',
    kind: 'MysqlCluster',
    metadata: { name: 'demo' },
    spec: { replicas },
  } as MysqlCluster;
}

/** Started from a file that says three, and scaled to five since. */
async function scaled(t: TestContext): Promise<BoxLayout> {
  const layout = boxLayout(temporaryFolder(t));
  await keepAppliedSpec(layout, demo(3));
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
  test('says nothing new when it is the same: the cluster goes on with its members', async (t) => {
    const applied = await checkApplied(await scaled(t), [demo(3)]);
    assert.deepEqual(applied, { newMembers: 0, changed: [] });
  });

  test('keeps its members when only a label is new', async (t) => {
    const labeled = { ...demo(3), metadata: { name: 'demo', labels: { team: 'a' } } };
    assert.deepEqual((await checkApplied(await scaled(t), [labeled])).changed, []);
  });

  test('is applied when it says another number: more members are counted as new, fewer are not', async (t) => {
    const layout = await scaled(t);
    const seven = await checkApplied(layout, [demo(7)]);
    assert.deepEqual([seven.newMembers, seven.changed.length], [2, 1]);
    const one = await checkApplied(layout, [demo(1)]);
    assert.deepEqual([one.newMembers, one.changed.length], [0, 1]);
  });
});

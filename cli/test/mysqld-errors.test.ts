import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  type ClusterView,
  clusterLayout,
  dataFolderLayout,
  memberLayout,
} from '@radondb/local-runtime';
import { mysqldErrors } from '../src/up/mysqld-errors.ts';

const AT = '2026-12-20T07:08:02.345846Z 0 [ERROR]';
const STARTS = [
  `${AT} [MY-013180] [Server] Function 'clone' already exists.`,
  `${AT} [MY-010736] [Server] Couldn't load plugin named 'clone' with soname 'mysql_clone.so'.`,
];

async function errorsIn(t: TestContext, lines: readonly string[]): Promise<readonly string[]> {
  const data = await mkdtemp(join(tmpdir(), 'radondb-errors-'));
  t.after(async () => await rm(data, { recursive: true }));
  const layout = dataFolderLayout(data);
  const log = memberLayout(clusterLayout(layout, 'demo'), 'demo-0').mysqldLog;
  await mkdir(dirname(log), { recursive: true });
  await writeFile(log, `${lines.join('\n')}\n`);
  const members = [{ name: 'demo-0', state: 'failed' }];
  const view = { cluster: { metadata: { name: 'demo' }, status: { members } } };
  return await mysqldErrors(layout, [view as unknown as ClusterView]);
}

test('what ended a mysqld is told, also while the next start has said only what every start says', async (t) => {
  const cause = `${AT} [MY-010147] [Server] Fatal error: Illegal or unknown default time zone 'Nowhere'`;
  assert.deepEqual(await errorsIn(t, [...STARTS, cause, ...STARTS]), [
    `mysqld of demo-0: ${cause}`,
  ]);
  assert.equal((await errorsIn(t, STARTS)).length, 2, 'better than nothing');
});

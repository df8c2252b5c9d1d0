/** The steps of .ci/kind, with the test nodes in place of kind. Run by long/platforms/cluster/kind-steps.test.ts. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFile, readdir, readFile, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { startNodeCluster } from '../nodes/cluster.ts';
import { mysql84Image, mysqlImage } from '../nodes/images.ts';
import { enterOwnMachine } from '../nodes/own-machine.ts';
import { findPrograms } from '../nodes/programs.ts';

const ROOT = join(import.meta.dirname, '../..');
const series = process.argv[2] ?? '9.7';
const work = join(ROOT, `.build/kind-steps-${series}`);
const programs = await findPrograms(process.env);
const signal = AbortSignal.timeout(840_000);

async function run(...steps: string[]): Promise<void> {
  const PATH = `${dirname(programs.kubectl)}:${process.env['PATH']}`;
  const env = { ...process.env, PATH, KIND_WORK: work, MYSQL_SERIES: series };
  const [code] = await once(
    spawn(join(ROOT, '.ci/kind'), steps, { env, signal, stdio: 'inherit' }),
    'exit',
  );
  assert.equal(code, 0, `.ci/kind ${steps.join(' ')}`);
}

const mysql = await enterOwnMachine(async () => {
  await rm(work, { recursive: true, force: true });
  await run('images');
  return await (series === '8.4' ? mysql84Image() : mysqlImage());
});
const nodes = await startNodeCluster({ nodes: 3, programs, signal, onStep: () => {} });
try {
  for (const archive of [join(work, 'images.tar'), mysql]) await nodes.importImages(archive);
  await copyFile(nodes.controlPlane.kubeconfig, join(work, 'kubeconfig'));
  try {
    await run('install', 'drill');
  } finally {
    await run('report');
  }
  assert.ok((await readFile(join(work, 'results/drill.txt'), 'utf8')).includes(`MySQL ${series}`));
  assert.deepEqual(await readdir(join(work, 'store')), []);
  await run('uninstall');
} finally {
  await nodes.down();
}
await rm(work, { recursive: true });

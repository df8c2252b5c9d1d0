import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { copyFile, mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const run = promisify(execFile);

async function aPayload(t: TestContext) {
  const root = await mkdtemp(join(tmpdir(), 'install-'));
  t.after(async () => await rm(root, { recursive: true, force: true }));
  const [image, target] = [join(root, 'image'), join(root, 'target')];
  await mkdir(image);
  await mkdir(target);
  const program = join(image, 'install.ts');
  for (const name of ['install.ts', 'libatomic.ts'])
    await copyFile(fileURLToPath(new URL(`../src/${name}`, import.meta.url)), join(image, name));
  await writeFile(join(image, 'agent.mjs'), 'console.log("the agent")\n');
  await writeFile(join(image, 'member-proxy.mjs'), '');
  await writeFile(join(image, 'worker.mjs'), '');
  await writeFile(join(image, 'relay-gate.mjs'), '');
  return { program, target };
}

test('installs the agent and an executable Node, and can be repeated', async (t) => {
  const { program, target } = await aPayload(t);
  for (let turn = 0; turn < 2; turn += 1) await run(process.execPath, [program, target]);
  assert.deepEqual((await readdir(target)).sort(), [
    'agent.mjs',
    'at.so',
    'member-proxy.mjs',
    'node',
    'relay-gate.mjs',
    'worker.mjs',
  ]);
  assert.equal(await readFile(join(target, 'agent.mjs'), 'utf8'), 'console.log("the agent")\n');
  assert.equal((await stat(join(target, 'node'))).mode & 0o111, 0o111);
});

test('the installed Node needs only its own copy of libatomic and what a MySQL image has', async (t) => {
  const { program, target } = await aPayload(t);
  await run(process.execPath, [program, target]);
  const env = { LD_TRACE_LOADED_OBJECTS: '1' };
  const { stdout } = await run(join(target, 'node'), [], { env });
  const needed = stdout.match(/(?<=^\t)\S+/gm).filter((it) => !/vdso|ld-linux/.test(it));
  assert.deepEqual(needed.sort(), [
    '/radondb/at.so',
    'libc.so.6',
    'libdl.so.2',
    'libgcc_s.so.1',
    'libm.so.6',
    'libpthread.so.0',
    'libstdc++.so.6',
  ]);
  assert.ok((await readFile(join(target, 'at.so'))).includes('LIBATOMIC_1.0'));
});

test('exits with a usage error if no directory is given', async (t) => {
  const { program } = await aPayload(t);
  await assert.rejects(run(process.execPath, [program]), { code: 64 });
});

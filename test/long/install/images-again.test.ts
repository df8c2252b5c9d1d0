/** Whoever builds the images from the same commit gets the same digests, and can so check those that were published. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { readLayout } from '../../support/images/unpacked.ts';

const MAIN = fileURLToPath(new URL('../../../scripts/src/images/main.ts', import.meta.url));
const run = promisify(execFile);

it('two builds, in other folders and time zones, give the same digests and SBOMs', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'radondb-images-'));
  t.after(async () => await rm(folder, { recursive: true, force: true }));
  const build = async (name: string, env: NodeJS.ProcessEnv): Promise<readonly string[]> => {
    const out = join(folder, name);
    await run(process.execPath, [MAIN, '--out', out], {
      timeout: 240_000,
      cwd: folder,
      env: { ...process.env, ...env },
    });
    const images = [...(await readLayout(out)).values()];
    const sboms = await Promise.all(
      ['operator', 'agent'].map((it) => readFile(join(out, `${it}.cdx.json`), 'utf8')),
    );
    return [...images.map((it) => `${it.name} ${it.digest}`), ...sboms];
  };
  const first = await build('first', { TZ: 'Asia/Tokyo', LC_ALL: 'C' });
  const second = await build('second', { TZ: 'America/New_York', UV_THREADPOOL_SIZE: '1' });
  assert.deepEqual(second, first);
  // A time that is told is a difference; one that is not told must be none.
  const told = await build('told', { SOURCE_DATE_EPOCH: '1790000000' });
  assert.notDeepEqual(told, first);
});

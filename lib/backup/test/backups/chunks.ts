import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';

export async function* inChunks(bytes: Uint8Array, size = 64 * 1024) {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

export async function collect(chunks: AsyncIterable<Uint8Array>) {
  return Buffer.concat(await Array.fromAsync(chunks));
}

export async function aFolder(t: TestContext) {
  const folder = await mkdtemp(join(tmpdir(), 'backup-test-'));
  t.after(() => rm(folder, { recursive: true, force: true }));
  return folder;
}

import assert from 'node:assert/strict';
import { mkdtemp, open, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite, type TestContext, test } from 'node:test';
import { newestOf, readBytes, TwoSlotFile } from '../src/ha/disk/two-slot-file.ts';

const SLOT = 4096;

async function aFile(t: TestContext): Promise<{ path: string; file: TwoSlotFile }> {
  const directory = await mkdtemp(join(tmpdir(), 'two-slots-'));
  const path = join(directory, 'it');
  const file = await TwoSlotFile.create(path, 'one');
  t.after(async () => {
    await file.close();
    await rm(directory, { recursive: true, force: true });
  });
  return { path, file };
}

async function damage(path: string, at: number, bytes: number): Promise<void> {
  const file = await open(path, 'r+');
  await file.write(Buffer.alloc(bytes, 0xff), 0, bytes, at);
  await file.close();
}

suite('a two-slot file', () => {
  test('stores the latest text in a human-readable form', async (t) => {
    const { path, file } = await aFile(t);
    for (const text of ['two', 'three', '{"a":"ü"}']) {
      await file.write(text);
      assert.equal(newestOf(await readFile(path)), text);
    }
    assert.match(await readFile(path, 'utf8'), /^4 [0-9a-f]{16} \{"a":"ü"\} +$/m);
  });

  test('keeps the previous text after a torn write', async (t) => {
    const { path, file } = await aFile(t);
    await file.write('two');
    const before = await readFile(path);
    await file.write('three');
    const after = await readFile(path);
    const at = before.subarray(0, SLOT).equals(after.subarray(0, SLOT)) ? SLOT : 0;
    for (let written = 0; written < 30; written += 1) {
      const torn = Buffer.from(before);
      after.copy(torn, at, at, at + written);
      const expected = written < 2 + 16 + 1 + 'three'.length ? ['two'] : ['two', 'three'];
      assert.ok(expected.includes(newestOf(torn) ?? ''), `${written} bytes: ${newestOf(torn)}`);
    }
  });

  test('never overwrites the slot with the latest text', async (t) => {
    const { path, file } = await aFile(t);
    for (const text of ['two', 'three', 'four', 'five']) {
      const latest = newestOf(await readFile(path));
      const before = await readFile(path);
      await file.write(text);
      const after = await readFile(path);
      const kept = [0, SLOT].filter((at) =>
        before.subarray(at, at + SLOT).equals(after.subarray(at, at + SLOT)),
      );
      assert.equal(kept.length, 1);
      const [at = 0] = kept;
      assert.equal(newestOf(after.subarray(at, at + SLOT)), latest);
      if (text === 'three') await file.copy();
    }
  });

  test('survives damage to either slot after a copy, but not to both', async (t) => {
    const { path, file } = await aFile(t);
    await file.write('two');
    await file.copy();
    const whole = await readFile(path);
    for (const at of [0, SLOT]) {
      await damage(path, at + 5, 3);
      assert.equal(newestOf(await readFile(path)), 'two');
      const again = await open(path, 'r+');
      await again.write(whole, 0, whole.length, 0);
      await again.close();
    }
    await damage(path, 5, 3);
    await damage(path, SLOT + 5, 3);
    assert.equal(newestOf(await readFile(path)), null);
  });

  test('rejects oversized or multiline text, and reads a missing file as null', async (t) => {
    const { path, file } = await aFile(t);
    await assert.rejects(file.write('x'.repeat(SLOT)), RangeError);
    await assert.rejects(file.write('two\nlines'), RangeError);
    assert.equal(newestOf(await readFile(path)), 'one');
    assert.equal(await readBytes(`${path}.not`), null);
  });
});

import assert from 'node:assert/strict';
import { appendFile, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { eventually } from '../../../test/support/wait.ts';
import { RelayWriteback } from '../../src/ha/mysqld/files/relay-writeback.ts';

const MEBIBYTE = Buffer.alloc(1_048_576);

describe('the background sync of relay logs', () => {
  let folder = '';
  let written: string[] = [];
  let writeback: RelayWriteback;

  beforeEach(async () => {
    folder = await mkdtemp(path.join(tmpdir(), 'relay-writeback-'));
    written = [];
    writeback = new RelayWriteback(folder, async (file) => {
      written.push(path.basename(file));
      await Promise.resolve();
    });
  });
  afterEach(async () => await rm(folder, { recursive: true, force: true }));

  async function begin(name: string): Promise<void> {
    await appendFile(path.join(folder, 'relay-log.index'), `./${name}\n`);
    await writeFile(path.join(folder, name), 'begun');
  }

  it('syncs the newest file only after it has grown by 1 MiB', async () => {
    await begin('relay-log.000001');
    await writeback.look();
    assert.deepEqual(written, []);
    await appendFile(path.join(folder, 'relay-log.000001'), MEBIBYTE);
    await writeback.look();
    await writeback.look();
    assert.deepEqual(written, ['relay-log.000001']);
    await appendFile(path.join(folder, 'relay-log.000001'), MEBIBYTE);
    await writeback.look();
    assert.deepEqual(written, ['relay-log.000001', 'relay-log.000001']);
    await begin('relay-log.000002');
    await appendFile(path.join(folder, 'relay-log.000002'), MEBIBYTE);
    await writeback.look();
    assert.deepEqual(written.slice(2), ['relay-log.000002']);
  });

  it('ignores a missing or purged relay log', async () => {
    await writeback.look();
    await begin('relay-log.000001');
    await rm(path.join(folder, 'relay-log.000001'));
    await writeback.look();
    assert.deepEqual(written, []);
  });

  it('remembers a failed sync, which a later fsync may not report', async () => {
    const failing = new RelayWriteback(folder, async () => {
      await Promise.reject(Object.assign(new Error('i/o error'), { code: 'EIO' }));
    });
    await begin('relay-log.000001');
    await failing.look();
    assert.equal(failing.hasFailed, false);
    await appendFile(path.join(folder, 'relay-log.000001'), MEBIBYTE);
    await failing.look();
    assert.equal(failing.hasFailed, true);
    assert.equal(writeback.hasFailed, false);
  });

  it('follows a rotation of an idle relay log', async (t) => {
    await begin('relay-log.000001');
    await writeback.look();
    const look = t.mock.method(writeback, 'look');
    void writeback.follow(t.signal);
    await look.mock.calls[0].result;
    await begin('relay-log.000002');
    await appendFile(path.join(folder, 'relay-log.000002'), MEBIBYTE);
    await appendFile(path.join(folder, 'relay-log.000001'), 'rotate');
    await eventually('synced', () => written.includes('relay-log.000002'));
  });

  it('ends with its server', async () => {
    const end = new AbortController();
    const following = writeback.follow(end.signal);
    end.abort();
    await following;
  });
});

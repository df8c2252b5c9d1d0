/** The copy to and from each kind of store. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { backupFolder } from '@radondb/api/backup';
import { openStore, readObject } from '@radondb/backup/store';
import { copyCluster } from '../../../lib/backup/src/second-store/copy-cluster.ts';
import { aFolder, aStore, FOLDER, TIMELINE } from '../../../lib/backup/test/archiver/an-archive.ts';
import { startAzurite, startFakeGcs } from '../../support/backup/cloud-stores.ts';
import { startMinio, withoutMinio } from '../../support/backup/minio.ts';
import { fillStore } from '../../support/backup/second-store.ts';

const SERVERS = {
  volume: (t) => ({ settings: { volume: {} }, mounts: { volumeDir: aFolder(t) }, stop() {} }),
  s3: () => startMinio(),
  azure: () => startAzurite(),
  gcs: () => startFakeGcs(),
};

for (const [kind, start] of Object.entries(SERVERS)) {
  test(`${kind} takes only intact objects, and gives them back`, {
    skip: kind === 's3' && withoutMinio,
  }, async (t) => {
    const server = await start(t);
    t.after(() => server.stop());
    const open = async () => {
      const store = await openStore(
        server.settings,
        server.mounts ?? { credentials: server.credentials },
      );
      t.after(() => store.close());
      return store;
    };
    const [first, second, third] = [aStore(t), await open(), aStore(t)];
    const copy = (source, store) =>
      copyCluster(
        { store, timeline: TIMELINE, signal: t.signal, report() {} },
        { source, windowMs: 86_400_000, isComplete: true },
      );
    const { id } = await fillStore(first, {
      parts: 3,
      partBytes: 9e6,
      segments: 8,
      segmentBytes: 1e4,
    });
    const part = `${backupFolder(TIMELINE, id)}data-2.tar.zst`;
    const intact = await readObject(first, part);
    await first.put(part, Buffer.alloc(intact.length));
    assert.equal((await copy(first, second)).problem.reason, 'SourceDamaged');
    assert.equal(await readObject(second, part), null);

    await first.put(part, intact);
    const { problem, warnings, backup, moved } = await copy(first, second);
    assert.deepEqual([problem, warnings, backup, moved.segments], [undefined, [], id, 8]);
    assert.equal((await copy(first, second)).moved.bytes, 0);
    await copy(second, third);
    for await (const { key } of first.list(FOLDER))
      assert.ok((await readObject(first, key)).equals(await readObject(third, key)), key);
    await assert.rejects(copy(await open(), second), /are the same place/);
  });
}

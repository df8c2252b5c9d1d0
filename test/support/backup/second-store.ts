/** What the tests and the benchmark of the second store share. */
import { hash, randomBytes } from 'node:crypto';
import { zstdCompressSync } from 'node:zlib';
import { backupFolder } from '@radondb/api/backup';
import { COPY_BACKUPS_ANNOTATION } from '@radondb/api/v1';
import { encodeSegmentHeader } from '../../../lib/backup/src/archiver/format.ts';
import { asJson } from '../../../lib/backup/src/backups/marks.ts';
import { FOLDER, gtids, TIMELINE, WRITER } from '../../../lib/backup/test/archiver/an-archive.ts';
import { aManifest } from '../../../lib/backup/test/backups/a-backup.ts';
import { eventually } from '../wait.ts';

/** Rows that are half random hexadecimal digits and half repeated text. */
export const BULK = {
  /** Of one batch. */
  megabytes: 4,
  create: 'CREATE TABLE IF NOT EXISTS app.bulk (id INT PRIMARY KEY, v VARBINARY(4000))',
  insert: (batch: number) => `INSERT IGNORE INTO app.bulk
    WITH RECURSIVE s (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM s WHERE n < 999)
    SELECT ${batch * 1_000} + n, CONCAT(HEX(RANDOM_BYTES(1000)), REPEAT('radondb ', 250)) FROM s`,
  checksum: 'SELECT COUNT(*) AS n, SUM(CRC32(CONCAT(id, v))) AS crc FROM app.bulk',
};

/** Requests copies until the second store can restore that time. @returns `status.backupCopy` */
export function copyUpTo(timeMs: number, { status, annotate }, patience) {
  let request = '';
  const look = async () => {
    const { backupCopy } = await status();
    if (Date.parse(backupCopy?.recoverable?.to) >= timeMs) return backupCopy;
    if (request === '' || backupCopy?.lastRun?.request === request) {
      const next = String(Date.now());
      await annotate(`${COPY_BACKUPS_ANNOTATION}=${next}`);
      request = next;
    }
    return false;
  };
  return eventually('the second store is current', look, patience);
}

/** Stores a backup and the archive after it. Both have valid digests and random content. */
export async function fillStore(store, { parts, partBytes, segments, segmentBytes }) {
  const draft = aManifest(1, 1);
  const folder = backupFolder(TIMELINE, draft.id);
  const put = async (file: string, bytes: number) => {
    const content = randomBytes(bytes);
    await store.put(folder + file, content);
    return { file, bytes, storedBytes: bytes, sha256: hash('sha256', content) };
  };
  const bytes = parts * partBytes;
  const sizes = { bytes, diskBytes: bytes, storedBytes: bytes + 1 };
  const data = { fileList: await put('files.json.zst', 1), parts: [], recipients: [], ...sizes };
  for (let n = 1; n <= parts; n += 1) data.parts.push(await put(`data-${n}.tar.zst`, partBytes));
  const manifest = { ...draft, formatVersion: 2, data };
  await store.put(`${folder}manifest.json`, asJson(manifest));
  const binlog = Buffer.from(randomBytes(segmentBytes).toString('hex'));
  const body = zstdCompressSync(binlog);
  for (let n = 2; n <= segments + 1; n += 1) {
    const { key, line } = encodeSegmentHeader(FOLDER, {
      writer: WRITER,
      source: (n >> 2).toString(16).padStart(12, '0'),
      before: gtids(`1-${n - 1}`),
      gtids: gtids(`${n}`),
      lastCommitMs: Date.now(),
      bytes: binlog.length,
    });
    await store.put(key, Buffer.concat([line, body]));
  }
  return manifest;
}

/** Checks a segment on its way to the second store, without the private key. */
import { codeOf, messageOf } from '@radondb/runtime';
import type { openSegment } from '../archiver/catalog.ts';
import { ArchiveDamagedError } from '../archiver/format.ts';
import { checked, decodeObject } from '../backups/codec.ts';
import { AGE_MAGIC } from '../backups/encryption.ts';
import type { Chunks } from '../store/store.ts';

/**
 * The stored bytes of the segment. It throws before its end if they are damaged. Of an encrypted
 * segment whose header has no digest, only the beginning can be checked.
 * @throws ArchiveDamagedError, StoreError
 */
export async function* checkedSegment(
  key: string,
  { header, line, start, rest }: Awaited<ReturnType<typeof openSegment>>,
): Chunks {
  let head = start;
  while (head.length < AGE_MAGIC.length) {
    const next = await rest.next();
    if (next.done === true) break;
    head = Buffer.concat([head, next.value]);
  }
  const body = (async function* (): Chunks {
    yield head;
    yield* { [Symbol.asyncIterator]: () => rest };
  })();
  yield line;
  try {
    if (header.stored !== undefined) yield* checked(body, header.stored, 'it');
    else if (head.subarray(0, AGE_MAGIC.length).equals(AGE_MAGIC)) yield* body;
    else yield* decodable(key, body, header.bytes);
  } catch (cause) {
    if (codeOf(cause) !== 'BackupDamaged') throw cause;
    throw new ArchiveDamagedError(key, messageOf(cause), { cause });
  }
}

/** Passes compressed bytes through, and lets zstd compare its checksum. */
async function* decodable(key: string, body: Chunks, expectedBytes: number): Chunks {
  const read: Uint8Array[] = [];
  async function* noted(): Chunks {
    for await (const chunk of body) {
      read.push(chunk);
      yield chunk;
    }
  }
  let bytes = 0;
  for await (const { length } of decodeObject(noted(), { name: 'it' })) {
    bytes += length;
    yield* read.splice(0);
  }
  if (bytes !== expectedBytes)
    throw new ArchiveDamagedError(key, `it has ${bytes} of ${expectedBytes} bytes`);
  yield* read;
}

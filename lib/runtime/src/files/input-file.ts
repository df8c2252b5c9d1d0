/** Reads a file that a user has named, such as a manifest, a kubeconfig or a certificate. */
import { createReadStream } from 'node:fs';
import { readLimited } from '../http.ts';

/** Parsing YAML takes many times the size of the file in memory. */
const LIMIT_MIB = 16;

/**
 * Stops at the limit, so that it also works for a pipe or a device.
 * @param stream replaces the file, as standard input does
 * @throws the error of the file system, or one with the code EFBIG
 */
export async function readInputFile(
  path: string,
  stream: AsyncIterable<Buffer> = createReadStream(path),
): Promise<Buffer> {
  const bytes = await readLimited(stream, LIMIT_MIB * 1024 ** 2);
  if (bytes !== null) return bytes;
  const message = `${path} is larger than the limit of ${LIMIT_MIB} MiB`;
  throw Object.assign(new Error(message), { code: 'EFBIG' });
}

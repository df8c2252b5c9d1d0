/** Turns the bytes of users' files and statements into text. */
import iconv from 'iconv-lite';

/** Windows PowerShell redirects output as UTF-16. Other tools write it without a byte order mark. */
export function encodingOf(bytes: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  const head = Buffer.from(bytes.subarray(0, 4)).toString('hex');
  if (/^(fffe|(?!00)..00..00)/.test(head)) return 'utf-16le';
  return /^(feff|00(?!00)..00..)/.test(head) ? 'utf-16be' : 'utf-8';
}

/**
 * A decoder for a stream. It removes a byte order mark, and replaces invalid bytes unless `fatal`.
 * @throws Error if the encoding is unknown
 */
export function decoderOf(encoding: string, fatal: boolean): ReturnType<typeof iconv.getDecoder> {
  const options = { stripBOM: true, fatal };
  return iconv.getDecoder(encoding as Parameters<typeof iconv.getDecoder>[0], options);
}

/** @throws Error if the encoding is unknown, or with `fatal` if the bytes are not valid in it */
export function decodeText(
  bytes: Uint8Array,
  { encoding = encodingOf(bytes), fatal = false }: { encoding?: string; fatal?: boolean } = {},
): string {
  const decoder = decoderOf(encoding, fatal);
  return decoder.write(Buffer.from(bytes)) + (decoder.end() ?? '');
}

/** Values with which mysqld starts, and then refuses every client or every replica. */
import { wholeNumber } from './variable-value.ts';

/** The settings, by their current names. */
type Texts = ReadonlyMap<string, string>;

const isOn = (text = ''): boolean => ['ON', 'TRUE', '1'].includes(text.toUpperCase());
const allowsTls13 = (all: Texts): boolean => /1\.3/.test(all.get('tls_version') ?? 'TLSv1.3');

/** For a server with the operator's certificate, which has an ECDSA key. */
export function cipherProblem(text: string, all: Texts): string | undefined {
  const needsRsa = text.split(':').every((cipher) => cipher.toUpperCase().includes('-RSA-'));
  return needsRsa && !allowsTls13(all)
    ? "has only RSA ciphers, but the operator's certificate is ECDSA, so every TLS login would fail: add ECDHE-ECDSA-AES256-GCM-SHA384, or supply an RSA certificate in spec.tls"
    : undefined;
}

export function cipherSuitesProblem(text: string, all: Texts): string | undefined {
  return text === '' && allowsTls13(all)
    ? 'must not be empty while TLSv1.3 is enabled, or every TLS login would fail: to disable TLSv1.3, set tls_version: TLSv1.2'
    : undefined;
}

export function compressionProblem(text: string, all: Texts): string | undefined {
  return isOn(all.get('replica_compressed_protocol')) && !/zlib/i.test(text)
    ? 'must include zlib while replica_compressed_protocol is ON, or no replica could connect'
    : undefined;
}

export function memoryChunkProblem(text: string, all: Texts): string | undefined {
  const limit = wholeNumber(all.get('global_connection_memory_limit') ?? '');
  const isTooLarge = limit !== undefined && (wholeNumber(text) ?? 0n) > limit;
  return isTooLarge && isOn(all.get('global_connection_memory_tracking'))
    ? 'must not exceed global_connection_memory_limit, or every client would be disconnected'
    : undefined;
}

/** One login over the clients' port, with the TLS settings of a replica's receiver. */
import { readFile } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import mysql, { type Connection } from 'mysql2/promise';

export interface Login {
  readonly host: string;
  readonly port: number;
  readonly localAddress?: string;
  readonly user: string;
  readonly password: string;
  readonly database?: string;
  readonly caFile: string;
}

export type LoginOutcome =
  | { readonly kind: 'accepted' }
  | { readonly kind: 'refused'; readonly cause: string }
  /** Only the error log says why init_connect failed. */
  | { readonly kind: 'init-connect'; readonly connectionId: number }
  /** An error of the server that says nothing about its settings. */
  | { readonly kind: 'busy'; readonly isOfAccount: boolean }
  | { readonly kind: 'unanswered'; readonly cause: string };

const DEADLINE_MS = 3_000;
/** What MySQL 8.4 and 9.7 permit, and their receivers offer. Node's defaults lack the CCM ciphers. */
const CIPHERS = `TLS_AES_128_GCM_SHA256 TLS_AES_256_GCM_SHA384 TLS_CHACHA20_POLY1305_SHA256
  TLS_AES_128_CCM_SHA256 ECDHE-ECDSA-AES128-GCM-SHA256 ECDHE-ECDSA-AES256-GCM-SHA384
  ECDHE-RSA-AES128-GCM-SHA256 ECDHE-RSA-AES256-GCM-SHA384 ECDHE-ECDSA-CHACHA20-POLY1305
  ECDHE-RSA-CHACHA20-POLY1305 ECDHE-ECDSA-AES256-CCM ECDHE-ECDSA-AES128-CCM
  DHE-RSA-AES128-GCM-SHA256 DHE-RSA-AES256-GCM-SHA384 DHE-RSA-AES256-CCM DHE-RSA-AES128-CCM
  DHE-RSA-CHACHA20-POLY1305`.replaceAll(/\s+/gu, ':');
const INIT_CONNECT_FAILED = 1184;
const TRANSIENT_ERRORS: ReadonlySet<number> = new Set([
  // Too many connections or threads, or too little memory.
  1037, 1040, 1041, 1135, 1203, 1226, 4081,
  // A handshake or a statement that was too slow.
  1043, 1158, 1159, 1160, 1161, 3024, 4031,
  // The fence, or a shutdown.
  1053, 1317, 3032, 3169,
]);
/** This one account or its schema was changed. Replicas and clients have others. */
const OF_ACCOUNT: ReadonlySet<number> = new Set([1044, 1045, 1049, 1524, 1820, 1862, 3118, 3955]);

/** Never rejects. */
export async function tryLogin({ caFile, localAddress, ...login }: Login): Promise<LoginOutcome> {
  let connection: Connection | undefined;
  try {
    // Like a receiver, it verifies the CA and not the host name.
    const ssl = { ca: await readFile(caFile, 'utf8'), ciphers: CIPHERS, rejectUnauthorized: true };
    // mysql2 accepts `localAddress`, but does not use it.
    const { host, port } = login;
    const stream = (): Socket => connect({ host, port, localAddress, noDelay: true });
    connection = await mysql.createConnection({
      ...login,
      ssl,
      stream,
      connectTimeout: DEADLINE_MS,
    });
    connection.on('error', () => {});
    // mysqld reports a failure of init_connect in answer to the first statement.
    await connection.query({ sql: 'SELECT 1', timeout: DEADLINE_MS });
    // Without it, mysqld logs and counts an aborted connection.
    await connection.end();
    return { kind: 'accepted' };
  } catch (error) {
    connection?.destroy();
    return outcomeOf(error as DriverError, connection?.threadId ?? 0);
  }
}

type DriverError = Error & { readonly code?: string; readonly errno?: number };

function outcomeOf({ code, errno = 0, message }: DriverError, connectionId: number): LoginOutcome {
  if (errno === INIT_CONNECT_FAILED) return { kind: 'init-connect', connectionId };
  const isOfAccount = OF_ACCOUNT.has(errno);
  if (isOfAccount || TRANSIENT_ERRORS.has(errno)) return { kind: 'busy', isOfAccount };
  if (errno > 0) return { kind: 'refused', cause: `error ${errno}: ${message}` };
  if (code === 'HANDSHAKE_NO_SSL_SUPPORT')
    return { kind: 'refused', cause: 'mysqld could not set up TLS; see its error log' };
  // A connection that is cut during the handshake has this code too.
  if (code === 'HANDSHAKE_SSL_ERROR') {
    if (/alert (handshake failure|protocol version|insufficient security)/u.test(message)) {
      const cause =
        'the TLS handshake failed: tls_version, ssl_cipher and tls_ciphersuites leave no cipher that suits the certificate';
      return { kind: 'refused', cause };
    }
    if (/certificate/u.test(message))
      return { kind: 'refused', cause: `its certificate is not accepted: ${message}` };
  }
  return { kind: 'unanswered', cause: code ?? message };
}

/** Configures the AWS SDK from the settings and the mounted Secrets. */
import { X509Certificate } from 'node:crypto';
import { Agent as HttpAgent } from 'node:http';
import { Agent } from 'node:https';
import { rootCertificates } from 'node:tls';
import { S3Client } from '@aws-sdk/client-s3';
import { CA_FILE, CREDENTIAL_FILES, type S3Settings, type StoreAccess } from '@radondb/api/backup';
import { awaitingContinue } from './await-continue.ts';
import { badKey, credentialsOf, type Secret, secretOf } from './secrets.ts';
import { StoreError } from './store.ts';

const CONNECT_MS = 10_000;

export async function createS3Client(
  settings: S3Settings,
  access: StoreAccess,
  idleTimeoutMs: number,
): Promise<S3Client> {
  const { endpoint } = settings;
  const credentials = credentialsOf(settings, access);
  const authority = secretOf(access.ca ? { [CA_FILE]: access.ca } : undefined, access.caDir);
  // Falling back to another authority would hide the mistake.
  if (settings.caSecret !== undefined && authority === null) {
    throw new StoreError('STORE_MISCONFIGURED', 'The caSecret is not mounted in this pod');
  }
  const ca = authority && { ca: [...rootCertificates, await readAuthority(authority)] };
  return new S3Client({
    region: settings.region ?? process.env['AWS_REGION'] ?? 'us-east-1',
    ...(endpoint !== undefined && { endpoint }),
    forcePathStyle: settings.pathStyle ?? endpoint !== undefined,
    ...(credentials && { credentials: () => readCredentials(credentials) }),
    // Many compatible stores reject the SDK's default checksums. Uploads send Content-MD5.
    requestChecksumCalculation: 'WHEN_REQUIRED',
    responseChecksumValidation: 'WHEN_REQUIRED',
    // The store repeats requests itself, because it must also outlast a rotation of credentials.
    maxAttempts: 1,
    requestHandler: {
      connectionTimeout: Math.min(CONNECT_MS, idleTimeoutMs),
      socketTimeout: idleTimeoutMs,
      // Given only options, the SDK sends large bodies through an agent that lacks the authority.
      httpsAgent: awaitingContinue(new Agent({ keepAlive: true, ...ca })),
      httpAgent: awaitingContinue(new HttpAgent({ keepAlive: true })),
    },
  });
}

async function readCredentials(secret: Secret) {
  const required = async (name: string): Promise<string> => {
    const value = await secret(name);
    if (/^[\x20-\x7e]+$/.test(value)) return value;
    const problem = value === '' ? 'is missing or empty' : 'must be one line of ASCII text';
    throw badKey(name, problem);
  };
  const sessionToken = await secret(CREDENTIAL_FILES.sessionToken);
  return {
    accessKeyId: await required(CREDENTIAL_FILES.accessKeyId),
    secretAccessKey: await required(CREDENTIAL_FILES.secretAccessKey),
    ...(sessionToken !== '' && { sessionToken }),
    // The SDK asks again for credentials that are about to expire, so it sees a rotated Secret.
    expiration: new Date(Date.now() + 60_000),
  };
}

async function readAuthority(secret: Secret): Promise<string> {
  const pem = await secret(CA_FILE);
  try {
    new X509Certificate(pem);
    return pem;
  } catch {
    const problem = `The key ${CA_FILE} of the caSecret is missing or is not a PEM certificate`;
    throw new StoreError('STORE_MISCONFIGURED', problem);
  }
}

/** The signature covers Content-MD5, which the store compares with the body. */
export function signOnlyDigests(client: S3Client): void {
  client.middlewareStack.add(
    (next) => (call) => {
      const { headers } = call.request as { headers: Record<string, string> };
      if ('content-md5' in headers) headers['x-amz-content-sha256'] = 'UNSIGNED-PAYLOAD';
      return next(call);
    },
    { step: 'build' },
  );
}

/** Configures the Google Cloud SDK from the settings and the credentials. */
import { createPrivateKey } from 'node:crypto';
import type { Storage } from '@google-cloud/storage';
import { isRecord } from '@radondb/api';
import { CREDENTIAL_FILES, type GcsSettings } from '@radondb/api/backup';
import { messageOf } from '@radondb/runtime';
import type { AuthClient } from 'google-auth-library';
import { badKey, type Secret } from './secrets.ts';
import { StoreError } from './store.ts';

const { gcsKey: KEY, gcsToken: TOKEN } = CREDENTIAL_FILES;
const SCOPES = ['https://www.googleapis.com/auth/devstorage.read_write'];

/** The result reads the Secret on every call, and makes a new client when it has changed. */
export async function gcsClients(
  { endpoint }: GcsSettings,
  secret: Secret | null,
): Promise<() => Promise<Storage>> {
  const { Storage } = await import('@google-cloud/storage');
  const { Compute, JWT, OAuth2Client } = await import('google-auth-library');
  const create = (authClient: AuthClient): Storage =>
    new Storage({
      ...(endpoint !== undefined && { apiEndpoint: endpoint }),
      authClient,
      useAuthWithCustomEndpoint: true,
      // No request needs a project. Without one, the SDK would ask gcloud and the metadata server.
      projectId: 'unused',
      // BucketStore repeats requests itself, because it must also outlast a rotation of credentials.
      retryOptions: { autoRetry: false },
    });
  if (secret === null) {
    const identity = new Compute();
    const storage = create(identity);
    return async () => {
      await identity.getAccessToken().catch((error: unknown) => {
        const [line] = messageOf(error).split('\n', 1);
        const problem = `No credentialsSecret is set, and the pod has no workload identity: the metadata server gave no token (${line})`;
        throw new StoreError('STORE_CREDENTIALS', problem);
      });
      return storage;
    };
  }
  const authorize = (key: string, token: string): AuthClient => {
    if (key === '' && token !== '') {
      if (!/^[\x21-\x7e]+$/.test(token)) throw badKey(TOKEN, 'must be one line of ASCII text');
      return new OAuth2Client({ credentials: { access_token: token } });
    }
    const client = new JWT({ ...parseKey(key), scopes: SCOPES });
    // The key signs its own tokens, so no token service is involved.
    client.useJWTAccessWithScope = true;
    return client;
  };
  let last: { key: string; token: string; storage: Storage } | undefined;
  return async () => {
    const [key, token] = await Promise.all([secret(KEY), secret(TOKEN)]);
    if (last?.key !== key || last.token !== token)
      last = { key, token, storage: create(authorize(key, token)) };
    return last.storage;
  };
}

/** Other types of credential files can name programs to run and URLs to call, so they are refused. */
function parseKey(text: string): { email: string; key: string; keyId?: string } {
  if (text === '') throw badKey(KEY, 'is missing or empty');
  try {
    const json: unknown = JSON.parse(text);
    const fields = isRecord(json) && json['type'] === 'service_account' ? json : {};
    const { client_email: email, private_key: key, private_key_id: keyId } = fields;
    if (typeof email === 'string' && typeof key === 'string') {
      createPrivateKey(key);
      return { email, key, ...(typeof keyId === 'string' && { keyId }) };
    }
  } catch {
    // The parser's message would quote the key.
  }
  throw badKey(KEY, 'is not the JSON key of a service account');
}

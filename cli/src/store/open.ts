/** Opens the store that `--store` names, without a cluster or a Kubernetes API. */

import {
  CREDENTIAL_FILES,
  type S3Settings,
  type StoreAccess,
  type StoreSettings,
} from '@radondb/api/backup';
import { openStore, type Store, StoreError } from '@radondb/backup/store';
import { messageOf } from '@radondb/runtime';
import { readInputFile } from '@radondb/runtime/files';
import { decodeText } from '@radondb/runtime/text';
import { NotDoneError, UsageError } from '../exit-codes.ts';

export interface StoreOptions {
  readonly store: string;
  readonly endpoint?: string;
  readonly asOf?: string;
  readonly region?: string;
  readonly pathStyle: boolean;
  readonly namespace?: string;
}

/** The store's messages advise fields of the spec, which this command does not read. */
const ADVICE = [
  [/the pod has no workload identity.* is set/, 'set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY'],
  [/check caSecret/, 'set AWS_CA_BUNDLE'],
  [/key ca.crt of the caSecret/, 'file in AWS_CA_BUNDLE'],
  [/set s3.pathStyle: false/, 'pass --no-path-style'],
  [/in another region/, 'in another region; pass --region'],
  [/key credentials.json of the credentialsSecret/, 'file in GOOGLE_APPLICATION_CREDENTIALS'],
  [/credentialsSecret must have exactly one of the keys/, 'environment must have exactly one of'],
  [/key (\w+) of the credentialsSecret/, 'variable $1'],
  [/The backup volume/, 'The folder'],
] as const;

export async function withStore<T>(
  options: StoreOptions,
  env: NodeJS.ProcessEnv,
  work: (store: Store) => Promise<T>,
): Promise<T> {
  const [settings, access] = await placeOf(options, env);
  let store: Store | undefined;
  try {
    store = await openStore(settings, access, { asOf: options.asOf });
    return await work(store);
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    throw new NotDoneError(ADVICE.reduce((text, [a, b]) => text.replace(a, b), error.message));
  } finally {
    store?.close();
  }
}

/** @throws UsageError */
async function placeOf(
  options: StoreOptions,
  env: NodeJS.ProcessEnv,
): Promise<[StoreSettings, StoreAccess]> {
  const { store, endpoint, region, pathStyle } = options;
  if (!store.startsWith('s3://') && (region !== undefined || !pathStyle))
    throw new UsageError('--region and --no-path-style need an s3:// store');
  if (store !== '' && !store.includes('://')) {
    if (endpoint !== undefined) throw new UsageError('--endpoint cannot be used with a folder');
    return [{ volume: {} }, { volumeDir: store }];
  }
  if (endpoint === '') throw new UsageError('--endpoint must not be empty');
  const [, kind, bucket = '', prefix = ''] =
    /^(s3|gs):\/\/([\w.-]+)(?:\/(.*))?$/.exec(store) ??
    /^(azure):\/\/([a-z0-9]+\/[a-z0-9-]+)(?:\/(.*))?$/.exec(store) ??
    [];
  if (kind === undefined)
    throw new UsageError(
      '--store must be a folder, s3://BUCKET, gs://BUCKET or azure://ACCOUNT/CONTAINER, each with an optional /PREFIX. See also --endpoint',
    );
  if (kind === 's3') {
    // The SDK finds the credentials, as it does for the AWS command line.
    const s3 = { bucket, prefix, ...s3OptionsOf(options, env) };
    return [{ s3 }, { ca: await readNamedFile('AWS_CA_BUNDLE', env) }];
  }
  const common = { prefix, ...(endpoint && { endpoint: checked(endpoint) }) };
  if (kind === 'gs') return [{ gcs: { bucket, ...common } }, await gcsAccess(env)];
  const [account = '', container = ''] = bucket.split('/');
  return [{ azure: { account, container, ...common } }, azureAccess(env)];
}

function azureAccess(env: NodeJS.ProcessEnv): StoreAccess {
  const { azureKey, azureSasToken } = CREDENTIAL_FILES;
  const [key = '', sas = ''] = [env[azureKey], env[azureSasToken]];
  if (key || sas) return { credentials: { [azureKey]: key, [azureSasToken]: sas } };
  throw new UsageError(`Set ${azureKey} or ${azureSasToken} to read an azure:// store`);
}

async function gcsAccess(env: NodeJS.ProcessEnv): Promise<StoreAccess> {
  const { gcsKey, gcsToken } = CREDENTIAL_FILES;
  const token = env[gcsToken];
  if (token) return { credentials: { [gcsToken]: token } };
  const key = await readNamedFile('GOOGLE_APPLICATION_CREDENTIALS', env);
  if (key !== undefined) return { credentials: { [gcsKey]: key } };
  throw new UsageError(
    `Set GOOGLE_APPLICATION_CREDENTIALS, or set ${gcsToken} to the output of "gcloud auth print-access-token", to read a gs:// store`,
  );
}

function checked(endpoint: string): string {
  if (/^https?:\/\/[^@?]+$/.test(endpoint) && URL.canParse(endpoint)) return endpoint;
  throw new UsageError('The endpoint must be an http:// or https:// URL without credentials');
}

function s3OptionsOf(options: StoreOptions, env: NodeJS.ProcessEnv): Partial<S3Settings> {
  const { pathStyle } = options;
  const endpoint = options.endpoint ?? (env['AWS_ENDPOINT_URL_S3'] || env['AWS_ENDPOINT_URL']);
  const region = options.region || env['AWS_REGION'] || env['AWS_DEFAULT_REGION'];
  return {
    ...(endpoint && { endpoint: checked(endpoint) }),
    ...(region && { region }),
    ...(!pathStyle && { pathStyle }),
  };
}

async function readNamedFile(
  variable: string,
  env: NodeJS.ProcessEnv,
): Promise<string | undefined> {
  const file = env[variable];
  if (!file) return undefined;
  return await readInputFile(file).then(decodeText, (error: unknown) => {
    throw new UsageError(`Cannot read ${variable}: ${messageOf(error)}`);
  });
}

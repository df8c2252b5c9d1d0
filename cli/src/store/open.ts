/** Opens the store that `--store` names, without a cluster or a Kubernetes API. */
import { readFile } from 'node:fs/promises';
import type { S3Settings } from '@radondb/api/backup';
import { openStore, type Store, StoreError } from '@radondb/backup/store';
import { messageOf } from '@radondb/runtime';
import { NotDoneError, UsageError } from '../exit-codes.ts';

export interface StoreOptions {
  readonly store: string;
  readonly endpoint?: string;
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
  [/The backup volume/, 'The folder'],
] as const;

export async function withStore<T>(
  options: StoreOptions,
  env: NodeJS.ProcessEnv,
  work: (store: Store) => Promise<T>,
): Promise<T> {
  const s3 = s3SettingsOf(options, env);
  let store: Store | undefined;
  try {
    // The SDK finds the credentials, as it does for the AWS command line.
    store = await (s3 === null
      ? openStore({ volume: {} }, { volumeDir: options.store })
      : openStore({ s3 }, { ca: await readAuthority(env) }));
    return await work(store);
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    throw new NotDoneError(ADVICE.reduce((text, [a, b]) => text.replace(a, b), error.message));
  } finally {
    store?.close();
  }
}

/** Null for a folder. @throws UsageError */
function s3SettingsOf(options: StoreOptions, env: NodeJS.ProcessEnv): S3Settings | null {
  const { store, pathStyle } = options;
  if (store !== '' && !store.includes('://')) {
    if (options.endpoint === undefined && options.region === undefined && pathStyle) return null;
    throw new UsageError('--endpoint, --region and --no-path-style need an s3:// store');
  }
  const [, bucket, prefix = ''] = /^s3:\/\/([\w.-]+)(?:\/(.*))?$/.exec(store) ?? [];
  if (bucket === undefined)
    throw new UsageError('--store must be a folder or s3://BUCKET[/PREFIX]. See also --endpoint');
  const endpoint = options.endpoint ?? (env['AWS_ENDPOINT_URL_S3'] || env['AWS_ENDPOINT_URL']);
  if (endpoint && !(/^https?:\/\/[^@]+$/.test(endpoint) && URL.canParse(endpoint)))
    throw new UsageError('The endpoint must be an http:// or https:// URL without credentials');
  if (options.endpoint === '') throw new UsageError('--endpoint must not be empty');
  const region = options.region || env['AWS_REGION'] || env['AWS_DEFAULT_REGION'];
  return {
    ...{ bucket, prefix },
    ...(endpoint && { endpoint }),
    ...(region && { region }),
    ...(!pathStyle && { pathStyle }),
  };
}

async function readAuthority(env: NodeJS.ProcessEnv): Promise<string | undefined> {
  const file = env['AWS_CA_BUNDLE'];
  if (!file) return undefined;
  return await readFile(file, 'utf8').catch((error: unknown) => {
    throw new UsageError(`Cannot read AWS_CA_BUNDLE: ${messageOf(error)}`);
  });
}

/** How a process learns where backups are stored. */

/** `spec.backup.store`, which sets exactly one field. It contains no secret and no mount path. */
export interface StoreSettings {
  readonly s3?: S3Settings;
  readonly azure?: AzureSettings;
  readonly gcs?: GcsSettings;
  /** `path` is a folder inside the mounted volume. */
  readonly volume?: { readonly path?: string };
}

export interface S3Settings {
  readonly bucket: string;
  readonly prefix?: string;
  readonly endpoint?: string;
  readonly region?: string;
  /** @default true with an endpoint, otherwise false */
  readonly pathStyle?: boolean;
  /** If this is set, `credentialsDir` must be mounted. Otherwise workload identity is used. */
  readonly credentialsSecret?: unknown;
  /** If this is set, `caDir` must be mounted. */
  readonly caSecret?: unknown;
  /** `AES256` or `aws:kms`. A `kmsKeyId` implies the latter. */
  readonly serverSideEncryption?: string;
  readonly kmsKeyId?: string;
}

export interface GcsSettings {
  readonly bucket: string;
  readonly prefix?: string;
  readonly endpoint?: string;
  /** If this is set, `credentialsDir` must be mounted. Otherwise workload identity is used. */
  readonly credentialsSecret?: unknown;
}

export interface AzureSettings extends Omit<GcsSettings, 'bucket'> {
  readonly account: string;
  readonly container: string;
}

/** Where the Secrets and the volume of a store are mounted. */
export interface StoreMounts {
  /** Contains the `CREDENTIAL_FILES`. They are read again for every request. */
  readonly credentialsDir?: string | undefined;
  /** Contains `CA_FILE`. */
  readonly caDir?: string | undefined;
  readonly volumeDir?: string | undefined;
  /** Contains age identity files (private keys) under any names. Only readers need it. */
  readonly keyDir?: string | undefined;
}

/** The mounts, or instead the contents of the Secrets, by key. */
export interface StoreAccess extends StoreMounts {
  readonly credentials?: Readonly<Record<string, string>> | undefined;
  /** PEM. */
  readonly ca?: string | undefined;
}

export const CREDENTIAL_FILES = Object.freeze({
  accessKeyId: 'AWS_ACCESS_KEY_ID',
  secretAccessKey: 'AWS_SECRET_ACCESS_KEY',
  /** Optional. */
  sessionToken: 'AWS_SESSION_TOKEN',
  azureKey: 'AZURE_STORAGE_KEY',
  /** Instead of `azureKey`. */
  azureSasToken: 'AZURE_STORAGE_SAS_TOKEN',
  gcsKey: 'credentials.json',
  /** Instead of `gcsKey`. It expires within hours, so it suits only the command line. */
  gcsToken: 'CLOUDSDK_AUTH_ACCESS_TOKEN',
});
export const CA_FILE = 'ca.crt';

/** `own` is the cluster's store. `source` is one that a member restores from, or a Job copies from. */
export type StoreRole = 'own' | 'source';

/** The environment variables that give the mounts of a store. */
export function storeVariables(role: StoreRole = 'own'): Record<keyof StoreMounts, string> {
  const prefix = role === 'own' ? 'RADONDB_STORE' : 'RADONDB_SOURCE_STORE';
  return {
    credentialsDir: `${prefix}_CREDENTIALS_DIR`,
    caDir: `${prefix}_CA_DIR`,
    volumeDir: `${prefix}_VOLUME_DIR`,
    keyDir: `${prefix}_KEY_DIR`,
  };
}

export function storeMounts(
  env: Readonly<Record<string, string | undefined>>,
  role: StoreRole = 'own',
): StoreMounts {
  const names = storeVariables(role);
  return {
    credentialsDir: env[names.credentialsDir],
    caDir: env[names.caDir],
    volumeDir: env[names.volumeDir],
    keyDir: env[names.keyDir],
  };
}

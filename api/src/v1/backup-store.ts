import { type Static, Type } from 'typebox';
import { closed, rules } from './structural.ts';
import { objectNameSchema } from './values.ts';

/** Keys of the Secrets that a store names. */
export const STORE_SECRET_KEYS = Object.freeze({
  accessKeyId: 'AWS_ACCESS_KEY_ID',
  secretAccessKey: 'AWS_SECRET_ACCESS_KEY',
  sessionToken: 'AWS_SESSION_TOKEN',
  ca: 'ca.crt',
});

/** The name of another object in the same namespace. */
export function referenceSchema(description: string): typeof objectNameSchema {
  return Type.String({ ...objectNameSchema, description });
}

/** No part starts with a dot, so a path cannot leave its bucket or volume. */
function pathSchema(description: string): typeof objectNameSchema {
  return Type.String({
    maxLength: 256,
    pattern: '^[A-Za-z0-9_][A-Za-z0-9_.=-]*(/[A-Za-z0-9_][A-Za-z0-9_.=-]*)*/?$',
    description,
    'x-radondb-message':
      'must be a relative path such as mysql/production, made of letters, digits, "_", "-", "=" and "."',
  });
}

const s3Schema = Type.Object(
  {
    bucket: Type.String({
      maxLength: 63,
      pattern: '^[a-z0-9][a-z0-9._-]{1,61}[a-z0-9]$',
      description: 'Name of an existing bucket.',
      'x-radondb-message':
        'must be a bucket name, without s3:// or a path: 3 to 63 lower case letters, digits, "-", "_" and "."',
    }),
    prefix: Type.Optional(pathSchema('Prefix of all keys. Several clusters can share one.')),
    endpoint: Type.Optional(
      Type.String({
        maxLength: 256,
        pattern: '^https?://([A-Za-z0-9][A-Za-z0-9.-]*|\\[[0-9A-Fa-f:]+\\])(:[0-9]{1,5})?/?$',
        description: 'URL of an S3-compatible service. Omit it for Amazon S3.',
        'x-radondb-message':
          'must be a URL without a path or credentials, such as https://minio.example.com:9000',
      }),
    ),
    region: Type.Optional(
      Type.String({
        maxLength: 64,
        pattern: '^[A-Za-z0-9][A-Za-z0-9_-]*$',
        description: 'Region of the bucket. Defaults to us-east-1.',
        'x-radondb-message': 'must be a region such as eu-central-1',
      }),
    ),
    pathStyle: Type.Optional(
      Type.Boolean({
        description:
          'Whether the bucket is addressed in the path instead of the host name. Defaults to true when endpoint is set.',
      }),
    ),
    credentialsSecret: Type.Optional(
      referenceSchema(
        'Secret with AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and optionally AWS_SESSION_TOKEN. New values are used without a restart. Omit it to use workload identity.',
      ),
    ),
    caSecret: Type.Optional(
      referenceSchema('Secret whose ca.crt holds the CA certificates of the endpoint.'),
    ),
    serverSideEncryption: Type.Optional(
      Type.Enum(['AES256', 'aws:kms'], {
        type: 'string',
        description:
          'Server-side encryption to request. Defaults to aws:kms when kmsKeyId is set, and otherwise to the setting of the bucket.',
      }),
    ),
    kmsKeyId: Type.Optional(
      Type.String({
        maxLength: 256,
        pattern: '^[A-Za-z0-9][A-Za-z0-9:/_.-]*$',
        description: 'KMS key for server-side encryption.',
        'x-radondb-message': 'must be the ID, alias or ARN of a KMS key',
      }),
    ),
  },
  {
    ...closed,
    description: 'A bucket of Amazon S3 or a compatible service.',
    ...rules({
      rule: "!has(self.kmsKeyId) || !has(self.serverSideEncryption) || self.serverSideEncryption == 'aws:kms'",
      message: 'requires serverSideEncryption: aws:kms',
      reason: 'FieldValueForbidden',
      fieldPath: '.kmsKeyId',
    }),
  },
);

const volumeSchema = Type.Object(
  {
    claimName: referenceSchema(
      'An existing ReadWriteMany PersistentVolumeClaim that user 999 can write to. Members cannot start while it cannot be mounted.',
    ),
    path: Type.Optional(pathSchema('Directory in the volume. Several clusters can share one.')),
  },
  { ...closed, description: 'A shared volume, such as NFS.' },
);

/** Where backups and the binary log archive are stored. */
export const backupStoreSchema = Type.Object(
  { s3: Type.Optional(s3Schema), volume: Type.Optional(volumeSchema) },
  {
    ...closed,
    description: 'Where backups and archived binary logs are stored.',
    ...rules({
      rule: 'has(self.s3) != has(self.volume)',
      message: 'must have exactly one of s3 and volume',
      reason: 'FieldValueInvalid',
    }),
  },
);

export type BackupStoreSpec = Static<typeof backupStoreSchema>;

import { S3 } from '@aws-sdk/client-s3';

/** @param minio from `startMinio` */
export function s3Of({ endpoint, credentials }) {
  return new S3({ endpoint, credentials, region: 'us-east-1', forcePathStyle: true });
}

export async function enableVersioning(minio) {
  const s3 = s3Of(minio);
  const input = { Bucket: minio.bucket, VersioningConfiguration: { Status: 'Enabled' } };
  await s3.putBucketVersioning(input).finally(() => s3.destroy());
}

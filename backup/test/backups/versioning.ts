import { PutBucketVersioningCommand, S3Client } from '@aws-sdk/client-s3';

/** @param minio from `startMinio` */
export async function enableVersioning({ endpoint, credentials, bucket }) {
  const s3 = new S3Client({ endpoint, credentials, region: 'us-east-1', forcePathStyle: true });
  const input = { Bucket: bucket, VersioningConfiguration: { Status: 'Enabled' } };
  await s3.send(new PutBucketVersioningCommand(input)).finally(() => s3.destroy());
}

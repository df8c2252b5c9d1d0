import type { S3Client } from '@aws-sdk/client-s3';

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

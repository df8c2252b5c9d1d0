/** Creates what is not stored: a review that is answered, a dry run. Such answers have no resource version, which objects of the client must have. */
import { recordOf, tryParseJson } from '@radondb/api';
import { collectionPath, parseStatus, type Resource, withQuery } from '@radondb/kube';
import type { KubeAccess } from './connect.ts';
import type { Fields } from './fields.ts';

/** @throws ApiError with what the API server says against it */
export async function post(
  { transport, call }: KubeAccess,
  resource: Resource,
  body: object,
  options: { readonly namespace?: string; readonly dryRun?: boolean } = {},
): Promise<Fields> {
  const { signal, timeoutMs } = call;
  const answer = await transport.send({
    method: 'POST',
    path: withQuery(collectionPath(resource, options.namespace), {
      dryRun: options.dryRun === true ? 'All' : undefined,
    }),
    body: JSON.stringify(body),
    ...{ signals: [signal], timeoutMs, idempotent: true },
  });
  const parsed = tryParseJson(answer.text);
  if (answer.status < 300) return recordOf(parsed);
  throw parseStatus(answer.status, parsed);
}

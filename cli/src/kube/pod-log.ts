import { objectPath, refusal, withQuery } from '@radondb/kube';
import { PODS } from '@radondb/kube/resources';
import { type LogEntry, LogLines } from '../output/log-lines.ts';
import type { KubeAccess } from './connect.ts';

/** Of the members' pods: the agent is its first process. */
export const CONTAINER = 'mysql';

export interface LogQuery {
  readonly pod: string;
  readonly container?: string;
  readonly follow: boolean;
  readonly tailLines?: number;
  /** Unix milliseconds. */
  readonly sinceMs?: number;
  /** Of the container's life before this one. */
  readonly previous?: boolean;
}

/** Pieces of the log's text. @throws ApiError when there is none, ApiUnreachableError */
export async function* podLog(
  access: KubeAccess,
  namespace: string,
  query: LogQuery,
): AsyncGenerator<string, void, undefined> {
  const { pod, container = CONTAINER, follow, tailLines, sinceMs, previous } = query;
  const path = withQuery(objectPath(PODS, { namespace, name: pod }, 'log'), {
    ...{ container, follow, tailLines },
    previous: previous === true ? true : undefined,
    sinceTime: sinceMs === undefined ? undefined : new Date(sinceMs).toISOString(),
  });
  const { signal, timeoutMs } = access.call;
  const response = await access.transport.open({
    ...{ method: 'GET', path, accept: '*/*', signals: [signal], timeoutMs, idempotent: true },
  });
  try {
    if (response.statusCode !== 200) throw await refusal(response);
    yield* response.setEncoding('utf8');
  } finally {
    response.destroy();
  }
}

/** The whole lines as they come. */
export async function* memberLog(
  access: KubeAccess,
  namespace: string,
  query: LogQuery,
): AsyncGenerator<readonly LogEntry[], void, undefined> {
  const lines = new LogLines(query.pod);
  for await (const text of podLog(access, namespace, query)) yield lines.push(text);
  yield lines.end();
}

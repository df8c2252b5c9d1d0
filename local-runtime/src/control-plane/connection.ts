import { createKubeClient, createTransport, type KubeClient, retryThrottled } from '@radondb/kube';
import type { ApiAddress } from './supervise.ts';

/** A client of an API server whose token and certificate are known. */
export function clientOf(api: Pick<ApiAddress, 'url' | 'token' | 'caPem'>): {
  readonly client: KubeClient;
  close(): void;
} {
  const credentials = {
    headers: { authorization: `Bearer ${api.token}` },
    tls: { ca: api.caPem },
  };
  const transport = createTransport({
    server: new URL(api.url),
    credentials: () => Promise.resolve(credentials),
    refresh: () => {},
  });
  return {
    client: createKubeClient({ transport: retryThrottled(transport) }),
    close: () => transport.close(),
  };
}

import { createKubeClient, type KubeClient, retryThrottled } from '@radondb/kube';
import { tokenTransport } from '../kube/service-account-token.ts';
import type { ApiAddress } from './supervise.ts';

/** A client of an API server whose token and certificate are known. */
export function clientOf(api: Pick<ApiAddress, 'url' | 'token' | 'caPem'>): {
  readonly client: KubeClient;
  close(): void;
} {
  const transport = tokenTransport(api);
  return {
    client: createKubeClient({ transport: retryThrottled(transport) }),
    close: () => transport.close(),
  };
}

/** Keeps the addresses of Services up to date with the pods. */
import { type KubeClient, type KubeObject, Reflector } from '@radondb/kube';
import { PODS, SERVICES } from '@radondb/kube/resources';
import type { Logger } from 'pino';
import { keepHostsFile } from './hosts-file.ts';
import { ServiceProxy } from './service-proxy.ts';
import { serviceTable } from './service-table.ts';

/** Runs until the signal is aborted. */
export function runServices(
  client: KubeClient,
  logger: Logger,
  signal: AbortSignal,
  hostsFile?: string,
): void {
  const proxy = new ServiceProxy(logger);
  const project = (object: KubeObject): KubeObject => object;
  const services = new Reflector({ client, resource: SERVICES, project, logger });
  const pods = new Reflector({ client, resource: PODS, project, logger });
  const update = (): void => proxy.use(serviceTable(services.store.values(), pods.store.values()));
  if (hostsFile !== undefined) {
    const write = keepHostsFile(hostsFile, logger);
    services.onEvent(() => write(services.store.values()));
  }
  for (const source of [services, pods]) {
    source.onEvent(update);
    void source.run(signal);
  }
  signal.addEventListener('abort', () => proxy.close(), { once: true });
}

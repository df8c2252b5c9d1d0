import { createProxy, type ProxyOptions, type TcpProxy } from '@radondb/proxy';
import { codeOf } from '@radondb/runtime';
import { LOOPBACK, PortInUseError } from '@radondb/runtime/command';
import type { ClusterPorts } from '../ports/port-plan.ts';

/** The two stable client addresses of a local cluster, like its Services on Kubernetes. */
export interface Endpoints {
  readonly primary: string;
  readonly replicas: string;
  close(): Promise<void>;
}

/** @throws PortInUseError if another process has taken a port since it was checked */
export async function openEndpoints(
  ports: ClusterPorts,
  shared: Omit<ProxyOptions, 'listen' | 'kind'>,
): Promise<Endpoints> {
  const opened: TcpProxy[] = [];
  const close = async (): Promise<void> => {
    await Promise.all(opened.map((proxy) => proxy.close()));
  };
  for (const kind of ['primary', 'replicas'] as const) {
    const port = ports[kind];
    const proxy = createProxy({ ...shared, listen: { host: LOOPBACK, port }, kind });
    try {
      await proxy.start();
    } catch (cause) {
      await close();
      if (codeOf(cause) !== 'EADDRINUSE') throw cause;
      throw new PortInUseError(`${LOOPBACK}:${port} (the ${kind} endpoint) is in use`, { cause });
    }
    opened.push(proxy);
  }
  return {
    primary: `${LOOPBACK}:${ports.primary}`,
    replicas: `${LOOPBACK}:${ports.replicas}`,
    close,
  };
}

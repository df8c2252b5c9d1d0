import { anyServiceName } from '@radondb/api';
import { redundantLabels } from './metadata.ts';
import type { ClusterModel, DesiredObject } from './model.ts';
import { clientService, type ServicePort } from './service.ts';

export const PROXY_PORTS: readonly ServicePort[] = [
  { name: 'primary', port: 3306, target: 'primaryProxy' },
  { name: 'replicas', port: 3307, target: 'replicasProxy' },
];

/**
 * Routes to the proxy of any member, which follows a new primary without waiting for Kubernetes.
 * Port 3306 is for writes, and 3307 for reads.
 */
export function anyService(model: ClusterModel): DesiredObject {
  return clientService(model, {
    service: 'any',
    name: anyServiceName(model.name),
    ports: PROXY_PORTS,
    selector: redundantLabels(model, 'instance'),
  });
}

import { anyServiceName } from '@radondb/api';
import type { ClusterModel, DesiredObject } from './model.ts';
import { clientService, type ServicePort } from './service.ts';

export const PROXY_PORTS: readonly ServicePort[] = [
  { name: 'primary', port: 3306, target: 'primaryProxy' },
  { name: 'replicas', port: 3307, target: 'replicasProxy' },
];

/** Through the proxy of any member: it follows the committed primary at once, without Kubernetes. 3306 writes, 3307 reads. */
export function anyService(model: ClusterModel): DesiredObject {
  return clientService(model, {
    service: 'any',
    name: anyServiceName(model.name),
    ports: PROXY_PORTS,
  });
}

import { READS_LABEL, ROLE_LABEL, replicasServiceName } from '@radondb/api';
import type { ClusterModel, DesiredObject } from './model.ts';
import { clientService } from './service.ts';

/** A replica that serves no reads is not ready, and so is not an endpoint. */
export function replicasService(model: ClusterModel): DesiredObject {
  const mayUsePrimary = model.ha.readFallback === 'primary';
  return clientService(model, {
    service: 'replicas',
    name: replicasServiceName(model.name),
    ports: [{ name: 'mysql', port: 3306, target: 'mysql' }],
    selector: mayUsePrimary ? { [READS_LABEL]: 'true' } : { [ROLE_LABEL]: 'replica' },
  });
}

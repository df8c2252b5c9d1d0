import { binlogServiceName, ROLE_LABEL } from '@radondb/api';
import { redundantLabels } from './metadata.ts';
import type { ClusterModel, DesiredObject } from './model.ts';
import { clientService } from './service.ts';

/**
 * The pods do not declare its port, so that enabling the endpoint leaves their template as it is.
 */
export function binlogService(model: ClusterModel): readonly DesiredObject[] {
  if (model.ha.binlogEndpoint !== true) return [];
  return [
    clientService(model, {
      service: 'binlog',
      name: binlogServiceName(model.name),
      ports: [{ name: 'mysql', port: 3306, target: 'binlog' }],
      selector: { [ROLE_LABEL]: 'primary', ...redundantLabels(model, 'instance') },
    }),
  ];
}

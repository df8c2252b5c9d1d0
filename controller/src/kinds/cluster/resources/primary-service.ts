import { primaryServiceName, ROLE_LABEL } from '@radondb/api';
import { redundantLabels } from './metadata.ts';
import type { ClusterModel, DesiredObject } from './model.ts';
import { clientService } from './service.ts';

/** Routes directly to the primary's mysqld. */
export function primaryService(model: ClusterModel): DesiredObject {
  // A standby has no primary. Its proxies tell clients which site is active, and they lead to the
  // new primary as soon as this site is promoted.
  if (model.isStandby === true || model.sites?.active !== model.sites?.self) {
    const ports = [{ name: 'mysql', port: 3306, target: 'primaryProxy' }] as const;
    return clientService(model, {
      service: 'primary',
      name: primaryServiceName(model.name),
      ports,
      selector: redundantLabels(model, 'instance', 'managed-by'),
    });
  }
  return clientService(model, {
    service: 'primary',
    name: primaryServiceName(model.name),
    ports: [{ name: 'mysql', port: 3306, target: 'mysql' }],
    selector: { [ROLE_LABEL]: 'primary' },
  });
}

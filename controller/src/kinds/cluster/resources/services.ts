/** The Services that lead to the members. */
import {
  binlogServiceName,
  membersServiceName,
  primaryServiceName,
  READS_LABEL,
  ROLE_LABEL,
  replicasServiceName,
} from '@radondb/api';
import { SERVICES } from '@radondb/kube/resources';
import { memberSelector, objectOf, redundantLabels } from './metadata.ts';
import type { ClusterModel, DesiredObject } from './model.ts';
import { clientService, servicePort } from './service.ts';

/**
 * Gives the members their DNS names. It includes unready pods, which must find each other to become
 * ready.
 */
export function membersService(model: ClusterModel): DesiredObject {
  return objectOf({
    resource: SERVICES,
    model,
    name: membersServiceName(model.name),
    fields: {
      spec: {
        type: 'ClusterIP',
        clusterIP: 'None',
        publishNotReadyAddresses: true,
        selector: memberSelector(model),
        ports: [
          servicePort({ name: 'mysql', port: 3306, target: 'mysql' }),
          servicePort({ name: 'raft', port: 2380, target: 'raft' }),
          servicePort({ name: 'api', port: 8443, target: 'api' }),
          servicePort({ name: 'metrics', port: 9104, target: 'metrics' }),
        ],
      },
    },
  });
}

/** Routes directly to the primary's mysqld. */
export function primaryService(model: ClusterModel): DesiredObject {
  // A standby has no primary. Its proxies tell clients which site is active, and they lead to the
  // new primary as soon as this site is promoted.
  const isStandby = model.isStandby === true || model.sites?.active !== model.sites?.self;
  return clientService(model, {
    service: 'primary',
    name: primaryServiceName(model.name),
    ports: [{ name: 'mysql', port: 3306, target: isStandby ? 'primaryProxy' : 'mysql' }],
    selector: isStandby
      ? redundantLabels(model, 'instance', 'managed-by')
      : { [ROLE_LABEL]: 'primary' },
  });
}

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

/** Columns of `kubectl get` that several kinds share. */
import type { PrinterColumn } from './custom-resource.ts';

export const age: PrinterColumn = {
  name: 'Age',
  type: 'date',
  jsonPath: '.metadata.creationTimestamp',
  description: 'Creation time.',
};
export const status: PrinterColumn = {
  name: 'Status',
  type: 'string',
  jsonPath: '.status.conditions[?(@.type=="Ready")].reason',
  description: 'Reason of the Ready condition.',
};
export const message: PrinterColumn = {
  name: 'Message',
  type: 'string',
  jsonPath: '.status.conditions[?(@.type=="Ready")].message',
  description: 'Message of the Ready condition.',
  priority: 1,
};
export const cluster: PrinterColumn = {
  name: 'Cluster',
  type: 'string',
  jsonPath: '.spec.clusterRef.name',
  description: 'Name of the MysqlCluster.',
};
export const ready: PrinterColumn = {
  name: 'Ready',
  type: 'string',
  jsonPath: '.status.conditions[?(@.type=="Ready")].status',
  description: 'Whether MySQL matches the spec.',
};

export function column(name: string, jsonPath: string, description: string): PrinterColumn {
  return { name, type: 'string', jsonPath, description };
}

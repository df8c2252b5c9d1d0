/** The CustomResourceDefinitions, made from the schemas of `src/v1`. */

export { renderApiReference } from './crd/api-reference.ts';
export * from './crd/backup-kinds.ts';
export { customResourceDefinition, type KindDescription } from './crd/custom-resource.ts';
export { KINDS, MYSQL_CLUSTER, MYSQL_DATABASE, MYSQL_USER } from './crd/kinds.ts';
export * from './crd/restore-kind.ts';

export * from './command.ts';
export { findKubeParts } from './kube/find.ts';
export { type KubeMissingCode, KubeMissingError } from './kube/kube-missing-error.ts';
export {
  CONTROL_PLANE,
  KUBE_PART_NAMES,
  type KubePartName,
  LOCAL_CONTROL_PLANE,
  NODE_PARTS,
} from './kube/parts.ts';
export type { BuildProgress, FindKubeOptions, KubeProgram, KubeSource } from './kube/types.ts';
export * from './mysqld/debian-mirror.ts';
export * from './mysqld/download.ts';
export { findMysqld } from './mysqld/find.ts';
export * from './mysqld/lock-file.ts';
export * from './mysqld/platform.ts';
export * from './mysqld/print-uris.ts';
export * from './mysqld/private-apt.ts';
export * from './mysqld/series.ts';
export { type ToolMissingCode, ToolMissingError } from './mysqld/tool-missing-error.ts';
export type {
  FetchProgress,
  FindMysqldOptions,
  MysqlInstallation,
  MysqlSource,
  PassedOver,
} from './mysqld/types.ts';
export * from './mysqld/unpack.ts';
export { findOnPath } from './on-path.ts';
export * from './progress-printer.ts';

/** Metadata of the objects of a cluster. */

import {
  API_VERSION,
  CLUSTER_LABEL,
  clusterLabels,
  FIRST_DEFAULTS_VERSION,
  MYSQL_CLUSTER_KIND,
  OPERATION_ANNOTATIONS,
  PROXY_OF_LABEL,
  READER_LABEL,
} from '@radondb/api';
import {
  apiVersionOf,
  type ObjectToWrite,
  type OwnerReference,
  type Resource,
} from '@radondb/kube';
import { contentDigest } from '../../../content-digest.ts';
import type { ClusterModel, DesiredObject } from './model.ts';

/** A digest of the object as last applied, which shows when the desired object has changed. */
export const APPLIED_ANNOTATION = 'radondb.com/applied';
/** kubectl's own copy of the whole object. */
export const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';
/**
 * On the MysqlCluster, a new value requests a rolling restart. On a pod, it is the value that the
 * pod was created with.
 */
export const RESTART_ANNOTATION = OPERATION_ANNOTATIONS.restart;
/** On a StatefulSet: the time of a `kubectl rollout restart` that is not carried out, or empty. */
export const IGNORED_RESTART_ANNOTATION = 'radondb.com/ignored-restart';
/**
 * For objects that can outlive the MysqlCluster. With label tracking, Argo CD assigns an object
 * without an owner to the application in `app.kubernetes.io/instance`, and prunes it because it is
 * not in Git.
 */
export const NOT_PRUNED = Object.freeze({
  'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false',
  'argocd.argoproj.io/compare-options': 'IgnoreExtraneous',
});
/** Identity of the data, on its volumes. */
export const CLUSTER_ID_LABEL = 'radondb.com/cluster-id';
/** On the volumes of a cluster that was created with later defaults than the first. */
export const DEFAULTS_VERSION_LABEL = 'radondb.com/defaults-version';
/** On the volume claims, but not in their immutable template: `status.mysqlVersion`. */
export const SERIES_LABEL = 'radondb.com/mysql-series';

/** The labels of a volume claim. They outlive the ConfigMap when the volumes are retained. */
export function claimLabels(model: ClusterModel): Readonly<Record<string, string>> {
  const { name, clusterId, defaultsVersion } = model;
  const labels = { ...model.claims?.labels, ...clusterLabels(name), [CLUSTER_ID_LABEL]: clusterId };
  // The claim template of an existing StatefulSet is immutable.
  if (defaultsVersion === FIRST_DEFAULTS_VERSION) return labels;
  return { ...labels, [DEFAULTS_VERSION_LABEL]: String(defaultsVersion) };
}

type Named = Pick<ClusterModel, 'name' | 'namespace' | 'uid'>;

export function ownerReference({ name, uid }: Pick<ClusterModel, 'name' | 'uid'>): OwnerReference {
  return {
    apiVersion: API_VERSION,
    kind: MYSQL_CLUSTER_KIND,
    name,
    uid,
    controller: true,
    blockOwnerDeletion: true,
  };
}

/** Selects all members. It must not change, because the selector of a StatefulSet is immutable. */
export function memberSelector({ name }: Pick<ClusterModel, 'name'>): Record<string, string> {
  return { 'app.kubernetes.io/name': 'mysql', [CLUSTER_LABEL]: name };
}

/**
 * Policies such as the Deployment Safeguards of AKS refuse Services with equal selectors. Members of
 * every release have these labels, so adding them makes a selector distinct and selects the same pods.
 */
export function redundantLabels(
  model: Pick<ClusterModel, 'name' | 'hasRelabeledPod'>,
  ...names: readonly ('instance' | 'managed-by')[]
): Record<string, string> {
  if (model.hasRelabeledPod === true) return {};
  const keys = names.map((name) => `app.kubernetes.io/${name}`);
  return Object.fromEntries(
    Object.entries(clusterLabels(model.name)).filter(([key]) => keys.includes(key)),
  );
}

/** No selector of the members matches these. */
export function proxySelector({ name }: Pick<ClusterModel, 'name'>): Record<string, string> {
  return { 'app.kubernetes.io/name': 'mysql-proxy', [PROXY_OF_LABEL]: name };
}

/** Selects only the voters. Any number of readers may be unavailable. */
export function voterSelector(model: Pick<ClusterModel, 'name'>) {
  return {
    matchLabels: memberSelector(model),
    matchExpressions: [{ key: READER_LABEL, operator: 'DoesNotExist' }],
  };
}

/** Selects only the readers. It must not change, because their StatefulSet uses it. */
export function readerSelector(model: Pick<ClusterModel, 'name'>) {
  return { matchLabels: { ...memberSelector(model), [READER_LABEL]: 'true' } };
}

/** Builds an object of the cluster with its labels, its owner and a digest of its content. */
export function objectOf(options: {
  readonly resource: Resource;
  readonly model: Named;
  readonly name: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  /** The object has no owner, so it survives the deletion of the MysqlCluster. */
  readonly outlives?: boolean;
  /** Default: the MysqlCluster. */
  readonly owner?: OwnerReference;
  readonly fields: Readonly<Record<string, unknown>>;
}): DesiredObject {
  const { resource, model, name, annotations = {}, outlives = false, fields } = options;
  const object: ObjectToWrite = {
    apiVersion: apiVersionOf(resource),
    kind: resource.kind,
    metadata: {
      name,
      namespace: model.namespace,
      labels: { ...options.labels, ...clusterLabels(model.name) },
      annotations,
      ...(outlives ? {} : { ownerReferences: [options.owner ?? ownerReference(model)] }),
    },
    ...fields,
  };
  const marked = { ...annotations, [APPLIED_ANNOTATION]: contentDigest(object) };
  return {
    resource,
    object: {
      ...object,
      metadata: { ...object.metadata, namespace: model.namespace, annotations: marked },
    },
  };
}

/** The writes for a cluster whose members may not run mysqld yet. Pure. */
import {
  authoritySecretName,
  type CompleteMysqlCluster,
  configMapName,
  internalSecretName,
  tlsSecretName,
} from '@radondb/api';
import { objectKey } from '@radondb/kube/clusters';
import type { Action } from '../actions.ts';
import { planObjects } from '../objects/plan.ts';
import type { Observation } from '../observation.ts';
import { namesOf, type PersistedState, readConfig } from '../persisted-state.ts';
import { modelOf } from '../resources/model-of.ts';
import { planSecrets } from '../secrets/plan.ts';
import { planTls } from '../tls/plan.ts';
import { restoringPods } from './restoring-pods.ts';

export function planHeld(
  observation: Observation,
  cluster: CompleteMysqlCluster,
  persisted: PersistedState,
): readonly Action[] {
  const { separation } = persisted;
  const isStopped =
    separation?.step === 'compare' && readConfig(observation)?.separation?.step === 'stop';
  // No rollout compares the revisions of these pods.
  const secrets = { tls: '', credentials: '' };
  const model = modelOf({ cluster, persisted, secrets, operator: observation.operator });
  const isRestoring = restoringPods(observation).length > 0;
  const objects = planObjects(observation, model)
    // A StatefulSet without replicas would adopt the pods and delete them.
    .actions.filter((it) => it.do !== 'event' && !(isRestoring && isOfStatefulSet(it)))
    .map((it) => ifUnchanged(observation, it));
  return [
    ...planOwnSecrets(observation, cluster, persisted, isStopped && separation.isCopy),
    ...objects,
  ];
}

/** @param replaces the CA and the internal passwords are generated as for a new cluster */
function planOwnSecrets(
  observation: Observation,
  cluster: CompleteMysqlCluster,
  persisted: PersistedState,
  replaces: boolean,
): readonly Action[] {
  const objects = new Map(observation.objects);
  for (const nameOf of replaces ? [authoritySecretName, tlsSecretName, internalSecretName] : [])
    objects.delete(objectKey('Secret', nameOf(cluster.metadata.name)));
  const seen = { ...observation, objects };
  // The original's CA must not sign anything for the copy.
  const mayIssue = persisted.separation?.step !== 'stop';
  return [
    ...(mayIssue ? planTls(seen, cluster, namesOf(persisted).members).actions : []),
    ...planSecrets(seen, cluster, null).actions,
  ].map((it) =>
    it.do === 'renew-certificates' || it.do === 'generate-internal' ? { ...it, replaces } : it,
  );
}

function isOfStatefulSet(action: Action): boolean {
  if (action.do === 'recreate-stateful-set') return true;
  return action.do === 'apply' && action.desired.resource.kind === 'StatefulSet';
}

/** A plan that was made from a stale cache must not undo a later step. */
function ifUnchanged({ objects, cluster }: Observation, action: Action): Action {
  const map = objects.get(objectKey('ConfigMap', configMapName(cluster.metadata.name)));
  if (!map || action.do !== 'apply' || action.desired.resource.kind !== 'ConfigMap') return action;
  const { resource, object } = action.desired;
  const metadata = { ...object.metadata, resourceVersion: map.metadata.resourceVersion };
  return { do: 'apply', desired: { resource, object: { ...object, metadata } } };
}

/** Decides when passwords are generated or rotated. Pure: `apply.ts` creates the random values. */
import { createHmac } from 'node:crypto';
import {
  authoritySecretName,
  type CompleteMysqlCluster,
  configMapName,
  credentialsSecretName,
  internalSecretName,
  tlsSecretName,
} from '@radondb/api';
import { objectKey, secretTexts } from '@radondb/kube/clusters';
import { contentDigest } from '../../../content-digest.ts';
import { type Action, EVENT_REASONS, normalEvent } from '../actions.ts';
import type { Observation } from '../observation.ts';
import { CREDENTIALS_ANNOTATION } from '../resources/config-map.ts';
import { covers } from '../resources/covers.ts';
import { NOT_PRUNED, ownerReference } from '../resources/metadata.ts';
import type { ClusterModel } from '../resources/model.ts';
import { PENDING_ANNOTATION, ROTATE_ANNOTATION, type SecretOwner } from '../resources/secrets.ts';
import { canOverlap } from './credentials.ts';
import { passwordsRevision } from './internal-passwords.ts';

export interface SecretsPlan {
  readonly actions: readonly Action[];
  /** Digests of the Secrets that pods read at startup. Null until the Secrets are written. */
  readonly digests: ClusterModel['secrets'] | null;
  /** What the ConfigMap records about the Secrets. */
  readonly recorded: Pick<ClusterModel, 'pinsCredentials' | 'passwordsRevision'>;
}

/** @param tlsRevision from `planTls` */
export function planSecrets(
  observation: Observation,
  cluster: CompleteMysqlCluster,
  tlsRevision: string | null,
): SecretsPlan {
  const { name } = cluster.metadata;
  const owner: SecretOwner = {
    name,
    namespace: cluster.metadata.namespace ?? 'default',
    uid: cluster.metadata.uid ?? '',
    storage: { size: '', className: null, reclaimPolicy: cluster.spec.storage.reclaimPolicy },
  };
  const internal = secretTexts(observation, internalSecretName(name));
  const credentials = secretTexts(observation, credentialsSecretName(name));
  const actions: Action[] = [];
  const rotation = cluster.metadata.annotations?.[ROTATE_ANNOTATION] ?? '';
  if (internal === null) actions.push({ do: 'generate-internal', owner });
  if (credentials === null) actions.push({ do: 'generate-credentials', owner, rotation });
  else if (rotation !== '' && rotation !== rotationOf(observation, name)) {
    actions.push({
      do: 'rotate-credentials',
      owner,
      rotation,
      overlaps: canOverlap(observation, cluster),
    });
  }
  const digests = actions.length > 0 ? null : digestsOf(internal, credentials, tlsRevision);
  const pinned = pinnedRevision(observation, digests?.credentials ?? null);
  return {
    actions: [...actions, ...actions.flatMap(eventsOf), ...ownership(observation, owner)],
    digests: digests && { ...digests, credentials: pinned ?? digests.credentials },
    recorded: {
      pinsCredentials: pinned !== null,
      passwordsRevision: passwordsRevision(observation),
    },
  };
}

/**
 * The revision of existing pods includes a digest of the credentials. It stays as it is, because the
 * agents reload them. So neither a new password nor a new operator restarts a member.
 */
function pinnedRevision(observation: Observation, current: string | null): string | null {
  const { cluster, objects, reports } = observation;
  const map = objects.get(objectKey('ConfigMap', configMapName(cluster.metadata.name)));
  const hasReport = [...reports.values()].some((report) => report !== null);
  return map?.metadata.annotations?.[CREDENTIALS_ANNOTATION] ?? (hasReport ? current : null);
}

/** Secrets that the data depends on stay as long as its volumes do, also where Argo CD prunes. */
function ownership({ objects }: Observation, owner: SecretOwner): readonly Action[] {
  const { name, uid, storage } = owner;
  const owners = storage.reclaimPolicy === 'Delete' ? [ownerReference(owner)] : [];
  const secrets = [internalSecretName, credentialsSecretName, tlsSecretName, authoritySecretName];
  return secrets
    .map((nameOf) => objects.get(objectKey('Secret', nameOf(name))))
    .filter((secret) => secret !== undefined)
    .filter(({ metadata }) => {
      const isOwned = metadata.ownerReferences?.some((it) => it.uid === uid) === true;
      const shouldBeOwned = owners.length > 0;
      return isOwned !== shouldBeOwned || !covers(metadata.annotations, NOT_PRUNED);
    })
    .map(({ metadata }) => ({ do: 'own-secret', name: metadata.name, uid: metadata.uid, owners }));
}

function digestsOf(
  internal: Readonly<Record<string, string>> | null,
  credentials: Readonly<Record<string, string>> | null,
  tls: string | null,
): ClusterModel['secrets'] | null {
  if (internal === null || credentials === null || tls === null) return null;
  // An HMAC, so that a user's password cannot be guessed from the digest on the pods.
  const { username, password, database } = credentials;
  const keyed = createHmac('sha256', internal['agent'] ?? '')
    .update(JSON.stringify([username, password, database]))
    .digest('hex');
  return { tls, credentials: contentDigest(keyed) };
}

function rotationOf({ objects }: Observation, name: string): string {
  const secret = objects.get(objectKey('Secret', credentialsSecretName(name)));
  const annotations = secret?.metadata.annotations;
  return annotations?.[PENDING_ANNOTATION] ?? annotations?.[ROTATE_ANNOTATION] ?? '';
}

/** The events must not contain a password. */
function eventsOf(action: Action): readonly Action[] {
  if (action.do === 'generate-credentials') {
    const secret = credentialsSecretName(action.owner.name);
    const note = `The application credentials are in Secret ${secret}`;
    return [normalEvent(EVENT_REASONS.credentialsGenerated, 'Generate', note)];
  }
  if (action.do === 'rotate-credentials') {
    const note =
      'The new password takes effect without a restart, when the Secret reaches the primary';
    return [normalEvent(EVENT_REASONS.credentialsRotated, 'Rotate', note)];
  }
  return [];
}

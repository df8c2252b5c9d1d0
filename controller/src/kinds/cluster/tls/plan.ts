/** Issues, renews and rotates certificates, also while the cluster is paused or stalled. Pure. */
import {
  authoritySecretName,
  type CompleteMysqlCluster,
  DEFAULT_CA_OVERLAP_MS,
  PEER_CA_FILE,
  readRequest,
  serverSecretName,
  tlsSecretName,
} from '@radondb/api';
import { objectKey, type SecretTexts, secretTexts } from '@radondb/kube/clusters';
import {
  type Cluster,
  certificatesDigest,
  planCertificates,
  type Rotation,
  STATE_KEYS,
} from '../../../certificates/certificates.ts';
import { type CertificateDecision, isUpToDate } from '../../../certificates/decide.ts';
import {
  changesCertificate,
  type ServerFacts,
  serverChanges,
} from '../../../certificates/server-step.ts';
import { type Action, EVENT_REASONS, normalEvent } from '../actions.ts';
import { mayIssueCertificates } from '../facts/clocks.ts';
import { storedStatus } from '../facts/stored-status.ts';
import type { FeaturePlan } from '../feature.ts';
import { nonTerminatingNames, type Observation } from '../observation.ts';
import type { SecretOwner } from '../resources/secrets.ts';
import { peerCaOf } from './peer-ca.ts';
import { planPublication } from './publish.ts';
import { formatSettings, storedSettings, type TlsSettings } from './settings.ts';
import { rotationIdOf, type TlsState, tlsStateOf } from './state.ts';

/** A kubelet refreshes a mounted ConfigMap within 90 seconds. A local cluster writes it at once. */
const PROPAGATION_MS = { kubelet: 120_000, local: 5_000 } as const;

export interface TlsPlan extends TlsState, FeaturePlan {
  readonly actions: readonly Action[];
  /** Part of the pods' revision. Null while a Secret is missing. */
  readonly podRevision: string | null;
}

/** @param cluster null while it is paused or stalled; the stored settings then stay in force */
export function planTls(
  observation: Observation,
  cluster: CompleteMysqlCluster | null,
  members: readonly string[],
): TlsPlan {
  const { name, namespace = 'default' } = observation.cluster.metadata;
  const authority = secretTexts(observation, authoritySecretName(name));
  const files = secretTexts(observation, tlsSecretName(name));
  const state = tlsStateOf(observation, members);
  const podRevision = authority?.[STATE_KEYS.podRevision] ?? certificatesDigest(files ?? {});
  const isBusy = state.behind.length > 0 && state.refusal === null;
  // Running members trust no other CA, so a new one waits until they stop (stages/conflicts.ts).
  const mayNotCreate = cluster === null || nonTerminatingNames(observation, 'Pod').length > 0;
  if (members.length === 0 || (authority === null && mayNotCreate))
    return { ...state, actions: [], isBusy, podRevision };
  const settings = cluster === null ? storedSettings(authority) : wantedSettings(cluster);
  const { clusterDomain } = observation.operator;
  const names: Cluster = {
    name,
    namespace,
    members,
    clusterDomain,
    extraNames: settings.extraNames,
    binlogEndpoint: settings.binlogEndpoint,
    proxy: settings.proxy,
  };
  const secrets = { authority: authority ?? {}, members: files ?? {} };
  const decision = planCertificates(names, secrets, {
    ms: observation.nowMs,
    isSettled: state.behind.length === 0,
    rotation: requestedRotation(observation),
  });
  const settingsText = formatSettings(settings);
  const isStored = settingsText === (authority?.[STATE_KEYS.settings] ?? '');
  const server = serverChanges(state.authority, {
    ...loadingOf(state, decision),
    // The observation shows the source of the stored settings.
    found: isStored ? foundOf(observation, serverSecretName(name, settings)) : undefined,
    propagationMs: PROPAGATION_MS[observation.operator.isSingleMachine ? 'local' : 'kubelet'],
    nowMs: observation.nowMs,
  });
  const owner = ownerOf(observation, cluster);
  const peerCa = peerCaOf(observation, cluster, state.authority);
  const renewal: Action = {
    do: 'renew-certificates',
    owner,
    cluster: names,
    decision,
    changes: {
      [STATE_KEYS.settings]: settingsText,
      [PEER_CA_FILE]: peerCa,
      ...server,
    },
  };
  const hasNewPeerCa = peerCa !== (state.authority[PEER_CA_FILE] ?? '');
  const isDue =
    !isUpToDate(decision) || !isStored || Object.keys(server).length > 0 || hasNewPeerCa;
  return {
    ...state,
    actions:
      isDue && mayIssueCertificates(observation) ? [renewal, ...eventsOf(decision, server)] : [],
    background: isDue ? [] : planPublication(observation, owner, names, state),
    isBusy,
    podRevision: authority === null || files === null ? null : podRevision,
  };
}

function wantedSettings({ spec }: CompleteMysqlCluster): TlsSettings {
  return {
    ...spec.tls,
    binlogEndpoint: spec.binlog?.endpoint === true,
    proxy: spec.routing.proxy?.enabled === true,
  };
}

function foundOf({ serverSource }: Observation, secretName: string | null): ServerFacts['found'] {
  return secretName === null ? null : serverSource?.found;
}

/** The reports say nothing about certificates that are not in the members' Secret yet. */
function loadingOf(
  { behind, refusal }: TlsState,
  { writeBundle }: CertificateDecision,
): Pick<ServerFacts, 'isSettled' | 'refusal'> {
  if (writeBundle) return { isSettled: false, refusal: null };
  return { isSettled: behind.length === 0, refusal };
}

function requestedRotation(observation: Observation): Rotation | undefined {
  const record = storedStatus(observation).operations?.find(
    ({ operation, state }) => operation === 'rotate-ca' && state === 'Running',
  );
  if (record === undefined) return undefined;
  const request = readRequest('rotate-ca', observation.cluster.metadata.annotations);
  const isSame = request?.id === record.id && 'overlapMs' in request;
  return {
    id: rotationIdOf(record),
    overlapMs: isSame ? request.overlapMs : DEFAULT_CA_OVERLAP_MS,
  };
}

/** Without a spec in force, the Secrets keep the owner that they have. */
function ownerOf(observation: Observation, cluster: CompleteMysqlCluster | null): SecretOwner {
  const { name, namespace = 'default', uid } = observation.cluster.metadata;
  const secret = observation.objects.get(objectKey('Secret', authoritySecretName(name)));
  const isOwned = secret?.metadata.ownerReferences?.some((it) => it.uid === uid) === true;
  const reclaimPolicy = cluster?.spec.storage.reclaimPolicy ?? (isOwned ? 'Delete' : 'Retain');
  return { name, namespace, uid, storage: { size: '', className: null, reclaimPolicy } };
}

function eventsOf({ authority, leaves }: CertificateDecision, server: SecretTexts): Action[] {
  const notes = [
    ...(leaves.length > 0 || authority !== 'keep'
      ? [`${leaves.length} certificates issued; authority: ${authority}`]
      : []),
    ...(changesCertificate(server) ? ['mysqld changes to another server certificate'] : []),
  ];
  return notes.map((note) => normalEvent(EVENT_REASONS.certificatesRenewed, 'Renew', note));
}

/** The condition `CertificatesReady`, for a cluster with `spec.tls` or with a rotation. Pure. */
import {
  binlogServiceName,
  type CompleteMysqlCluster,
  certManagerName,
  PEER_CA_FILE,
  recordOf,
  recordsIn,
  tlsSecretName,
} from '@radondb/api';
import { type ConditionDraft, draftsOf } from '@radondb/api/status';
import { STATE_KEYS } from '../../../certificates/certificates.ts';
import {
  isExpiring,
  isValidFor,
  isVerifiedBy,
  type ServerCertificate,
} from '../../../certificates/server-certificate.ts';
import { needsExchange, refusalOf, servedCertificate } from '../../../certificates/server-step.ts';
import { CONTROLLER_REASONS as R } from '../facts/reasons.ts';
import { storedReason } from '../facts/stored-status.ts';
import type { FeaturePlan } from '../feature.ts';
import type { Observation } from '../observation.ts';
import type { TlsPlan } from './plan.ts';
import { storedSettings } from './settings.ts';
import type { ServerSource } from './source.ts';
import { REFUSAL_REMEDY, rotationProgress } from './state.ts';

const draftOf = draftsOf('CertificatesReady');

/** @param cluster null while its spec is not in force */
export function tlsStatus(
  observation: Observation,
  cluster: CompleteMysqlCluster | null,
  plan: TlsPlan,
): FeaturePlan {
  const hasSettings =
    cluster?.spec.tls !== undefined || plan.authority[STATE_KEYS.settings] !== undefined;
  const isRotating = rotationProgress(plan, observation.nowMs) !== null;
  if (!hasSettings && !isRotating && plan.refusal === null) return { conditions: [] };
  const condition =
    failureOf(observation, plan) ??
    progressOf(observation, cluster, plan) ??
    gapOf(observation, plan) ??
    steadyStateOf(observation, plan);
  return { conditions: [condition] };
}

/** Reports a change of the settings, or a rotation of the CA, that is in progress. */
function progressOf(
  observation: Observation,
  cluster: CompleteMysqlCluster | null,
  plan: TlsPlan,
): ConditionDraft | null {
  const { serverSource, reports, nowMs } = observation;
  const isRequired = cluster?.spec.tls?.mode === 'required';
  const hasOtherMode = (member: string): boolean => {
    const reported = reports.get(member)?.tls?.required;
    return cluster !== null && reported !== undefined && reported !== isRequired;
  };
  const answering = [...reports.keys()].filter((member) => reports.get(member) !== null);
  const pending = answering.filter((it) => hasOtherMode(it) || plan.behind.includes(it));
  const isServed =
    serverSource === undefined ||
    wantedOf(observation)?.certificate === servedCertificate(plan.authority)?.certificate;
  const stillAllowsPlaintext = isRequired && answering.some(hasOtherMode);
  const rotation = rotationProgress(plan, nowMs);
  if (rotation !== null && isServed && !stillAllowsPlaintext)
    return draftOf('True', R.rotatingCa, rotation);
  if (pending.length === 0 && isServed && plan.actions.length === 0) return null;
  return draftOf('False', R.applyingTls, waitingFor(observation, plan, pending));
}

function steadyStateOf(observation: Observation, plan: TlsPlan): ConditionDraft {
  const silent = unconfirmed(observation, plan.behind).join(', ');
  if (silent === '') return draftOf('True', R.certificatesCurrent, inUse(observation, plan));
  const message = `There is no answer from ${silent}, so their certificates are unknown.`;
  return draftOf('Unknown', R.certificatesUnconfirmed, message);
}

/** Reports a problem that the user must correct. */
function failureOf(observation: Observation, plan: TlsPlan): ConditionDraft | null {
  const { serverSource: source, reports, nowMs } = observation;
  const { name } = observation.cluster.metadata;
  const meanwhile = `Meanwhile, ${inUse(observation, plan)}`;
  if (source !== undefined && 'reason' in source.found) {
    const more = storedSettings(plan.authority).certManager ? ` ${issuance(name, source)}` : '';
    const message = `The Secret ${source.secretName} ${source.found.message}.${more} ${meanwhile}`;
    return draftOf('False', source.found.reason, message);
  }
  const wanted = wantedOf(observation);
  const refusal = plan.refusal ?? (wanted && refusalOf(plan.authority, wanted, nowMs));
  if (refusal !== null)
    return draftOf('False', R.certificateRefused, `${refusal} ${REFUSAL_REMEDY} ${meanwhile}`);
  const late = [...reports].find(([, it]) => isExpiring(it?.tls?.expires ?? '', nowMs));
  if (late === undefined) return null;
  const message = `${late[0]} still presents a certificate that is valid only until ${late[1]?.tls?.expires}. If that lasts, its pod does not get the changes of the Secret ${tlsSecretName(name)}: delete the pod.`;
  return draftOf('False', R.certificateExpired, message);
}

/** Reports clients that cannot verify the certificate, which stays in use for all other clients. */
function gapOf(observation: Observation, { authority }: TlsPlan): ConditionDraft | null {
  const { name, namespace = 'default' } = observation.cluster.metadata;
  const [source, served] = [observation.serverSource, servedCertificate(authority)];
  if (source === undefined || served === null) return null;
  const binlogHost = `${binlogServiceName(name)}.${namespace}.svc`;
  if (storedSettings(authority).binlogEndpoint && !isValidFor(served, binlogHost)) {
    const message = `The certificate in the Secret ${source.secretName} is not valid for ${binlogHost}, so binlog consumers that verify the host name cannot connect. Add that name to the certificate. Other clients are not affected.`;
    return draftOf('False', R.certificateNameMissing, message);
  }
  // The bundle of the other site has that site's CAs first.
  const theirs = (authority[PEER_CA_FILE] ?? '') + served.ca;
  if (isVerifiedBy(served, theirs, observation.nowMs)) return null;
  const message = `A root certificate of the other site has the same subject as that of this site, so clients that use the other site's CA bundle cannot verify this site. Give both sites the same root certificate, or roots with different subjects.`;
  return draftOf('False', R.certificateAmbiguous, message);
}

function waitingFor(observation: Observation, plan: TlsPlan, pending: readonly string[]): string {
  const names = [...new Set([...pending, ...plan.behind])].join(', ') || 'the members';
  const silent = plan.behind.filter((it) => observation.reports.get(it) === null).join(', ');
  const wanted = wantedOf(observation);
  return [
    `Waiting for ${names} to load the new TLS settings.`,
    silent !== '' && `There is no answer from ${silent}, and a change of CA needs every member.`,
    wanted !== null &&
      needsExchange(plan.authority, wanted, observation.nowMs) &&
      "The new root certificate has the same name as the previous one, so the members present a certificate of the operator's CA until applications have had time to get the new bundle.",
  ]
    .filter(Boolean)
    .join(' ');
}

/** A member that has not loaded the Secret presents an earlier certificate than the published one. */
function inUse({ reports }: Observation, { authority }: TlsPlan): string {
  const served = servedCertificate(authority);
  if (served === null) return "mysqld presents a certificate of the operator's CA.";
  const presented = [...reports.values()].flatMap((it) => it?.tls?.expires ?? []);
  return `mysqld presents a certificate that is valid until ${[served.expires, ...presented].sort()[0]}.`;
}

function wantedOf({ serverSource: source }: Observation): ServerCertificate | null {
  return source !== undefined && 'certificate' in source.found ? source.found : null;
}

/** A silent member may have an expired certificate, unless the certificates were current before. */
function unconfirmed(observation: Observation, behind: readonly string[]): readonly string[] {
  const { reports } = observation;
  const reason = storedReason(observation, 'CertificatesReady');
  const isKnown = reason === R.certificatesCurrent && [...reports.values()].some(Boolean);
  return isKnown ? [] : behind.filter((member) => reports.get(member) === null);
}

function issuance(cluster: string, { certificate }: ServerSource): string {
  const name = `The Certificate ${certManagerName(cluster)}`;
  if (certificate === null)
    return `${name} does not exist: check that cert-manager is installed, and see the events.`;
  const { conditions } = recordOf(certificate['status']);
  const ready = recordsIn(conditions).find(({ type }) => type === 'Ready')?.['message'];
  return `${name} reports: ${typeof ready === 'string' ? ready.slice(0, 300) : 'no status yet'}.`;
}

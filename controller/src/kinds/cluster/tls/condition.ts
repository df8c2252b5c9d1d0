/** The condition `CertificatesReady`, for a cluster with `spec.tls` or with a rotation. Pure. */
import {
  binlogServiceName,
  type CompleteMysqlCluster,
  certManagerName,
  recordOf,
  serverSecretName,
} from '@radondb/api';
import type { ConditionDraft } from '@radondb/api/status';
import { STATE_KEYS } from '../../../certificates/certificates.ts';
import { isValidFor } from '../../../certificates/server-certificate.ts';
import { servedCertificate } from '../../../certificates/server-step.ts';
import { CONTROLLER_REASONS as R } from '../facts/reasons.ts';
import { storedReason } from '../facts/stored-status.ts';
import type { FeaturePlan } from '../feature.ts';
import type { Observation } from '../observation.ts';
import type { TlsPlan } from './plan.ts';
import { storedSettings } from './settings.ts';
import type { ServerSource } from './source.ts';
import { rotationProgress } from './state.ts';

/** @param cluster null while its spec is not in force */
export function tlsStatus(
  observation: Observation,
  cluster: CompleteMysqlCluster | null,
  plan: TlsPlan,
): FeaturePlan {
  return { conditions: conditionsOf(observation, cluster, plan) };
}

function conditionsOf(
  observation: Observation,
  cluster: CompleteMysqlCluster | null,
  plan: TlsPlan,
): readonly ConditionDraft[] {
  const { authority, behind, unable } = plan;
  const { name, namespace = 'default' } = observation.cluster.metadata;
  const { serverSource: source, reports } = observation;
  const tls = cluster?.spec.tls;
  const rotation = rotationProgress(plan, observation.nowMs);
  if (tls === undefined && authority[STATE_KEYS.settings] === undefined && rotation === null)
    return [];
  const draftOf = (status: ConditionDraft['status'], reason: string, message: string) => [
    { type: 'CertificatesReady', status, reason, message } as const,
  ];
  const served = servedCertificate(authority);
  const inUse =
    served === null
      ? "mysqld presents a certificate of the operator's CA."
      : `mysqld presents a certificate that is valid until ${served.expires}.`;
  const settings = storedSettings(authority);
  if (source !== undefined && 'reason' in source.found) {
    const more = settings.certManager === undefined ? '' : ` ${issuance(name, source)}`;
    const message = `The Secret ${source.secretName} ${source.found.message}.${more} Meanwhile, ${inUse}`;
    return draftOf('False', source.found.reason, message);
  }
  const isRequired = tls?.mode === 'required';
  if (unable.length > 0 && (isRequired || serverSecretName(name, settings) !== null)) {
    const message = `The agent of ${unable.join(', ')} is too old to apply spec.tls: restart the members (kubectl radondb restart ${name}).`;
    return draftOf('False', R.tlsNeedsRestart, message);
  }
  const pending = [...reports].flatMap(([member, report]) => {
    const hasOtherMode = cluster !== null && report?.tls?.required === !isRequired;
    return hasOtherMode || (report !== null && behind.includes(member)) ? [member] : [];
  });
  const isServed = source === undefined || isSame(source.found, served);
  const hasMode = !isRequired || [...reports.values()].every((it) => it?.tls?.required !== false);
  if (rotation !== null && isServed && hasMode) return draftOf('True', R.rotatingCa, rotation);
  if (pending.length > 0 || !isServed || plan.actions.length > 0) {
    const names = [...new Set([...pending, ...behind])].join(', ') || 'the members';
    return draftOf('False', R.applyingTls, `Waiting for ${names} to load the new TLS settings.`);
  }
  // The certificate stays in use, because all other clients can verify it.
  const binlogHost = `${binlogServiceName(name)}.${namespace}.svc`;
  if (source && served && settings.binlogEndpoint && !isValidFor(served, binlogHost)) {
    const message = `The certificate in the Secret ${source.secretName} is not valid for ${binlogHost}, so binlog consumers that verify the host name cannot connect. Add that name to the certificate. Other clients are not affected.`;
    return draftOf('False', R.certificateNameMissing, message);
  }
  const silent = unconfirmed(observation, behind).join(', ');
  if (silent === '') return draftOf('True', R.certificatesCurrent, inUse);
  const message = `There is no answer from ${silent}, so their certificates are unknown.`;
  return draftOf('Unknown', R.certificatesUnconfirmed, message);
}

/** A member with an expired certificate cannot answer. One that only restarts changes nothing. */
function unconfirmed(observation: Observation, behind: readonly string[]): readonly string[] {
  const { reports } = observation;
  const reason = storedReason(observation, 'CertificatesReady');
  const isKnown = reason === R.certificatesCurrent && [...reports.values()].some(Boolean);
  return isKnown ? [] : behind.filter((member) => reports.get(member) === null);
}

function isSame(found: ServerSource['found'], served: ReturnType<typeof servedCertificate>) {
  return 'certificate' in found && found.certificate === served?.certificate;
}

function issuance(cluster: string, { certificate }: ServerSource): string {
  const name = `The Certificate ${certManagerName(cluster)}`;
  if (certificate === null)
    return `${name} does not exist: check that cert-manager is installed, and see the events.`;
  const { conditions } = recordOf(certificate['status']);
  const ready = (Array.isArray(conditions) ? conditions : [])
    .map(recordOf)
    .find(({ type }) => type === 'Ready')?.['message'];
  return `${name} reports: ${typeof ready === 'string' ? ready.slice(0, 300) : 'no status yet'}.`;
}

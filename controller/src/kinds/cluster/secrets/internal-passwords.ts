/**
 * An agent reads `NAME-internal` when it starts, and gives those passwords to mysqld. Members with
 * different passwords cannot replicate, so they may change only while all members are stopped. Pure.
 */
import {
  configMapName,
  type FieldProblem,
  internalSecretName,
  PASSWORDS_ANNOTATION,
} from '@radondb/api';
import { objectKey, secretTexts } from '@radondb/kube/clusters';
import { contentDigest } from '../../../content-digest.ts';
import { nonTerminatingNames, type Observation } from '../observation.ts';

/** MySQL's limit for the password of a replica. */
const MAX_BYTES = 32;

/** The value of `PASSWORDS_ANNOTATION`: the passwords that the members were started with. */
export function passwordsRevision(observation: Observation): string {
  const { current, recorded = current, isUsable } = readPasswords(observation);
  const mayChange = isUsable && !hasMembers(observation);
  return mayChange ? current : recorded;
}

export function checkPasswords(
  observation: Observation,
  replicas: number,
): readonly FieldProblem[] {
  const claims = nonTerminatingNames(observation, 'PersistentVolumeClaim');
  // Hibernation is the remedy, so nothing may prevent it.
  if (claims.length === 0 || replicas === 0) return [];
  const { exists, current, isUsable } = readPasswords(observation);
  if (exists && current === passwordsRevision(observation)) return [];
  const state = !exists
    ? `is missing, and held the passwords of the data in ${claims.join(', ')}: restore it with its labels`
    : isUsable
      ? 'has changed, and a member that restarts may be locked out: restore the previous values'
      : `needs the keys agent and replication, the latter with at most ${MAX_BYTES} bytes: restore the previous values`;
  return [
    {
      field: `Secret ${internalSecretName(observation.cluster.metadata.name)}`,
      reason: exists ? 'FieldValueInvalid' : 'FieldValueRequired',
      message: `${state}. ${alternative(observation, replicas, isUsable)}`,
    },
  ];
}

function alternative(observation: Observation, replicas: number, isUsable: boolean): string {
  const { name, namespace = 'default' } = observation.cluster.metadata;
  const run = (args: string): string =>
    `${observation.operator.isSingleMachine ? '' : 'kubectl '}radondb ${args} -n ${namespace}`;
  const reset = run(`reset-passwords ${name}`);
  if (!hasMembers(observation)) return `To open the data with new passwords instead, run: ${reset}`;
  const steps = [run(`scale ${name} 0`), !isUsable && reset, run(`scale ${name} ${replicas}`)];
  return `New passwords require downtime, because all members must stop. To use them instead, run: ${steps.filter(Boolean).join(' && ')}`;
}

function hasMembers(observation: Observation): boolean {
  return nonTerminatingNames(observation, 'Pod').length > 0;
}

function readPasswords(observation: Observation) {
  const { name, uid } = observation.cluster.metadata;
  const texts = secretTexts(observation, internalSecretName(name));
  const { agent = '', replication = '' } = texts ?? {};
  const map = observation.objects.get(objectKey('ConfigMap', configMapName(name)));
  const recorded = map?.metadata.annotations?.[PASSWORDS_ANNOTATION];
  return {
    exists: texts !== null,
    isUsable: agent !== '' && replication !== '' && Buffer.byteLength(replication) <= MAX_BYTES,
    current: `${uid}/${contentDigest([uid, agent, replication])}`,
    // A copied ConfigMap describes the members of the original.
    recorded: recorded?.startsWith(`${uid}/`) ? recorded : undefined,
  };
}

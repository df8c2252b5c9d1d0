/** Why a cluster is not well, most telling first, and what a person does about each. Pure. */
import type { ClientFinding } from '@radondb/agent-client/activity';
import {
  type Condition,
  type MemberStatus,
  type MysqlCluster,
  notManagedCondition,
} from '@radondb/api';
import { abnormalConditions } from '../output/abnormal-conditions.ts';
import type { Surroundings } from './surroundings.ts';

export interface Complaint {
  readonly what: string;
  /** Commands or words; null where the message says it, or where waiting is all there is to do. */
  readonly todo: string | null;
}

export interface Words {
  /** `kubectl radondb`. */
  readonly command: string;
  /** ` -n shop`. */
  readonly place: string;
  /** The same for kubectl itself, which knows no data folder. */
  readonly kubectlPlace?: string;
}

export const LIMIT_GUIDE =
  'see "Limit the operator to some namespaces" in docs/getting-started/install.md';

/** A controller that works has seen a new spec by then. Milliseconds. */
const SEEN_WITHIN_MS = 30_000;

export function whyNotReady(
  cluster: MysqlCluster,
  around: Surroundings,
  words: Words,
  nowMs: number,
  findings: readonly ClientFinding[] = [],
): readonly Complaint[] {
  const pods = around.pods.map(({ pod, reason, message }) => ({
    what: `${pod} is not running: ${reason}${message === '' ? '' : `: ${message}`}`,
    todo: TODO_OF_POD[reason] ?? `kubectl describe pod ${pod}${words.kubectlPlace ?? words.place}`,
  }));
  const notManaged = notManagedCondition(cluster);
  if (notManaged !== undefined) return [{ what: notManaged.message, todo: LIMIT_GUIDE }, ...pods];
  const conditions = abnormalConditions(cluster, findings);
  // An event often repeats the condition whose change it records.
  const events = around.events.filter(
    ({ reason, note }) =>
      !findings.some((it) => it.explains.includes(reason)) &&
      !cluster.status?.conditions?.some((it) => it.message === note),
  );
  return [
    ...notSeen(cluster, words, nowMs),
    ...pods,
    ...fromConditions(cluster, conditions, words),
    ...fromMembers(cluster, conditions, words),
    ...events.map(({ object, reason, note, at, count }) => ({
      what: `${at.slice(0, 19)}Z ${object}: ${reason}${count > 1 ? ` (${count} times)` : ''}: ${note}`,
      todo: null,
    })),
  ];
}

const TODO_OF_POD: Readonly<Record<string, string>> = Object.freeze({
  ErrImagePull: 'check spec.mysql.image, and whether the nodes may pull it',
  ImagePullBackOff: 'check spec.mysql.image, and whether the nodes may pull it',
  ImageInspectError: 'the name may lack its registry: see "CRI-O" in docs/guides/platforms.md',
  InvalidImageName: 'correct spec.mysql.image',
  Unschedulable:
    'the pod cannot be scheduled: check spec.mysql.resources, spec.pod and the storage class, or add nodes',
});

function notSeen(
  { metadata, status }: MysqlCluster,
  { command, place }: Words,
  nowMs: number,
): readonly Complaint[] {
  const todo = `is the controller running? ${command} doctor${place}`;
  const ageMs = nowMs - Date.parse(metadata.creationTimestamp ?? '');
  if (status?.conditions === undefined || status.conditions.length === 0) {
    const what = 'The controller has not reconciled it yet.';
    return [{ what, todo: ageMs > SEEN_WITHIN_MS ? todo : null }];
  }
  const { generation = 0 } = metadata;
  const { observedGeneration = 0 } = status;
  if (observedGeneration >= generation) return [];
  return [
    {
      what: `The spec has changed since the controller last reconciled it (generation ${generation}, observed ${observedGeneration}).`,
      todo,
    },
  ];
}

function fromConditions(
  cluster: MysqlCluster,
  conditions: readonly Condition[],
  words: Words,
): readonly Complaint[] {
  const told: string[] = [];
  return conditions
    .map((it, index) => {
      // Redundant ends with the states of members, which Ready has given.
      const [, start, states = ''] = /^(.*?) \((.*)\)\.$/s.exec(it.message) ?? [];
      const isTold =
        start && conditions.slice(0, index).some(({ message }) => message.includes(states));
      return isTold && it.type === 'Redundant' ? { ...it, message: `${start}.` } : it;
    })
    .filter(({ message }) => {
      // One cause makes several conditions; what the longer message says is not said again.
      if (told.some((it) => it.includes(message))) return false;
      told.push(message);
      return true;
    })
    .map(({ type, reason, message }) => ({
      what: `${type}: ${message} (${reason})`,
      todo: todoOf(reason, cluster.metadata.name, words),
    }));
}

function todoOf(
  reason: string,
  name: string,
  { command, place, kubectlPlace = place }: Words,
): string | null {
  const logs = `${command} logs ${name}${place}`;
  const pods = `kubectl get pods -l radondb.com/cluster=${name}${kubectlPlace}`;
  switch (reason) {
    case 'InvalidSpec':
      return `kubectl edit myc ${name}${kubectlPlace}`;
    case 'ReadOnlyInForce':
      return `to allow writes: kubectl patch myc ${name} --type merge -p '{"spec":{"readOnly":false}}'${kubectlPlace}`;
    case 'Asked':
      return `${command} resume ${name}${place}`;
    case 'Hibernated':
      return `${command} scale ${name} 3${place}`;
    case 'NoQuorum':
    case 'NoMemberAnswers':
      return `${pods}; then ${logs}`;
    case 'MemberFailed':
    case 'PrimaryNotServing':
    case 'PrimaryNotLabelled':
    case 'ErrantTransactions':
    case 'ReplicationError':
      return logs;
    case 'ApplierStopped':
      return 'see docs/guides/stopped-replication.md';
    case 'PrimaryKeyMissing':
      return 'see "Add a primary key" in docs/guides/administration.md';
    case 'NonInnodbTables':
    case 'EngineDisabled':
      return 'see docs/guides/table-engines.md';
    case 'EventStatusNotRestored':
      return 'see "Scheduled events" in docs/guides/administration.md';
    case 'TooFewMembers':
      return `${command} scale ${name} 3${place}`;
    default:
      return null;
  }
}

function fromMembers(
  { status, metadata }: MysqlCluster,
  conditions: readonly Condition[],
  words: Words,
): readonly Complaint[] {
  return (status?.members ?? [])
    .filter(({ state }) => state !== 'primary' && state !== 'following')
    .filter(
      (it) =>
        isFencedByHand(it) ||
        it.why === '' ||
        !conditions.some((condition) => tells(condition, it.name, it.why)),
    )
    .map((member) => ({
      what: `${member.name} is ${member.state}${member.why === '' ? '' : `: ${member.why}`}`,
      todo: todoOfMember(member, metadata.name, words),
    }));
}

function tells({ message }: Condition, member: string, why: string): boolean {
  return message.includes(member) && message.includes(why.replace(/[.\s]+$/, ''));
}

/** Somebody is to let it go again: that command is worth a line, whoever else has told of it. */
function isFencedByHand({ fenced, why }: MemberStatus): boolean {
  return fenced && why.startsWith('fenced by hand');
}

function todoOfMember(
  member: MemberStatus,
  cluster: string,
  { command, place }: Words,
): string | null {
  const { name, state } = member;
  if (isFencedByHand(member)) return `${command} unfence ${cluster} ${name}${place}`;
  if (state === 'failed' || state === 'unreachable')
    return `${command} logs ${cluster} --member ${name}${place}`;
  return null;
}

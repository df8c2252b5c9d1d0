/** Asks for a planned operation by annotation, and waits for what the controller answers in `status.operations`. */

import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  ANNOTATION_OF,
  type MysqlCluster,
  type OperationRequest,
  type OperationStatus,
  writeRequest,
} from '@radondb/api';
import { MYSQL_CLUSTERS } from '@radondb/kube/resources';
import type { Context } from '../context.ts';
import { NotDoneError } from '../exit-codes.ts';
import type { Terminal } from '../terminal.ts';
import { requireManaged } from './clusters.ts';
import type { KubeAccess } from './connect.ts';
import { explainKubeError } from './explain-error.ts';
import { mergePatch } from './field-manager.ts';
import type { WaitOptions } from './kube-options.ts';
import { patientLook } from './patient-look.ts';
import { withAccess } from './with-access.ts';

const LOOK_EVERY_MS = 250;
export const SWITCHOVER_MS = 10_000;
/** A controller that works has looked at it by then. */
const TAKEN_UP_WITHIN_MS = 5_000;

export interface OperationCall {
  readonly name: string;
  readonly request: OperationRequest;
  /** How long to wait for its end. Milliseconds. */
  readonly waitMs: number;
}

/** The time and what nobody else has: no request has it twice. */
export function newRequestId(): string {
  return `${new Date().toISOString()}-${randomBytes(3).toString('hex')}`;
}

/** @param to null lets the controller choose the best candidate */
export function switchoverRequest(
  to: string | null = null,
  timeoutMs = SWITCHOVER_MS,
): OperationRequest {
  return { operation: 'switchover', id: newRequestId(), to, timeoutMs };
}

/** The whole of a command that requests one operation and prints its result. */
export async function runOperation(
  context: Context,
  options: WaitOptions,
  name: string,
  request: OperationRequest,
): Promise<void> {
  await withAccess(context, options, async (access) => {
    const call = { name, request, waitMs: options.timeout };
    const { message } = await operate(access, context.terminal, call);
    context.terminal.out(`${name}: ${message}\n`);
  });
}

/** @throws NotDoneError when it was refused, failed, or has not ended in time */
export async function operate(
  access: KubeAccess,
  terminal: Terminal,
  { name, request, waitMs }: OperationCall,
): Promise<OperationStatus> {
  const annotation = ANNOTATION_OF[request.operation];
  const begin = performance.now();
  await annotate(access, name, { [annotation]: writeRequest(request) });
  const look = patientLook(access, terminal, { name, waitMs });
  let said = '';
  for (;;) {
    const cluster = await look();
    const record = recordOf(cluster, request);
    const passedMs = performance.now() - begin;
    if (record !== null && record.state !== 'Running') return endOf(name, record);
    if (record !== null && record.message !== said) {
      said = record.message;
      terminal.err(`${name}: ${said}\n`);
    }
    if (record === null && said === '' && passedMs > TAKEN_UP_WITHIN_MS) {
      said = 'not taken up';
      terminal.err(`${name}: ${whyNotTakenUp(access, cluster)}\n`);
    }
    if (passedMs > waitMs) throw tooLate(access, { name, annotation, record, waitMs });
    await sleep(LOOK_EVERY_MS);
  }
}

export async function annotate(
  access: KubeAccess,
  name: string,
  annotations: Readonly<Record<string, string | null>>,
): Promise<void> {
  // Read the cluster first, because that gives a clearer error if it does not exist.
  await requireManaged(access, name);
  try {
    await mergePatch(access, MYSQL_CLUSTERS, name, { metadata: { annotations } });
  } catch (error) {
    throw explainKubeError(error);
  }
}

/** One operation waits for another; where none runs, it is the controller that does not. */
function whyNotTakenUp({ command, place }: KubeAccess, { status }: MysqlCluster): string {
  const running = status?.operations?.find(({ state }) => state === 'Running');
  return running === undefined
    ? `the controller has not started the operation yet. Is it running? ${command} doctor${place}`
    : `waiting for another operation: ${running.operation} ${running.id}: ${running.message}`;
}

function recordOf(
  cluster: MysqlCluster,
  { operation, id }: OperationRequest,
): OperationStatus | null {
  return (
    cluster.status?.operations?.find((it) => it.operation === operation && it.id === id) ?? null
  );
}

function endOf(name: string, record: OperationStatus): OperationStatus {
  switch (record.state) {
    case 'Done':
    case 'Running':
      return record;
    case 'Refused':
      throw new NotDoneError(`${name}: refused, nothing was changed. ${forCommand(record)}`);
    case 'Failed':
      throw new NotDoneError(`${name}: failed. ${forCommand(record)}`);
  }
}

/** Whoever writes annotations has to think of another ID; each run of a command has its own. */
function forCommand({ message }: OperationStatus): string {
  return message.replaceAll(' with another ID', '');
}

function tooLate(
  { command, place, kubectlPlace }: KubeAccess,
  options: {
    readonly name: string;
    readonly annotation: string;
    readonly record: OperationStatus | null;
    readonly waitMs: number;
  },
): NotDoneError {
  const { name, annotation, record, waitMs } = options;
  const seconds = waitMs / 1_000;
  return record === null
    ? new NotDoneError(
        `${name}: the operation was not started within ${seconds} s, and will run as soon as the controller is active again. See ${command} doctor${place}; to withdraw it: kubectl annotate myc ${name} ${annotation}-${kubectlPlace}`,
      )
    : new NotDoneError(
        `${name}: still running after ${seconds} s: ${record.message} Follow it with ${command} status ${name}${place}`,
      );
}

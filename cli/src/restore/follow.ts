import { setTimeout as sleep } from 'node:timers/promises';
import type { Condition } from '@radondb/api';
import type { KubeObject, Resource } from '@radondb/kube';
import { NotDoneError } from '../exit-codes.ts';
import { conditionOf } from '../kube/await-spec.ts';
import type { KubeAccess } from '../kube/connect.ts';
import { isTransient } from '../kube/patient-look.ts';
import type { Terminal } from '../terminal.ts';
import { withProgress } from '../transfer/progress.ts';

const LOOK_EVERY_MS = 250;

export interface Call {
  readonly access: KubeAccess;
  readonly terminal: Terminal;
  readonly waitMs: number;
  /** What follows a timeout, if the work does not continue. */
  readonly afterTimeout?: string;
}

interface Reconciled {
  readonly metadata: { readonly generation?: number };
  readonly status?: { readonly observedGeneration?: number; readonly conditions?: Condition[] };
}

/** Shows the message of the condition Ready until `isOver` accepts a current status. */
export async function follow<Type extends Reconciled>(
  { access, terminal, waitMs, afterTimeout }: Call,
  { resource, name }: { readonly resource: Resource; readonly name: string },
  isOver: (object: Type) => boolean,
): Promise<Type> {
  const { client, namespace, call } = access;
  const endMs = performance.now() + waitMs;
  let progress = 'Waiting for the controller.';
  const look = async (): Promise<Type> => {
    for (; performance.now() < endMs; await sleep(LOOK_EVERY_MS)) {
      call.signal.throwIfAborted();
      const found = await client
        .get(resource, { namespace, name }, call)
        .catch((error: unknown) => {
          if (!isTransient(error)) throw error;
          progress = 'The API server is unreachable.';
        });
      if (found === undefined) continue;
      const object = found as KubeObject & Type;
      if (object.status?.observedGeneration !== object.metadata.generation) continue;
      if (isOver(object)) return object;
      progress = conditionOf(object, 'Ready')?.message ?? progress;
    }
    const next =
      afterTimeout ??
      `It continues; follow it with: kubectl get ${resource.plural}.${resource.group} ${name} -o wide${access.kubectlPlace}`;
    throw new NotDoneError(
      `${name}: not finished after ${waitMs / 1_000} s (${progress}). ${next}`,
    );
  };
  return await withProgress(terminal, () => `${name}: ${progress}`, look);
}

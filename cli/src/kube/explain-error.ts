/** What the API server's refusals mean to a person, and what to do. */

import { ApiError, ApiUnreachableError, isNotFound } from '@radondb/kube';
import { NotFoundError } from '@radondb/runtime/command';
import { ConnectionError, ForbiddenError } from '../exit-codes.ts';

const RIGHTS = 'docs/reference/cli.md lists what each command needs';

/** @returns an error that says what to do, or the one that was given */
export function explainKubeError(error: unknown): unknown {
  if (error instanceof ApiUnreachableError) {
    return new ConnectionError(
      `${error.message}${causeOf(error)}. Is it the right cluster (kubectl config current-context), and does "kubectl get nodes" work?`,
      { cause: error },
    );
  }
  if (!(error instanceof ApiError)) return error;
  if (error.code === 401) {
    return new ConnectionError(
      'Authentication failed: the API server rejected the credentials of this kubeconfig. Log in again, or choose another --context',
      { cause: error },
    );
  }
  if (error.code === 403) {
    return new ForbiddenError(`${error.message}. Request that permission: ${RIGHTS}`, {
      cause: error,
    });
  }
  if (isNotFound(error) && error.details.name === undefined) {
    return new NotFoundError(
      'This Kubernetes cluster has no MysqlCluster resource of radondb.com/v1: the CRDs are not installed (kubectl apply -k manifests), or it is the wrong cluster (kubectl config current-context)',
    );
  }
  return error;
}

function causeOf(error: ApiUnreachableError): string {
  const { cause } = error;
  return cause instanceof Error && cause.message !== '' ? `: ${cause.message}` : '';
}

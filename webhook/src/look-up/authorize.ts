/** Asks Kubernetes what the author of a change may do. Unlike a look-up, it fails closed. */

import type { FieldProblem } from '@radondb/api';
import { messageOf, timeoutSignal } from '@radondb/runtime';
import { describePermission, type NeededPermission, type Permission } from '../review/access.ts';
import type { AdmissionRequest } from '../review/admission-review.ts';

export type Author = Pick<AdmissionRequest, 'user' | 'namespace'>;

/** @throws when the answer cannot be obtained */
export type Authorize = (
  author: Author,
  permission: Permission,
  signal: AbortSignal,
) => Promise<boolean>;

/** kube-apiserver waits five seconds for a review. */
const DEADLINE_MS = 3_500;

/** One problem for each permission that the author lacks or that could not be checked. */
export async function accessProblems(
  author: Author,
  needed: readonly NeededPermission[],
  authorize: Authorize,
): Promise<readonly FieldProblem[]> {
  const signal = timeoutSignal(DEADLINE_MS);
  const answers = new Map<string, Promise<boolean>>();
  const may = (permission: Permission): Promise<boolean> => {
    const key = describePermission(permission);
    return answers.getOrInsertComputed(key, () => authorize(author, permission, signal));
  };
  const check = async ({
    field,
    onlyWith,
    ...permission
  }: NeededPermission): Promise<FieldProblem[]> => {
    const { name: _name, ...namespaceWide } = permission;
    const what = `${describePermission(permission)} in namespace ${author.namespace}`;
    const refuse = (message: string): FieldProblem[] => [
      { field, reason: 'FieldValueForbidden', message },
    ];
    try {
      // Most authors have access to the whole namespace, which takes one request.
      if ((await may(namespaceWide)) || (await may(permission))) return [];
      if (onlyWith !== undefined && !(await may(onlyWith))) return [];
      return refuse(`requires permission to ${what}, which ${author.user.username} does not have`);
    } catch (error) {
      const cause = messageOf(error);
      return refuse(`cannot check your permission to ${what} (${cause}): try again`);
    }
  };
  return (await Promise.all(needed.map(check))).flat();
}

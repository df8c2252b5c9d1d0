/** The implementation of each operation that `@radondb/api` names. */

import { OPERATIONS, type OperationName } from '@radondb/api';
import { forceApply } from './force-apply.ts';
import { maintenance } from './maintenance.ts';
import type { Operation, RequestOf } from './operation.ts';
import { rebuild } from './rebuild.ts';
import { recover } from './recover.ts';
import { restart, restartMember } from './restart.ts';
import { rotateCa } from './rotate-ca.ts';
import { switchover } from './switchover.ts';
import { verify } from './verify.ts';

const TABLE: { readonly [Name in OperationName]: Operation<RequestOf<Name>> } = {
  switchover,
  restart,
  'restart-member': restartMember,
  rebuild,
  recover,
  'force-apply': forceApply,
  'rotate-ca': rotateCa,
  maintenance,
  verify,
};

export function operationNamed(name: OperationName): Operation {
  return TABLE[name];
}

/** A stored record can name an operation that only a later version knows. */
export function isOperationName(name: string): name is OperationName {
  return OPERATIONS.some((it) => it === name);
}

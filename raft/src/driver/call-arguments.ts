/** The types of the arguments of `Raft`'s methods. */
import {
  arrayOf,
  BOOLEAN,
  checkType,
  type Expected,
  NUMBER,
  objectWith,
  oneOf,
  optional,
  STRING,
  withMethods,
} from '../arguments.ts';
import type { CallOptions } from './call.ts';

const SIGNAL: Expected = {
  name: 'an AbortSignal',
  test: withMethods('throwIfAborted', 'addEventListener', 'removeEventListener').test,
};
const OBJECT = objectWith({});

export const CONSISTENCY = oneOf('read-index', 'lease', 'stale');
export const VETO_OPTIONS = OBJECT;
export const CHANGES = arrayOf(
  objectWith({
    op: oneOf('add-voter', 'add-learner', 'remove', 'update'),
    id: NUMBER,
    address: optional(STRING),
    context: optional(STRING),
    witness: optional(BOOLEAN),
    disk: optional(objectWith({ incarnation: STRING, replaces: arrayOf(STRING) })),
  }),
);

/** Written out field by field, because it runs for every proposal. @throws TypeError */
export function checkCallOptions(options: CallOptions): void {
  if (!OBJECT.test(options)) checkType('options', options, OBJECT);
  checkType('options.timeoutMs', options.timeoutMs ?? 0, NUMBER);
  if (options.signal !== undefined) checkType('options.signal', options.signal, SIGNAL);
}

import { CelEnvironment } from '../schema/cel-environment.ts';
import { toCel } from '../schema/cel-value.ts';
import type { AdmissionRequest } from './request.ts';

/** The CEL variables that webhook match conditions and admission policies can use. */
export const policyEnvironment = new CelEnvironment([
  'object',
  'oldObject',
  'request',
  'namespaceObject',
  'params',
  'variables',
]);

export function policyVariables(
  request: AdmissionRequest,
  namespace: unknown,
): Record<string, unknown> {
  return {
    object: toCel(request.object),
    oldObject: toCel(request.oldObject),
    request: toCel({ ...request, object: undefined, oldObject: undefined }),
    namespaceObject: toCel(namespace ?? null),
    params: null,
  };
}

export interface MatchCondition {
  readonly name: string;
  readonly expression: string;
}

/**
 * Whether every condition is true. A false condition takes precedence over an evaluation error.
 * @throws the evaluation error, if no condition is false
 */
export function conditionsHold(
  conditions: readonly MatchCondition[],
  variables: Record<string, unknown>,
): boolean {
  const errors: unknown[] = [];
  for (const { expression } of conditions) {
    try {
      if (policyEnvironment.evaluate(expression, variables) !== true) return false;
    } catch (error) {
      errors.push(error);
    }
  }
  if (errors.length > 0) throw errors.at(-1);
  return true;
}

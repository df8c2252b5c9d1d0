import { recordsIn } from '@radondb/api';
import { policyEnvironment } from '../admission/cel.ts';
import {
  duplicateField,
  type FieldError,
  forbiddenField,
  invalidField,
  requiredField,
} from '../field-error.ts';
import { isObject, type KubeObject, valueAt } from '../object.ts';

/** Each webhook needs a unique name, either a URL or a Service, and conditions that compile. */
export function validateWebhooks(config: KubeObject): FieldError[] {
  const seen = new Set<unknown>();
  return recordsIn(config['webhooks']).flatMap((webhook, index) => {
    const at = `webhooks[${index}]`;
    const errors: FieldError[] = [];
    if (seen.has(webhook['name'])) errors.push(duplicateField(`${at}.name`, webhook['name']));
    seen.add(webhook['name']);
    const client = isObject(webhook['clientConfig']) ? webhook['clientConfig'] : {};
    if ((client['url'] === undefined) === (client['service'] === undefined)) {
      errors.push(requiredField(`${at}.clientConfig`, 'exactly one of url or service is required'));
    }
    return [...errors, ...conditions(webhook['matchConditions'], `${at}.matchConditions`)];
  });
}

/** Rejects admission policies that this server cannot evaluate. */
export function validatePolicy(policy: KubeObject): FieldError[] {
  const errors = conditions(valueAt(policy, ['spec', 'matchConditions']), 'spec.matchConditions');
  if (valueAt(policy, ['spec', 'paramKind']) !== undefined) {
    errors.push(
      forbiddenField('spec.paramKind', 'the local API server does not support policy parameters'),
    );
  }
  if (recordsIn(valueAt(policy, ['spec', 'auditAnnotations'])).length > 0) {
    errors.push(forbiddenField('spec.auditAnnotations', 'the local API server keeps no audit log'));
  }
  for (const name of ['validations', 'variables']) {
    for (const [index, entry] of recordsIn(valueAt(policy, ['spec', name])).entries()) {
      errors.push(...expression(entry['expression'], `spec.${name}[${index}].expression`));
    }
  }
  return errors;
}

function conditions(value: unknown, path: string): FieldError[] {
  return recordsIn(value).flatMap((one, index) =>
    expression(one['expression'], `${path}[${index}].expression`),
  );
}

function expression(value: unknown, path: string): FieldError[] {
  if (typeof value !== 'string') return [requiredField(path)];
  const problem = policyEnvironment.problem(value);
  return problem === null ? [] : [invalidField(path, value, `compilation failed: ${problem}`)];
}

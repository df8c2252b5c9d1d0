import { type FieldProblem, fieldPath } from '../schema/field-problem.ts';
import { RESERVED_LABELS, RESERVED_PREFIX } from '../v1/pod.ts';
import { checkSelectorsIn } from './label-selector.ts';
import { forbidden } from './problems.ts';
import type { ProblemRule } from './rule.ts';

/**
 * Rejects reserved keys. Overriding them would break the selectors of Services and StatefulSets.
 */
export const checkPodKeys: ProblemRule = ({ spec: { pod, storage, routing } }) => [
  ...checkKeys(['pod', 'labels'], pod.labels),
  ...checkKeys(['pod', 'annotations'], pod.annotations),
  ...checkKeys(['storage', 'labels'], storage.labels),
  ...checkKeys(['storage', 'annotations'], storage.annotations, BINDS_VOLUME),
  ...checkKeys(['routing', 'proxy', 'podAnnotations'], routing.proxy?.podAnnotations),
  ...Object.entries(routing).flatMap(([name, it]) =>
    checkKeys(['routing', name, 'labels'], it.labels),
  ),
];

/** Kubernetes decides by these annotations which volume a claim gets. */
const BINDS_VOLUME = /^(pv|volume|volume\.beta)\.kubernetes\.io\//;

function checkKeys(path: readonly string[], map: object = {}, more?: RegExp): FieldProblem[] {
  return Object.keys(map)
    .filter(
      (key) => key.startsWith(RESERVED_PREFIX) || RESERVED_LABELS.includes(key) || more?.test(key),
    )
    .map((key) =>
      forbidden(
        fieldPath(['spec', ...path, key]),
        `is set by ${more?.test(key) ? 'Kubernetes' : 'the operator'}: use another key`,
      ),
    );
}

export const checkTolerations: ProblemRule = ({ spec }) =>
  spec.pod.tolerations.flatMap((toleration, index) => {
    const { key = '', operator, value = '', effect, tolerationSeconds } = toleration;
    const problems: FieldProblem[] = [];
    const add = (name: string, reason: FieldProblem['reason'], message: string): void => {
      problems.push({ field: `spec.pod.tolerations[${index}].${name}`, reason, message });
    };
    if (operator === 'Exists' && value !== '') {
      add('value', 'FieldValueForbidden', 'Exists takes no value: remove it, or use Equal');
    }
    if (operator !== 'Exists' && key === '') {
      add('key', 'FieldValueRequired', 'is required unless the operator is Exists');
    }
    if (tolerationSeconds !== undefined && effect !== 'NoExecute') {
      add('tolerationSeconds', 'FieldValueForbidden', 'is valid only with the effect NoExecute');
    }
    return problems;
  });

export const checkSpread: ProblemRule = ({ spec }) => {
  const seen = new Set<string>();
  return spec.pod.topologySpreadConstraints.flatMap((spread, index) => {
    const key = `${spread.topologyKey} ${spread.whenUnsatisfiable}`;
    if (!seen.has(key)) {
      seen.add(key);
      return [];
    }
    return [
      {
        field: `spec.pod.topologySpreadConstraints[${index}]`,
        reason: 'FieldValueDuplicate' as const,
        message: `a constraint for ${spread.topologyKey} with ${spread.whenUnsatisfiable} already exists: keep one`,
      },
    ];
  });
};

export const checkMinDomains: ProblemRule = ({ spec }) =>
  spec.pod.topologySpreadConstraints.flatMap(({ minDomains, whenUnsatisfiable }, index) => {
    if (minDomains === undefined || whenUnsatisfiable === 'DoNotSchedule') return [];
    const field = `spec.pod.topologySpreadConstraints[${index}].minDomains`;
    return [forbidden(field, 'is valid only with DoNotSchedule')];
  });

export const checkSelectors: ProblemRule = ({ spec }) => [
  ...checkSelectorsIn(spec.pod.affinity, 'spec.pod.affinity'),
  ...checkSelectorsIn(spec.accounts, 'spec.accounts'),
];

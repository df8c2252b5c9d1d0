import { forbidden } from './problems.ts';
import type { ProblemRule } from './rule.ts';

const FIELD = 'spec.accounts.namespaces.selector';

export const checkAccountNamespaces: ProblemRule = ({ spec }) => {
  const { from, selector } = spec.accounts.namespaces;
  if (from === 'Selector' && selector === undefined) {
    return [
      {
        field: FIELD,
        reason: 'FieldValueRequired',
        message: 'is required with from: Selector; add it, or set from to Same or All',
      },
    ];
  }
  if (from === 'Selector' || selector === undefined) return [];
  return [forbidden(FIELD, `is valid only with from: Selector, not ${from}: remove one of them`)];
};

/** Evaluates `spec.accounts.namespaces`: which namespaces may refer to a cluster. Pure. */
import { matchesSelector } from '@radondb/api';
import type { AccountNamespaces } from '@radondb/api/v1';

/** `asking.labels` is undefined for an unknown namespace, which matches no selector. */
export function isNamespaceAllowed(
  allowed: AccountNamespaces | undefined,
  cluster: { readonly namespace: string },
  asking: {
    readonly namespace: string;
    readonly labels: Readonly<Record<string, string>> | undefined;
  },
): boolean {
  if (asking.namespace === cluster.namespace) return true;
  switch (allowed?.from ?? 'Same') {
    case 'All':
      return true;
    case 'Selector':
      return (
        asking.labels !== undefined &&
        allowed?.selector !== undefined &&
        matchesSelector(allowed.selector, asking.labels)
      );
    case 'Same':
      return false;
  }
}

import type { AccountOwner } from '@radondb/api';

/** Marks a migrated account or schema, which the first object of that namespace takes over. */
export function migratedOwner(namespace: string): string {
  return `${namespace}/*`;
}

/** @param marked the `NAMESPACE/NAME` that an account or schema is marked with */
export function isMigratedFor(
  { name }: Pick<AccountOwner, 'name'>,
  marked: string | undefined,
): boolean {
  return marked === migratedOwner(name.slice(0, name.indexOf('/')));
}

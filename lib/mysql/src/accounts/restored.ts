/**
 * Plans the changes to accounts after a restore. A mark without a UID is unclaimed: it keeps the
 * name of its former owner, and any object in that namespace can take it over. Pure. See types.ts
 * for the terms.
 */

import type { AccountOwner } from '@radondb/api';
import { subtractGrants } from './grant-set.ts';
import { isMigratedFor } from './migrated-owner.ts';
import type { AccountMark, AccountName, ListedAccount, MarkChange, Statement } from './types.ts';

type Claim = Pick<AccountMark, 'owner' | 'uid'>;

/** Without a fingerprint, the next password change does not keep the restored password valid. */
const UNCLAIMED = { uid: null, fingerprint: null } as const;

/** Whether a restore has left this account or schema without an object. */
export function isUnclaimed(claim: Claim | null | undefined): boolean {
  return claim?.uid === '' && !isMigratedFor({ name: claim.owner }, claim.owner);
}

export function mayTakeOver(owner: AccountOwner, claim: Claim | null | undefined): boolean {
  return isUnclaimed(claim) && namespaceOf(claim?.owner ?? '') === namespaceOf(owner.name);
}

/** @param owner `NAMESPACE/NAME` */
export function namespaceOf(owner: string): string {
  return owner.split('/', 1)[0] ?? '';
}

/**
 * For a restore into a new cluster, where the original owners do not apply: unclaims every account.
 */
export function planCopy(restored: readonly ListedAccount[]): readonly Statement[] {
  return restored
    .filter(({ mark }) => mark !== null && mark.uid !== '')
    .map(({ name }) => ({ do: 'alterUser', account: name, mark: UNCLAIMED }));
}

/**
 * An in-place restore must not bring back access that was removed after the restore point. The
 * `current` accounts show what was removed. They are also the only record of which accounts were
 * retained, because those owners have been deleted.
 * @returns `orphans` are the newly locked accounts that no object will unlock
 */
export function planInPlace(
  restored: readonly ListedAccount[],
  current: readonly ListedAccount[],
): { readonly statements: readonly Statement[]; readonly orphans: readonly AccountName[] } {
  const byName = new Map(current.map((account) => [keyOf(account.name), account]));
  const liveUids = new Set(current.flatMap(({ mark }) => (isLive(mark) ? [mark.uid] : [])));
  const restoredByName = new Map(restored.map((account) => [keyOf(account.name), account]));
  const statements: Statement[] = [];
  const orphans: AccountName[] = [];
  for (const before of restored) {
    const now = byName.get(keyOf(before.name));
    const hasObject = liveUids.has(before.mark?.uid ?? '');
    // An account without an owner keeps its restored password and grants, as nothing resets them.
    const isExposed =
      (before.mark?.uid ?? '') === '' &&
      !before.locked &&
      regainsAccess(before.name, restoredByName, byName);
    const change = changeOf(before, now, hasObject) ?? (isExposed ? { locked: true } : null);
    if (change === null) continue;
    statements.push({ do: 'alterUser', account: before.name, ...change });
    const currentMark = now?.mark ?? null;
    const hasNewOwner =
      isLive(currentMark) &&
      namespaceOf(currentMark.owner) === namespaceOf(before.mark?.owner ?? '');
    const isNewlyLocked = change.locked && !before.locked;
    if (isNewlyLocked && !hasObject && !hasNewOwner) orphans.push(before.name);
  }
  return { statements, orphans };
}

/**
 * Whether the restore brings back a password, or a privilege of the account or of one of its roles.
 */
function regainsAccess(
  name: AccountName,
  restored: ReadonlyMap<string, ListedAccount>,
  current: ReadonlyMap<string, ListedAccount>,
): boolean {
  const [had = [], has = []] = [restored, current].map(
    (it) => it.get(keyOf(name))?.access?.secrets,
  );
  if (had.some((secret) => !has.includes(secret))) return true;
  const keys = new Set([keyOf(name)]);
  for (const key of keys) {
    const [before = [], now = []] = [restored, current].map((it) => it.get(key)?.access?.grants);
    const globals = before.filter(({ scope }) => scope.kind === 'global').map((it) => it.privilege);
    // The restore would remove a partial revoke that was added later.
    const isLifted = subtractGrants(now, before).some(
      ({ scope, privilege }) => scope.kind === 'restriction' && globals.includes(privilege),
    );
    if (isLifted || subtractGrants(before, now).some(({ scope }) => scope.kind !== 'restriction'))
      return true;
    for (const { scope } of before) if (scope.kind === 'role') keys.add(keyOf(scope.role));
  }
  return false;
}

/** @param hasObject whether the object that owned the account at the restore point still exists */
function changeOf(
  { mark, locked }: ListedAccount,
  now: ListedAccount | undefined,
  hasObject: boolean,
): { readonly locked?: true; readonly mark?: MarkChange } | null {
  const isLockedOrDropped = now?.locked ?? true;
  if (mark === null) return isLockedOrDropped && !locked ? { locked: true } : null;
  const retained = now?.mark?.retained === true;
  const retention = { retained: retained || null };
  const hasSameOwner = now?.mark?.owner === mark.owner && (now.mark.uid === mark.uid || retained);
  // The restored password may have been replaced because it had leaked.
  const isPasswordReplaced = (now?.mark?.fingerprint ?? mark.fingerprint) !== mark.fingerprint;
  if (hasSameOwner && !now.locked && !isPasswordReplaced)
    return retained === mark.retained ? null : { mark: retention };
  if (!hasObject) return { locked: true, mark: { ...UNCLAIMED, ...retention } };
  return { locked: true, ...(isPasswordReplaced && { mark: { fingerprint: null } }) };
}

/** `'app'@'%'` */
export function describeAccount({ user, host }: AccountName): string {
  return `'${user}'@'${host}'`;
}

function isLive(mark: AccountMark | null): mark is AccountMark {
  return mark !== null && mark.uid !== '' && !mark.retained;
}

function keyOf({ user, host }: AccountName): string {
  return JSON.stringify([user, host]);
}

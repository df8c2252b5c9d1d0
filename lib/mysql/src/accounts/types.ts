/**
 * The desired and observed state of accounts and schemas, and the statements that reconcile them.
 *
 * - Owner (or object): the MysqlUser or MysqlDatabase that declares an account or schema.
 * - Mark: the account attribute that records the owner. A schema has a claim row instead.
 * - Retained: kept after its owner was deleted.
 * - Adopt: to start managing an account or schema that has no owner.
 * - Take over: to become the owner of a restored or migrated one.
 * - Restriction: a partial revoke, which excludes one schema from a global privilege.
 */
import type {
  AccountLimits,
  AccountOwner,
  AccountProblem,
  AccountTls,
  EnsureAccountRequest,
} from '@radondb/api';
import type { SweepNote } from '@radondb/api/agent-protocol';

/** `'user'@'host'`; the host in lower case, as MySQL keeps it. */
export interface AccountName {
  readonly user: string;
  readonly host: string;
}

/**
 * What a privilege applies to. `global` and `dynamic` are the static and dynamic privileges on
 * `*.*`. `role` and `proxy` are only ever revoked.
 */
export type Scope =
  | { readonly kind: 'global' }
  | { readonly kind: 'dynamic'; readonly grantOption: boolean }
  | { readonly kind: 'restriction'; readonly schema: string }
  | { readonly kind: 'schema'; readonly schema: string }
  | { readonly kind: 'table'; readonly schema: string; readonly table: string }
  | {
      readonly kind: 'routine';
      readonly type: 'FUNCTION' | 'PROCEDURE' | 'LIBRARY';
      readonly schema: string;
      readonly name: string;
    }
  | { readonly kind: 'role'; readonly role: AccountName }
  | { readonly kind: 'proxy'; readonly proxied: AccountName };

/** One privilege on one scope. `GRANT OPTION` counts as a privilege. */
export interface Grant {
  readonly scope: Scope;
  readonly privilege: string;
  /** Null unless it is a column privilege. */
  readonly column: string | null;
}

/** What the agent writes into an account's attribute, below `radondb`. */
export interface AccountMark {
  readonly owner: string;
  /** Empty after a migration or a restore, until an object takes the account over. */
  readonly uid: string;
  /** Whether the account was kept after its owner was deleted. */
  readonly retained: boolean;
  /** Salted hash of the password that was declared; null when none has been set. */
  readonly fingerprint: string | null;
  /**
   * The digest of the authentication string for that password, or null until it is recorded. A
   * mismatch shows that the password was changed outside the operator.
   */
  readonly stored: string | null;
  /** Unix milliseconds of the last rotation. */
  readonly rotatedAtMs: number | null;
  readonly sweep?: SweepNote;
  /** A generated password, encrypted by the controller with a key that both sites have. */
  readonly sealed?: string;
  /** The lockout was declared, and not set with SQL. */
  readonly lockout?: true;
}

export type Lockout = NonNullable<EnsureAccountRequest['lockout']>;
export const NO_LOCKOUT: Lockout = { failedLogins: 0, days: 0 };

export interface ObservedAccount {
  readonly name: AccountName;
  /** Null if the operator does not manage the account. */
  readonly mark: AccountMark | null;
  readonly plugin: string;
  /** Digest of the stored password. */
  readonly stored: string;
  readonly expired: boolean;
  readonly locked: boolean;
  /** A former password is valid too. */
  readonly hasOldPassword: boolean;
  readonly tls: AccountTls;
  readonly limits: AccountLimits;
  readonly lockout?: Lockout;
  readonly grants: readonly Grant[];
}

export type ListedAccount = Pick<ObservedAccount, 'name' | 'mark' | 'locked'> & {
  /** `secrets` are digests of the primary and the secondary password. */
  readonly access?: { readonly secrets: readonly string[]; readonly grants: readonly Grant[] };
};

/** A request has one desired account for each host. */
export interface DesiredAccount {
  readonly name: AccountName;
  readonly owner: AccountOwner;
  readonly password: string;
  /** Salted hash of the password, for the mark. */
  readonly fingerprint: string;
  readonly sealed?: string | undefined;
  readonly keepOldPasswordMs: number;
  readonly isHashed?: boolean;
  readonly lockout?: Lockout;
  readonly expiresAtMs?: number;
  readonly tls: AccountTls;
  readonly limits: AccountLimits;
  readonly grants: readonly Grant[];
}

/** A patch to the mark. A null field is removed, and an absent field is left unchanged. */
export type MarkChange = {
  readonly [Field in keyof AccountMark]?: AccountMark[Field] | null;
};

export type Statement =
  | {
      readonly do: 'createUser';
      readonly account: AccountName;
      readonly password: string;
      readonly isHashed?: boolean;
      readonly tls: AccountTls;
      readonly limits: AccountLimits;
      readonly mark: MarkChange;
    }
  | {
      readonly do: 'alterUser';
      readonly account: AccountName;
      readonly password?: { readonly secret: string; readonly retainCurrent: boolean };
      readonly tls?: AccountTls;
      readonly limits?: AccountLimits;
      readonly isHashed?: boolean;
      readonly lockout?: Lockout;
      readonly locked?: boolean;
      readonly mark?: MarkChange;
    }
  | { readonly do: 'discardOldPassword'; readonly account: AccountName }
  | { readonly do: 'dropUser'; readonly account: AccountName }
  | {
      readonly do: 'grant' | 'revoke';
      readonly account: AccountName;
      readonly scope: Scope;
      /** Excludes GRANT OPTION, for which there is `grantOption`. */
      readonly privileges: readonly Pick<Grant, 'privilege' | 'column'>[];
      readonly grantOption: boolean;
    }
  | { readonly do: 'changePolicy'; readonly sql: string }
  | { readonly do: 'createClaims' }
  | { readonly do: 'claimSchema'; readonly schema: string; readonly owner: AccountOwner }
  | { readonly do: 'retainSchema'; readonly schema: string; readonly uid: string }
  | { readonly do: 'forgetSchema'; readonly schema: string; readonly uid: string }
  | {
      readonly do: 'createSchema' | 'alterSchema';
      readonly schema: string;
      readonly charset: string | null;
      readonly collation: string | null;
    }
  | { readonly do: 'dropSchema'; readonly schema: string };

/** The statements in execution order. There are none if a problem blocks the request. */
export interface Plan {
  readonly statements: readonly Statement[];
  readonly problems: readonly AccountProblem[];
  readonly warnings?: readonly string[];
}

/** Plans the statements that make a schema match its owner's declaration. Pure. */

import type { AccountOwner, AccountProblem, EnsureSchemaRequest } from '@radondb/api';
import { isMigratedFor } from './migrated-owner.ts';
import { isUnclaimed, mayTakeOver, namespaceOf } from './restored.ts';
import type { Plan, Statement } from './types.ts';

/** A row of the claims table, which records the object that owns a schema. */
export interface SchemaClaim {
  readonly schema: string;
  readonly owner: string;
  readonly uid: string;
  readonly retained: boolean;
}

export interface ObservedSchemas {
  /** Whether there is a table for claims yet. */
  readonly hasClaims: boolean;
  /** The claim on the requested schema, and the claims with the owner's UID. */
  readonly claims: readonly SchemaClaim[];
  /** The requested or claimed schemas that exist. */
  readonly existing: readonly {
    readonly schema: string;
    readonly charset: string;
    readonly collation: string;
  }[];
  /** Whether the server supports the requested character set and collation. */
  readonly known: {
    readonly charset: boolean;
    /** The character set of the requested collation, or null if there is no such collation. */
    readonly collationCharset: string | null;
  };
}

/** The claim is written first, so that a crash cannot leave a schema without an owner. */
export function planSchema(
  wanted: EnsureSchemaRequest,
  observed: ObservedSchemas,
  defaultCollation: string | null = null,
): Plan {
  const { schema, owner } = wanted;
  const claim = observed.claims.find((it) => it.schema === schema);
  const existing = observed.existing.find((it) => it.schema === schema);
  const problems = [
    ...conflictOf(wanted, claim, existing !== undefined),
    ...charsetProblems(wanted, observed),
  ];
  if (problems.length > 0) return { statements: [], problems };
  const statements: Statement[] = [];
  if (!observed.hasClaims) statements.push({ do: 'createClaims' });
  if (claim === undefined || claim.uid !== owner.uid || claim.retained)
    statements.push({ do: 'claimSchema', schema, owner });
  const { charset, collation } = wanted;
  if (existing === undefined) {
    statements.push({
      do: 'createSchema',
      schema,
      charset,
      collation: collation ?? defaultCollation,
    });
    return { statements, problems };
  }
  const isAsWanted =
    (charset === null || existing.charset === charset) &&
    (collation === null || existing.collation === collation);
  if (!isAsWanted) statements.push({ do: 'alterSchema', schema, charset, collation });
  return { statements, problems };
}

/** `drop` drops what the owner's uid claims, and nothing else. */
export function planSchemaRelease(
  owner: AccountOwner,
  policy: 'drop' | 'retain',
  observed: ObservedSchemas,
): Plan {
  const own = observed.claims.filter((claim) => claim.uid === owner.uid);
  const statements = own.flatMap(({ schema, uid, retained }): Statement[] => {
    if (policy === 'retain') return retained ? [] : [{ do: 'retainSchema', schema, uid }];
    const exists = observed.existing.some((it) => it.schema === schema);
    return [
      ...(exists ? [{ do: 'dropSchema', schema } as const] : []),
      { do: 'forgetSchema', schema, uid },
    ];
  });
  return { statements, problems: [] };
}

function conflictOf(
  { schema, owner, adopt }: EnsureSchemaRequest,
  claim: SchemaClaim | undefined,
  exists: boolean,
): readonly AccountProblem[] {
  if (claim?.owner === owner.name || isMigratedFor(owner, claim?.owner)) return [];
  if (mayTakeOver(owner, claim)) return [];
  if (claim?.retained === true && (!exists || adopt === true)) return [];
  const conflict = (message: string): readonly AccountProblem[] => [
    { code: 'CONFLICT', field: 'schema', message },
  ];
  if (claim === undefined)
    return exists && adopt !== true
      ? conflict(
          `schema ${schema} exists and was not created by the operator: set spec.adopt to take it over from the cluster's namespace, or choose another name`,
        )
      : [];
  if (isUnclaimed(claim))
    return conflict(
      `schema ${schema} was restored, and only an object in namespace ${namespaceOf(claim.owner)} can take it over: choose another name`,
    );
  return conflict(
    claim.retained
      ? `schema ${schema} was kept when ${claim.owner} was deleted: create that object again, set spec.adopt to take it over from the cluster's namespace, or choose another name`
      : `schema ${schema} is declared by ${claim.owner}: choose another name, or change that object`,
  );
}

function charsetProblems(
  { charset, collation }: EnsureSchemaRequest,
  { known }: ObservedSchemas,
): readonly AccountProblem[] {
  const problems: AccountProblem[] = [];
  const refuse = (field: string, message: string) =>
    problems.push({ code: 'REFUSED', field, message });
  if (charset !== null && !known.charset)
    refuse('charset', `the server has no character set ${charset}: see SHOW CHARACTER SET`);
  if (collation !== null && known.collationCharset === null)
    refuse('collation', `the server has no collation ${collation}: see SHOW COLLATION`);
  else if (collation !== null && charset !== null && known.collationCharset !== charset)
    refuse(
      'collation',
      `belongs to ${known.collationCharset}, not to ${charset}: choose a collation of ${charset}`,
    );
  return problems;
}

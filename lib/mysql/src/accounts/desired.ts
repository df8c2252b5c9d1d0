/** Converts a request to its desired accounts, one per host. */
import type { AccountsRequest, EnsureAccountRequest } from '@radondb/api';
import { binlogGrants } from './binlog-access.ts';
import { desiredGrants } from './desired-grants.ts';
import { uniqueGrants } from './grant-set.ts';
import type { DesiredAccount } from './types.ts';

/** @param fingerprint the password's salted hash, or empty if no password will be written */
export function desiredAccounts(
  request: EnsureAccountRequest,
  fingerprint: string,
): readonly DesiredAccount[] {
  const { owner, user, hosts, password, tls, limits, binlogAccess, isHashed, lockout, policy } =
    request;
  const { grants: declared } = desiredGrants(request.grants);
  const grants = binlogAccess ? uniqueGrants([...declared, ...binlogGrants(declared)]) : declared;
  return hosts.map((host) => ({
    name: { user, host: host.toLowerCase() },
    owner,
    password,
    fingerprint,
    ...(request.sealedPassword !== undefined && { sealed: request.sealedPassword }),
    keepOldPasswordMs: request.keepOldPasswordSeconds * 1_000,
    ...(isHashed && { isHashed }),
    ...(lockout && { lockout }),
    ...(policy?.expiresAtMs != null && { expiresAtMs: policy.expiresAtMs }),
    tls,
    limits,
    grants,
  }));
}

/** Lowercases schema and table names for a server that has lower_case_table_names set. */
export function inServersCase(request: AccountsRequest, isLower: boolean): AccountsRequest {
  if (!isLower) return request;
  switch (request.kind) {
    case 'ensureAccount':
      return {
        ...request,
        grants: request.grants.map((grant) => ({
          ...grant,
          schema: grant.schema.toLowerCase(),
          table: grant.table?.toLowerCase() ?? null,
        })),
      };
    case 'ensureSchema':
      return { ...request, schema: request.schema.toLowerCase() };
    case 'lockAccount':
    case 'moveOwners':
    case 'restrictAccount':
    case 'releaseAccount':
    case 'releaseSchema':
      return request;
  }
}

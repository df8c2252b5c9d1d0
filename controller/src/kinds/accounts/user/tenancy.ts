/** Which grants a MysqlUser outside its cluster's namespace gets. Pure. */
import { type Condition, type MysqlCluster, recordOf } from '@radondb/api';
import { type Grant, privilegeName, SCHEMA_PRIVILEGES, USAGE } from '@radondb/api/v1';
import type { KubeObject } from '@radondb/kube';
import { FINALIZER } from '../plan.ts';
import { ACCOUNT_REASONS as R } from '../reasons.ts';
import type { UserObservation } from './observe.ts';

export interface TenantGrants {
  /** What the account is to have. */
  readonly granted: readonly Grant[];
  /** Those of them that only remain because they are older than the rule. */
  readonly retained: readonly Grant[];
  /** Schemas whose declared grants are not given. */
  readonly refused: readonly string[];
  /** Those of them that a MysqlDatabase of the namespace is about to own. */
  readonly awaited: readonly string[];
}

/** Null: the object is in its cluster's namespace, where every schema may be granted. */
export function tenantGrants(observation: UserObservation): TenantGrants | null {
  const { object, user, cluster } = observation;
  if (user === null || cluster === null) return null;
  const { namespace } = object.metadata;
  if (namespace === cluster.name.namespace) return null;
  const databases = observation.databases.filter((it) => it.metadata.namespace === namespace);
  const { spec } = (cluster.object ?? {}) as Partial<MysqlCluster>;
  const allowed = [
    ...databases.flatMap(ownedSchema),
    ...(spec?.accounts?.sharedSchemas ?? [])
      .filter((it) => it.namespace === namespace)
      .flatMap((it) => it.schemas),
  ];
  const isAllowed = ({ schema, privileges }: Grant): boolean =>
    allowed.includes(schema) ||
    allowed.includes('*') ||
    privileges.every((it) => privilegeName(it) === USAGE);
  const { grants } = user.spec;
  const earlier = earlierGrants(object, grants);
  const foreign = grants.filter((it) => !isAllowed(it));
  const refused = [...new Set(foreign.filter((it) => !isWithin(it, earlier)).map(schemaOf))];
  // An attempt to widen a retained grant leaves it as it was.
  const retained = [
    ...foreign.filter((it) => !refused.includes(it.schema)),
    ...earlier.filter((it) => refused.includes(it.schema)),
  ];
  const pending = databases.flatMap(pendingSchema);
  return {
    granted: [...grants.filter(isAllowed), ...retained],
    retained,
    refused,
    awaited: refused.filter((it) => pending.includes(it)),
  };
}

export function retainedCondition({ retained }: TenantGrants) {
  if (retained.length === 0) return [];
  const schemas = [...new Set(retained.map(schemaOf))].join(', ');
  const message = `The account keeps its grants on ${schemas}, which its namespace does not own. They cannot be extended. Remove them, or allow them in the cluster's spec.accounts.sharedSchemas.`;
  return [{ type: 'ForeignGrants', reason: R.grantsRetained, message }];
}

/**
 * This release always writes `status.retainedGrants` for such an object. One with a status but
 * without that field was applied by an earlier release, which gave every grant.
 */
function earlierGrants({ metadata, status }: KubeObject, declared: readonly Grant[]) {
  const { retainedGrants, observedGeneration } = recordOf(status);
  if (Array.isArray(retainedGrants)) return retainedGrants as readonly Grant[];
  const wasApplied = observedGeneration !== undefined && metadata.finalizers?.includes(FINALIZER);
  return wasApplied === true ? declared : [];
}

function isWithin(grant: Grant, earlier: readonly Grant[]): boolean {
  const wider = earlier.filter(
    ({ schema, table, columns, withGrantOption }) =>
      schema === grant.schema &&
      (table === undefined || table === grant.table) &&
      (columns === undefined || grant.columns?.every((it) => columns.includes(it)) === true) &&
      (withGrantOption === true || grant.withGrantOption !== true),
  );
  const held = wider.flatMap(({ privileges }) => privileges.map(privilegeName));
  const all = held.includes('ALL') ? [...held, ...SCHEMA_PRIVILEGES] : held;
  return grant.privileges.every((it) => all.includes(privilegeName(it)));
}

function schemaOf({ schema }: Grant): string {
  return schema;
}

/** `status.schema` is written only after MySQL has recorded the object as the schema's owner. */
function ownedSchema(database: KubeObject): readonly string[] {
  const { schema } = recordOf(database['status']);
  const reason = stalledReason(database);
  const isLost = reason === R.conflict || reason === R.declaredTwice;
  return typeof schema === 'string' && !isLost ? [schema] : [];
}

function pendingSchema(database: KubeObject): readonly string[] {
  const { name = database.metadata.name } = recordOf(database['spec']);
  return stalledReason(database) === undefined ? [String(name)] : [];
}

function stalledReason({ status }: KubeObject): string | undefined {
  const conditions = (recordOf(status)['conditions'] ?? []) as readonly Condition[];
  return conditions.find((it) => it.type === 'Stalled' && it.status === 'True')?.reason;
}

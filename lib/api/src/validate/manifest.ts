import { KINDS } from '../crd/kinds.ts';
import { LOCAL_STORE } from '../local-store.ts';
import { isRecord } from '../record.ts';
import type { FieldProblem } from '../schema/field-problem.ts';
import { API_VERSION, MYSQL_CLUSTER_KIND, type MysqlCluster } from '../v1/mysql-cluster.ts';
import { MYSQL_DATABASE_KIND, type MysqlDatabase } from '../v1/mysql-database.ts';
import { MYSQL_USER_KIND, type MysqlUser } from '../v1/mysql-user.ts';
import { asWritten } from './as-written.ts';
import { checkLocal, warnOfIgnored } from './local.ts';
import { validateMysqlCluster } from './mysql-cluster.ts';
import { validateMysqlDatabase } from './mysql-database.ts';
import { validateMysqlUser } from './mysql-user.ts';
import type { FieldWarning, ObjectValidation } from './rule.ts';

const LOCAL_KINDS: readonly string[] = [MYSQL_CLUSTER_KIND, MYSQL_DATABASE_KIND, MYSQL_USER_KIND];

type AccountObject = MysqlDatabase | MysqlUser;

/** Which object of the manifest a finding is about. */
export interface ManifestPlace {
  /** The zero-based index of the YAML document. The items of a `List` share one index. */
  readonly document: number;
  /** As in `MysqlCluster/demo`. */
  readonly object: string;
}

export interface Manifest {
  /** The valid clusters, without defaults. */
  readonly clusters: readonly MysqlCluster[];
  readonly accountObjects: readonly AccountObject[];
  readonly problems: readonly (FieldProblem & ManifestPlace)[];
  readonly warnings: readonly (FieldWarning & ManifestPlace)[];
}

/**
 * Validates the clusters, databases and users in a YAML file for this machine. Empty documents are
 * skipped.
 */
export function parseManifest(documents: readonly unknown[]): Manifest {
  const clusters: MysqlCluster[] = [];
  const accountObjects: AccountObject[] = [];
  const problems: (FieldProblem & ManifestPlace)[] = [];
  const warnings: (FieldWarning & ManifestPlace)[] = [];
  const seen = new Set<string>();
  for (const [place, value] of objectsOf(documents)) {
    const kindProblems = checkKind(value);
    if (kindProblems.length > 0) {
      problems.push(...kindProblems.map((item) => ({ ...item, ...place })));
      continue;
    }
    const result = validate(asWritten(value));
    problems.push(...result.problems.map((item) => ({ ...item, ...place })));
    warnings.push(...result.warnings.map((item) => ({ ...item, ...place })));
    if (result.value === null) continue;
    const { kind, metadata } = result.value;
    const key = `${kind}/${metadata.namespace ?? ''}/${metadata.name}`;
    if (seen.has(key)) problems.push({ ...duplicate(metadata.name), ...place });
    else if (result.value.kind === MYSQL_CLUSTER_KIND) clusters.push(result.value);
    else accountObjects.push(result.value);
    seen.add(key);
  }
  return { clusters, accountObjects, problems, warnings };
}

function validate(value: unknown): ObjectValidation<MysqlCluster | AccountObject> {
  const kind = isRecord(value) ? value['kind'] : undefined;
  if (kind === MYSQL_USER_KIND) return validateMysqlUser(value);
  if (kind === MYSQL_DATABASE_KIND) return validateMysqlDatabase(value);
  const { cluster, problems, warnings } = validateMysqlCluster(withLocalStore(value));
  if (cluster === null) return { value: null, problems, warnings };
  const unsupported = checkLocal(cluster);
  return {
    value: unsupported.length > 0 ? null : cluster,
    problems: unsupported,
    warnings: [...warnings, ...warnOfIgnored(cluster)],
  };
}

/** Locally, `spec.backup` needs no store. */
export function withLocalStore(value: unknown): unknown {
  if (!isRecord(value) || !isRecord(value['spec'])) return value;
  const { spec } = value;
  if (!isRecord(spec['backup'])) return value;
  return { ...value, spec: { ...spec, backup: { store: LOCAL_STORE, ...spec['backup'] } } };
}

function* objectsOf(documents: readonly unknown[]): Iterable<[ManifestPlace, unknown]> {
  for (const [document, value] of documents.entries()) {
    if (value === null || value === undefined) continue;
    const items = isRecord(value) && value['kind'] === 'List' ? value['items'] : undefined;
    for (const item of Array.isArray(items) ? items : [value]) {
      yield [{ document, object: describe(item) }, item];
    }
  }
}

function checkKind(value: unknown): readonly FieldProblem[] {
  if (!isRecord(value)) {
    return [
      {
        field: '',
        reason: 'FieldValueTypeInvalid',
        message: 'is not an object: a manifest has apiVersion, kind, metadata and spec',
      },
    ];
  }
  const { apiVersion, kind } = value;
  if (typeof apiVersion === 'string' && apiVersion.startsWith('mysql.radondb.com/')) {
    return [
      {
        field: 'apiVersion',
        reason: 'FieldValueNotSupported',
        message: `belongs to the earlier operator: run "radondb convert" to convert the manifest to ${API_VERSION}`,
      },
    ];
  }
  if (apiVersion === API_VERSION && typeof kind === 'string' && !LOCAL_KINDS.includes(kind)) {
    return [
      {
        field: 'kind',
        reason: 'FieldValueNotSupported',
        message: KINDS.some((it) => it.kind === kind)
          ? `is applied through the Kubernetes API: put the ${kind} in a separate file and apply it with kubectl`
          : `must be one of ${LOCAL_KINDS.join(', ')}, not ${JSON.stringify(kind)}`,
      },
    ];
  }
  return [];
}

function duplicate(name: string): FieldProblem {
  return {
    field: 'metadata.name',
    reason: 'FieldValueDuplicate',
    message: `${name} appears twice in this manifest: rename or remove one`,
  };
}

function describe(value: unknown): string {
  if (!isRecord(value)) return 'value';
  const metadata = value['metadata'];
  const kind = typeof value['kind'] === 'string' ? value['kind'] : 'object';
  const name = isRecord(metadata) ? metadata['name'] : undefined;
  return typeof name === 'string' ? `${kind}/${name}` : kind;
}

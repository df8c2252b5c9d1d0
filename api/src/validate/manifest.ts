import { KINDS } from '../crd/kinds.ts';
import { LOCAL_STORE } from '../local-store.ts';
import { isRecord } from '../record.ts';
import type { FieldProblem } from '../schema/field-problem.ts';
import { API_VERSION, MYSQL_CLUSTER_KIND, type MysqlCluster } from '../v1/mysql-cluster.ts';
import { asWritten } from './as-written.ts';
import { checkLocal, warnOfIgnored } from './local.ts';
import { validateMysqlCluster } from './mysql-cluster.ts';
import type { FieldWarning } from './rule.ts';

/** Which object of the manifest a finding is about. */
export interface ManifestPlace {
  /** Position of the document, from 0; an item of a `List` has its list's. */
  readonly document: number;
  /** As in `MysqlCluster/demo`. */
  readonly object: string;
}

export interface Manifest {
  /** The good ones; nothing is filled in. */
  readonly clusters: readonly MysqlCluster[];
  readonly problems: readonly (FieldProblem & ManifestPlace)[];
  readonly warnings: readonly (FieldWarning & ManifestPlace)[];
}

/**
 * The documents of a YAML file for clusters on this machine → clusters and all findings. Empty
 * documents are passed over.
 */
export function parseManifest(documents: readonly unknown[]): Manifest {
  const clusters: MysqlCluster[] = [];
  const problems: (FieldProblem & ManifestPlace)[] = [];
  const warnings: (FieldWarning & ManifestPlace)[] = [];
  const seen = new Set<string>();
  for (const [place, value] of objectsOf(documents)) {
    const foreign = checkKind(value);
    if (foreign.length > 0) {
      problems.push(...foreign.map((item) => ({ ...item, ...place })));
      continue;
    }
    const result = validateMysqlCluster(withLocalStore(asWritten(value)));
    problems.push(...result.problems.map((item) => ({ ...item, ...place })));
    warnings.push(...result.warnings.map((item) => ({ ...item, ...place })));
    if (result.cluster === null) continue;
    warnings.push(...warnOfIgnored(result.cluster).map((item) => ({ ...item, ...place })));
    const unable = checkLocal(result.cluster);
    problems.push(...unable.map((item) => ({ ...item, ...place })));
    if (unable.length > 0) continue;
    const key = `${result.cluster.metadata.namespace ?? ''}/${result.cluster.metadata.name}`;
    if (seen.has(key)) problems.push({ ...duplicate(result.cluster.metadata.name), ...place });
    else clusters.push(result.cluster);
    seen.add(key);
  }
  return { clusters, problems, warnings };
}

/** Locally, `spec.backup` needs no store. */
function withLocalStore(value: unknown): unknown {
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
  if (apiVersion === API_VERSION && typeof kind === 'string' && kind !== MYSQL_CLUSTER_KIND) {
    return [
      {
        field: 'kind',
        reason: 'FieldValueNotSupported',
        message: KINDS.some((it) => it.kind === kind)
          ? `is applied through the Kubernetes API: put the ${kind} in a separate file and apply it with kubectl`
          : `must be ${MYSQL_CLUSTER_KIND}, not ${JSON.stringify(kind)}`,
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

/**
 * Every field through which an object gets at a Secret, a ConfigMap or a claim. The operator reads
 * and mounts them with its own permissions, so the webhook checks those of the author.
 * `lib/api/test/references.test.ts` fails when a schema has such a field that is missing here.
 */
import { isRecord } from './record.ts';
import { fieldPath } from './schema/field-problem.ts';

export type ReferencedKind = 'Secret' | 'ConfigMap' | 'PersistentVolumeClaim';

export interface ObjectReference {
  readonly kind: ReferencedKind;
  readonly name: string;
  readonly field: string;
}

/** Paths are below `spec`, and `#` stands for each item of a list. */
interface KindReferences {
  readonly names?: Readonly<Record<string, ReferencedKind>>;
  /** Fields that decide who receives the referenced data. A change makes every reference new. */
  readonly receivers?: readonly string[];
  /** The path of a restore source, which can borrow the store and keys of another cluster. */
  readonly restoreFrom?: string;
}

type Names = NonNullable<KindReferences['names']>;

function below(path: string, names: Names): Names {
  return Object.fromEntries(Object.entries(names).map(([rest, kind]) => [`${path}.${rest}`, kind]));
}

const STORE: Names = {
  's3.credentialsSecret': 'Secret',
  's3.caSecret': 'Secret',
  'azure.credentialsSecret': 'Secret',
  'gcs.credentialsSecret': 'Secret',
  'volume.claimName': 'PersistentVolumeClaim',
};
const RESTORE_SOURCE: Names = { ...below('store', STORE), identitySecret: 'Secret' };
const KEY: Names = { 'secretKeyRef.name': 'Secret', 'configMapKeyRef.name': 'ConfigMap' };

export const REFERENCES: Readonly<Record<string, KindReferences>> = {
  MysqlCluster: {
    names: {
      ...below('backup.store', STORE),
      ...below('backup.copy.store', STORE),
      'backup.encryption.identitySecret': 'Secret',
      ...below('bootstrap.restore.from', RESTORE_SOURCE),
      'bootstrap.migrate.credentialsSecret': 'Secret',
      ...below('initSql', KEY),
      'pod.imagePullSecrets.#.name': 'Secret',
      ...below('pod.env.#.valueFrom', KEY),
      ...below('pod.sidecars.#.env.#.valueFrom', KEY),
      'pod.sidecars.#.envFrom.#.secretRef.name': 'Secret',
      'pod.sidecars.#.envFrom.#.configMapRef.name': 'ConfigMap',
      'pod.volumes.#.secret.secretName': 'Secret',
      'pod.volumes.#.configMap.name': 'ConfigMap',
      'pod.volumes.#.persistentVolumeClaim.claimName': 'PersistentVolumeClaim',
      'sites.secretName': 'Secret',
      'tls.secretName': 'Secret',
    },
    receivers: [
      'mysql.image',
      'monitoring.exporter.image',
      'pod.sidecars',
      'pod.env',
      'pod.volumeMounts',
      'backup.store.s3.endpoint',
      'backup.store.azure.account',
      'backup.store.azure.endpoint',
      'backup.store.gcs.endpoint',
      'backup.copy.store',
      'backup.encryption.recipients',
      'bootstrap.restore.from',
      'bootstrap.migrate',
      'initSql',
    ],
    restoreFrom: 'bootstrap.restore.from',
  },
  MysqlUser: {
    names: { 'passwordSecretRef.name': 'Secret', connectionSecretName: 'Secret' },
    receivers: ['passwordSecretRef.key', 'connectionSecretName'],
  },
  Restore: { names: below('from', RESTORE_SOURCE), receivers: ['from'], restoreFrom: 'from' },
};

/** The objects that a spec names, all in its own namespace. The spec may have any shape. */
export function referencesIn(kind: string, spec: unknown): readonly ObjectReference[] {
  return Object.entries(REFERENCES[kind]?.names ?? {}).flatMap(([path, referenced]) =>
    valuesAt(spec, path).flatMap(({ field, value }) =>
      typeof value === 'string' && value !== '' ? [{ kind: referenced, name: value, field }] : [],
    ),
  );
}

export function valuesAt(
  spec: unknown,
  path: string,
): readonly { readonly field: string; readonly value: unknown }[] {
  let found = [{ at: ['spec'], value: spec }];
  for (const step of path.split('.')) {
    found = found.flatMap(({ at, value }) => {
      if (step === '#') {
        const items: readonly unknown[] = Array.isArray(value) ? value : [];
        return items.map((item, index) => ({ at: [...at, String(index)], value: item }));
      }
      const has = isRecord(value) && Object.hasOwn(value, step);
      return has ? [{ at: [...at, step], value: value[step] }] : [];
    });
  }
  return found.map(({ at, value }) => ({ field: fieldPath(at), value }));
}

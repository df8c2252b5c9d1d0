/** Manifests of RadonDB MySQL (mysql.radondb.com, v1alpha1 and v1beta1) → ours, and what could not be carried over. Pure. */

import {
  type FieldProblem,
  recordOf,
  textOf,
  validateMysqlCluster,
  validateMysqlDatabase,
  validateMysqlUser,
} from '@radondb/api';
import { validateBackup, validateBackupSchedule } from '@radondb/api/validate';
import { convertBackup } from './convert-backup.ts';
import { convertCluster } from './convert-cluster.ts';
import { convertUser } from './convert-user.ts';
import { whyLeftBehind } from './left-behind.ts';
import { type Note, OldObject } from './old-object.ts';
import { withMigration } from './with-migration.ts';

export interface Converted {
  /** `MysqlCluster sample`. */
  readonly from: string;
  readonly objects: readonly Record<string, unknown>[];
  /** What was not carried over as it was, each field once. */
  readonly notes: readonly Note[];
}

const OLD_GROUP = 'mysql.radondb.com';
const CONVERTERS: Readonly<Record<string, (old: OldObject) => readonly Record<string, unknown>[]>> =
  Object.freeze({
    MysqlCluster: convertCluster,
    MysqlUser: convertUser,
    Backup: convertBackup,
  });

/** @param documents as YAML has them; Lists are opened */
export function convert(
  documents: readonly unknown[],
  { migrate = false }: { readonly migrate?: boolean } = {},
): readonly Converted[] {
  return documents
    .flatMap((value): readonly unknown[] => {
      const { kind, items } = recordOf(value);
      return textOf(kind).endsWith('List') && Array.isArray(items) ? items : [value];
    })
    .filter((value) => value !== null && value !== undefined)
    .map(convertOne)
    .map((converted) => (migrate ? { ...converted, ...withMigration(converted) } : converted))
    .map(withProblems);
}

function convertOne(value: unknown): Converted {
  const old = new OldObject(value);
  const from = old.label;
  const converter = CONVERTERS[old.kind];
  if (!old.apiVersion.startsWith(`${OLD_GROUP}/`) || converter === undefined) {
    const message = `${old.apiVersion || 'no apiVersion'} does not belong to ${OLD_GROUP}: it was left out; apply it unchanged if you still need it`;
    return { from, objects: [], notes: [{ field: '', message }] };
  }
  if (old.version !== 'v1alpha1' && old.version !== 'v1beta1') {
    const message = `${old.apiVersion} is not a known version: only v1alpha1 and v1beta1 are supported`;
    return { from, objects: [], notes: [{ field: '', message }] };
  }
  const objects = converter(old);
  for (const { path, value: given } of old.left()) {
    const why = whyLeftBehind(path);
    const unknown = `is not a known field of RadonDB's ${old.kind} ${old.version}: check the spelling`;
    old.note(path, why === null ? unknown : `${show(path, given)}${why}`);
  }
  return { from, objects, notes: old.notes };
}

function withProblems(converted: Converted): Converted {
  const problems = converted.objects.flatMap((object) =>
    problemsOf(object).map(({ field, message }) => ({
      field: '',
      message: `the new ${textOf(object['kind'])} is not accepted as it is: ${field} ${message}`,
    })),
  );
  return { ...converted, notes: [...converted.notes, ...problems] };
}

/** The value, where it is short and cannot be a secret. */
function show(path: string, value: unknown): string {
  if (/password|secret|token|key/i.test(path) || typeof value === 'object') return '';
  const text = String(value);
  return text.length > 60 ? '' : `was ${text}; `;
}

function problemsOf(object: Record<string, unknown>): readonly FieldProblem[] {
  switch (object['kind']) {
    case 'MysqlCluster':
      return validateMysqlCluster(object).problems;
    case 'MysqlUser':
      return validateMysqlUser(object).problems;
    case 'Backup':
      return validateBackup(object).problems;
    case 'BackupSchedule':
      return validateBackupSchedule(object).problems;
    default:
      return validateMysqlDatabase(object).problems;
  }
}

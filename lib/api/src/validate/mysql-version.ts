import type { CompleteMysqlCluster } from '../defaults/mysql-cluster.ts';
import type { FieldProblem } from '../schema/field-problem.ts';
import { isNewerSeries } from '../series.ts';
import type { MysqlCluster, MysqlClusterSpec } from '../v1/mysql-cluster.ts';
import { forbidden, invalid } from './problems.ts';
import type { ChangeRule, FieldWarning } from './rule.ts';

/**
 * MySQL cannot open data that a later series has written.
 * @param reached `status.mysqlVersion`, to which an upgrade can still be rolled back
 */
export function checkNoDowngrade(
  before: string,
  after: string,
  reached?: string,
): readonly FieldProblem[] {
  if (!isNewerSeries(before, after) || after === reached) return [];
  return [
    forbidden(
      'spec.mysql.version',
      `cannot be downgraded from ${before} to ${after}, because MySQL cannot read data of a newer series: restore "${before}", or restore a backup into a new cluster`,
    ),
  ];
}

/**
 * Omitting the version must not start an irreversible upgrade. The mutating webhook normally
 * restores the field, and this check covers updates that do not pass through it.
 */
export function checkVersionKept(
  before: MysqlClusterSpec,
  after: MysqlClusterSpec,
): readonly FieldProblem[] {
  const version = before.mysql?.version;
  if (version === undefined || after.mysql?.version !== undefined) return [];
  return [
    {
      field: 'spec.mysql.version',
      reason: 'FieldValueRequired',
      message: `cannot be removed, because the newest series would be used: restore "${version}"`,
    },
  ];
}

/**
 * A new version needs a new image, or the members would keep running the old series. The image is
 * not replaced automatically, because it may come from the user's manifest and not from a default.
 */
export const checkImageFollows: ChangeRule<CompleteMysqlCluster> = (
  { spec: { mysql: old } },
  { spec: { mysql: now } },
) =>
  now.version === old.version || now.image === undefined || now.image !== old.image
    ? []
    : [
        invalid(
          'spec.mysql.image',
          `is still ${old.image}, the image for ${old.version}: set an image of ${now.version}, or remove the field (null) to use the default image`,
        ),
      ];

/** Without `autoUpdate`, `spec.mysql.image` applies again. That is also how to revert a bad patch. */
export function warnOfEarlierPatch(before: MysqlCluster, after: MysqlCluster): FieldWarning[] {
  const updated = before.status?.maintenance?.image;
  const image = after.spec.mysql?.image;
  const isKept = after.spec.maintenance?.autoUpdate === true || image === undefined;
  if (updated === undefined || isKept || image !== before.spec.mysql?.image) return [];
  const message = `without spec.maintenance.autoUpdate, the members are restarted with the older ${image}: to keep their patch, set it to ${updated}`;
  return [{ field: 'spec.mysql.image', message }];
}

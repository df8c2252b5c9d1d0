import type { CompleteMysqlCluster } from '../defaults/mysql-cluster.ts';
import type { FieldProblem } from '../schema/field-problem.ts';
import { isNewerSeries } from '../series.ts';
import type { MysqlClusterSpec } from '../v1/mysql-cluster.ts';
import type { ChangeRule } from './rule.ts';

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
    {
      field: 'spec.mysql.version',
      reason: 'FieldValueForbidden',
      message: `cannot be downgraded from ${before} to ${after}, because MySQL cannot read data of a newer series: restore "${before}", or restore a backup into a new cluster`,
    },
  ];
}

/** Whoever leaves out a line has not asked for an upgrade that cannot be undone. The webhook fills it in; this is for where there is none. */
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
 * The image was chosen for the former series, by a person or when the cluster was made: members would go on with it under the new name.
 * Which of the two it was cannot be told, and what stands in somebody's Git is not changed behind their back.
 */
export const checkImageFollows: ChangeRule<CompleteMysqlCluster> = (
  { spec: { mysql: old } },
  { spec: { mysql: now } },
) =>
  now.version === old.version || now.image === undefined || now.image !== old.image
    ? []
    : [
        {
          field: 'spec.mysql.image',
          reason: 'FieldValueInvalid',
          message: `is still ${old.image}, the image for ${old.version}: set an image of ${now.version}, or remove the field (null) to use the default image`,
        },
      ];

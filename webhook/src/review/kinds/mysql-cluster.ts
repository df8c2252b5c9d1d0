import {
  DEFAULT_MYSQL_CLUSTER_SPEC,
  MYSQL_CLUSTER_KIND,
  makeChecker,
  mysqlClusterSchema,
  validateMysqlCluster,
  validateMysqlClusterUpdate,
} from '@radondb/api';
import { fieldOf } from '../admission-review.ts';
import { type KindRules, validateAgainst } from './kind-rules.ts';

export const mysqlClusterRules: KindRules = {
  kind: MYSQL_CLUSTER_KIND,
  validate: validateAgainst({
    shape: makeChecker(mysqlClusterSchema),
    create: validateMysqlCluster,
    update: validateMysqlClusterUpdate,
  }),
  references: () => [],
  // Neither a newer operator nor an update that omits the version may upgrade a database.
  pins: (object, oldObject, { images }) => {
    const [now, before] = [versionAndImage(object), versionAndImage(oldObject)];
    const version = now.version ?? before.version ?? DEFAULT_MYSQL_CLUSTER_SPEC.mysql.version;
    const defaultImage = Object.hasOwn(images, version) ? images[version] : undefined;
    // Adding the default image to an existing cluster without one would restart it.
    const versionBefore = before.version ?? DEFAULT_MYSQL_CLUSTER_SPEC.mysql.version;
    const image = oldObject && version === versionBefore ? before.image : defaultImage;
    return { spec: { mysql: { version, ...(image !== undefined && { image }) } } };
  },
};

function versionAndImage(object: unknown): Record<'version' | 'image', string | undefined> {
  const mysql = fieldOf(fieldOf(object, 'spec'), 'mysql');
  const textAt = (name: string): string | undefined => {
    const value = fieldOf(mysql, name);
    return typeof value === 'string' ? value : undefined;
  };
  return { version: textAt('version'), image: textAt('image') };
}

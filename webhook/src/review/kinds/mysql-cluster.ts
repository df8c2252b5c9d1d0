import {
  DEFAULT_MYSQL_CLUSTER_SPEC,
  MYSQL_CLUSTER_KIND,
  makeChecker,
  mysqlClusterSchema,
  validateMysqlCluster,
  validateMysqlClusterUpdate,
} from '@radondb/api';
import { fieldOf } from '../admission-review.ts';
import { validateAgainst } from './compare.ts';
import type { KindRules } from './kind-rules.ts';

export const mysqlClusterRules: KindRules = {
  kind: MYSQL_CLUSTER_KIND,
  validate: validateAgainst({
    shape: makeChecker(mysqlClusterSchema),
    create: validateMysqlCluster,
    update: validateMysqlClusterUpdate,
  }),
  references: () => [],
  // Tomorrow's operator has another newest series, and must not upgrade anyone's database by that; nor must whoever leaves out a line.
  pins: (object, oldObject, { images }) => {
    const [now, before] = [chosen(object), chosen(oldObject)];
    const version = now.version ?? before.version ?? DEFAULT_MYSQL_CLUSTER_SPEC.mysql.version;
    const ofToday = Object.hasOwn(images, version) ? images[version] : undefined;
    // An existing cluster without an image must not get today's, which would restart it.
    const versionBefore = before.version ?? DEFAULT_MYSQL_CLUSTER_SPEC.mysql.version;
    const image = oldObject && version === versionBefore ? before.image : ofToday;
    return { spec: { mysql: { version, ...(image !== undefined && { image }) } } };
  },
};

interface Chosen {
  readonly version: string | undefined;
  readonly image: string | undefined;
}

function chosen(object: unknown): Chosen {
  const mysql = fieldOf(fieldOf(object, 'spec'), 'mysql');
  const textAt = (name: string): string | undefined => {
    const value = fieldOf(mysql, name);
    return typeof value === 'string' ? value : undefined;
  };
  return { version: textAt('version'), image: textAt('image') };
}

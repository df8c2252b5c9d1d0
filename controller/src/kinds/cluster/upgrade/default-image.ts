import { DEFAULT_MYSQL_IMAGES, isSameImage, MAX_VOTERS, memberNames } from '@radondb/api';
import type { Observation } from '../observation.ts';
import type { OperatorSettings } from '../resources/model-of.ts';
import { podImage, templateImage } from './facts.ts';

const STOCK = /^(?:docker\.io\/library\/)?mysql:(8\.4|9\.7)(?:\.\d+){0,2}$/;
/** `helm upgrade --reuse-values` and copied manifests keep the defaults of an earlier release. */
const EARLIER_DEFAULTS = ['docker.io/library/mysql:9.7.4', 'docker.io/library/mysql:8.4.13'];

/**
 * The images for a cluster whose spec names none. Each release may name a newer patch version as
 * its default, which must not restart a cluster that runs an earlier default. Pure.
 */
export function mysqlImagesFor(
  seen: Pick<Observation, 'cluster' | 'objects'>,
  configured: OperatorSettings['mysqlImages'],
): OperatorSettings['mysqlImages'] {
  // There is no template while the StatefulSet is being recreated.
  const running =
    templateImage(seen) ??
    memberNames(seen.cluster, MAX_VOTERS)
      .map((it) => podImage(seen, it))
      .find(Boolean);
  const [image, series] = STOCK.exec(running ?? '') ?? [];
  if (image === undefined || (series !== '8.4' && series !== '9.7')) return configured;
  const isDefault = [DEFAULT_MYSQL_IMAGES[series], ...EARLIER_DEFAULTS].some((it) =>
    isSameImage(it, configured[series]),
  );
  return isDefault ? { ...configured, [series]: image } : configured;
}

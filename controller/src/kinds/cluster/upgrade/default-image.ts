import { DEFAULT_MYSQL_IMAGES } from '@radondb/api';
import type { Observation } from '../observation.ts';
import type { OperatorSettings } from '../resources/model-of.ts';
import { templateImage } from './facts.ts';

/**
 * The images for a cluster whose spec names none. Each release may name a newer patch version as
 * its default, which must not restart a cluster that runs an earlier default. Pure.
 */
export function mysqlImagesFor(
  seen: Pick<Observation, 'cluster' | 'objects'>,
  configured: OperatorSettings['mysqlImages'],
): OperatorSettings['mysqlImages'] {
  const [image, series] = /^mysql:(8\.4|9\.7)(?:\.\d+)?$/.exec(templateImage(seen) ?? '') ?? [];
  if (image === undefined || (series !== '8.4' && series !== '9.7')) return configured;
  const isDefault = configured[series] === DEFAULT_MYSQL_IMAGES[series];
  return isDefault ? { ...configured, [series]: image } : configured;
}

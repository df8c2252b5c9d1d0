/**
 * The registry of our default image names. The project publishes no images, and the reserved
 * domain `.invalid` never resolves, so these names can only refer to images loaded onto the nodes.
 */
export const DEFAULT_REGISTRY = 'registry.invalid';

export function isInDefaultRegistry(image: string): boolean {
  return image.startsWith(`${DEFAULT_REGISTRY}/`);
}

/** The stock images for new clusters. They name a patch version, so all members run the same one. */
export const DEFAULT_MYSQL_IMAGES = Object.freeze({ '9.7': 'mysql:9.7.4', '8.4': 'mysql:8.4.13' });

/**
 * The registry of our default image names. The project publishes no images, and the reserved
 * domain `.invalid` never resolves, so these names can only refer to images loaded onto the nodes.
 */
export const DEFAULT_REGISTRY = 'registry.invalid';

export function isInDefaultRegistry(image: string): boolean {
  return image.startsWith(`${DEFAULT_REGISTRY}/`);
}

/**
 * The stock images for new clusters. They name a patch version, so all members run the same one.
 */
export const DEFAULT_MYSQL_IMAGES = Object.freeze({
  '9.7': 'docker.io/library/mysql:9.7.4.1',
  '8.4': 'docker.io/library/mysql:8.4.13.1',
});

/**
 * All names of an image on Docker Hub, from the shortest to the longest. Any other image has one.
 */
export function imageSpellings(image: string): readonly string[] {
  const path = image.replace(/^docker\.io\//, '');
  if (/^([^/]*[.:][^/]*|localhost)\//.test(path)) return [image];
  const official = /^(?:library\/)?([^/]+)$/.exec(path)?.[1];
  const paths = official === undefined ? [path] : [official, `library/${official}`];
  return [...paths, ...paths.map((it) => `docker.io/${it}`)];
}

export function isSameImage(a: string, b: string | undefined): boolean {
  return b !== undefined && imageSpellings(a).includes(b);
}

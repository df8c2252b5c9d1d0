/**
 * The registry of our default image names. The project publishes no images, and the reserved
 * domain `.invalid` never resolves, so these names can only refer to images loaded onto the nodes.
 */
export const DEFAULT_REGISTRY = 'registry.invalid';

export function isInDefaultRegistry(image: string): boolean {
  return image.startsWith(`${DEFAULT_REGISTRY}/`);
}

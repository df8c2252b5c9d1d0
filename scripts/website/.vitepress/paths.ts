/** Maps the paths of the repository, which are relative to its root, to those of the site. */
import { fileURLToPath } from 'node:url';

export const ROOT: string = fileURLToPath(new URL('../../..', import.meta.url));

/** A README is the index of its folder, as on GitHub. */
export function pageOf(file: string): string {
  return file.replace(/(^|\/)README\.md$/, '$1index.md');
}

/** The address of a Markdown file, without the base path. */
export function routeOf(file: string): string {
  return `/${file.replace(/(^|\/)README\.md$/, '$1').replace(/\.md$/, '.html')}`;
}
